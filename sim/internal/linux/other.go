//go:build !linux || !(amd64 || arm64)

package linux

import (
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// IsSupported reports whether this package knows the system calls of the program's platform.
const IsSupported = false

type state struct{}

// Exit does nothing.
func (s *System) Exit(*kernel.Process) {}

// Call refuses every call.
func (s *System) Call(*kernel.Process, *bubble.Syscall) { s.refuse("this platform") }

// Close does nothing.
func (s *System) Close() {}

// ProcessorTime returns 0.
func ProcessorTime() time.Duration { return 0 }
