//go:build unix

package memory

import (
	"runtime"
	"syscall"
)

// Peak returns the maximum resident memory of the process so far, in bytes.
func Peak() int64 {
	// On Linux, the value of getrusage survives exec: for a small process started by a large one,
	// it is that of the large one.
	if peak := procStatus("VmHWM"); peak > 0 {
		return peak
	}
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		return InUse()
	}
	if runtime.GOOS == "darwin" || runtime.GOOS == "ios" {
		return int64(usage.Maxrss) // macOS counts bytes, the others KiB
	}
	return int64(usage.Maxrss) << 10
}
