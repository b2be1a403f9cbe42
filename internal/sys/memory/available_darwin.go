package memory

import (
	"encoding/binary"
	"syscall"
)

// available returns the number of bytes that this process can still get. macOS compresses and swaps the
// memory of other processes, so they are not counted.
func available() int64 {
	value, err := syscall.Sysctl("hw.memsize")
	if err != nil {
		return unlimited
	}
	var size [8]byte // Sysctl removes a final zero
	copy(size[:], value)
	return int64(binary.LittleEndian.Uint64(size[:])) - InUse()
}
