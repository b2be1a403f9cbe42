// Package caulk has nothing to call. Begin with its core:
//
//   - model describes a distributed algorithm as agents, and scenario checks it in go test
//   - explorer is the search itself, and cli gives your algorithms the command line of caulk
//
// Three more packages check code that was not written for caulk:
//
//   - live checks libraries as they are
//   - service checks handlers that call databases, queues and other services
//   - sim checks clusters of whole nodes, with their sockets and files
//
// Package caulk imports them all, so that "go get github.com/caulk-go/caulk" also gets the modules that they need.
package caulk

import (
	_ "github.com/caulk-go/caulk/cli"
	_ "github.com/caulk-go/caulk/live"
	_ "github.com/caulk-go/caulk/scenario"
	_ "github.com/caulk-go/caulk/service"
	_ "github.com/caulk-go/caulk/sim"
)
