// Package caulk has nothing to call. Begin with one of these packages:
//
//   - service checks handlers that call databases, queues and other services
//   - model and cli are for protocols of your own, written as agents
//   - live checks libraries as they are
//   - sim checks clusters of whole nodes, with their sockets and files
//   - scenario checks agents in go test
//
// It imports them, so that "go get github.com/caulk-go/caulk" also gets the modules that they need.
package caulk

import (
	_ "github.com/caulk-go/caulk/cli"
	_ "github.com/caulk-go/caulk/live"
	_ "github.com/caulk-go/caulk/scenario"
	_ "github.com/caulk-go/caulk/service"
	_ "github.com/caulk-go/caulk/sim"
)
