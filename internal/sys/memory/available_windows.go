package memory

import (
	"syscall"
	"unsafe"
)

// available returns the number of bytes that this process can still get.
func available() int64 {
	var status struct { // MEMORYSTATUSEX
		length, _   uint32
		_, physical uint64
		_           [5]uint64
	}
	status.length = uint32(unsafe.Sizeof(status))
	ok, _, _ := syscall.NewLazyDLL("kernel32.dll").NewProc("GlobalMemoryStatusEx").Call(uintptr(unsafe.Pointer(&status)))
	if ok == 0 {
		return unlimited
	}
	return int64(status.physical)
}
