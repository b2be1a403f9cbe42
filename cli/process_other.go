//go:build !unix

package cli

import (
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/runner"
)

// nodeProcesses returns nil, because processes cannot inherit sockets on this system. All
// nodes run in this process.
func nodeProcesses(*command.Call) func(runner.Config) cluster.Process { return nil }
