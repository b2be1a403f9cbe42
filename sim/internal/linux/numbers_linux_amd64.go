package linux

// The calls for which package syscall has no name, or not the same on all processors.
const (
	sysFstatat       = 262
	sysRenameat2     = 316
	sysGetrandom     = 318
	sysCopyFileRange = 326
	sysFaccessat2    = 439
)
