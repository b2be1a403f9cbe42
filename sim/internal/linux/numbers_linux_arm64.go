package linux

// The calls for which package syscall has no name, or not the same on all processors.
const (
	sysFstatat       = 79
	sysRenameat2     = 276
	sysGetrandom     = 278
	sysCopyFileRange = 285
	sysFaccessat2    = 439
)
