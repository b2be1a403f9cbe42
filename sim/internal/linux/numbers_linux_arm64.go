package linux

import "github.com/caulk-go/caulk/internal/harness/bubble"

const processor = "aarch64"

// The calls for which package syscall has no name, or not the same on all processors.
const (
	sysFstatat       = 79
	sysSyncfs        = 267
	sysSendmmsg      = 269
	sysRenameat2     = 276
	sysGetrandom     = 278
	sysMemfdCreate   = 279
	sysCopyFileRange = 285
)

// olderCall returns nil: this processor has only the newer calls.
func olderCall(*bubble.Syscall) handler { return nil }
