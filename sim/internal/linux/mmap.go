//go:build linux && (amd64 || arm64)

package linux

import (
	"slices"
	"sync"
	"syscall"
	"unsafe"

	"github.com/caulk-go/caulk/sim/internal/disk"
)

// A file is mapped by a copy, which the disk keeps up to date. Writes to the copy could not be seen, so they are refused.

func mmap(c call) (int, syscall.Errno) {
	length, protection, flags, offset := int(c.Args[1]), c.Args[2], c.Args[3], int64(c.Args[5])
	var inode *disk.Inode
	if flags&syscall.MAP_ANONYMOUS == 0 {
		d := c.descriptor(4)
		if d == nil || d.inode == nil {
			return 0, syscall.EBADF
		}
		inode = d.inode
	}
	switch {
	case inode != nil && protection&syscall.PROT_WRITE != 0:
		c.refuse("a writable mmap of a file")
	case flags&syscall.MAP_FIXED != 0 || protection&syscall.PROT_EXEC != 0:
		c.refuse("an mmap of code, or at a fixed address,")
	case offset < 0:
		return 0, syscall.EINVAL
	}
	data, err := memory.take(length)
	if err != nil {
		return 0, syscall.ENOMEM
	}
	c.mappings = append(c.mappings, mapping{data, inode})
	if inode != nil {
		inode.CopyTo(data, offset)
		inode.Mirrors = append(inode.Mirrors, disk.Mirror{Offset: offset, Data: data})
	}
	return int(address(data)), 0
}

func address(data []byte) uintptr { return uintptr(unsafe.Pointer(&data[0])) }

func munmap(c call) (int, syscall.Errno) {
	i := slices.IndexFunc(c.mappings, func(m mapping) bool { return address(m.data) == c.Args[0] })
	if i < 0 {
		return 0, syscall.EINVAL
	}
	c.mappings[i].release()
	c.mappings = slices.Delete(c.mappings, i, i+1)
	return 0, 0
}

func (m mapping) release() {
	if m.inode != nil {
		m.inode.Unmirror(&m.data[0])
	}
	memory.give(m.data)
}

// Close releases what the processes have left. All must have ended.
func (s *System) Close() {
	for _, m := range s.mappings {
		m.release()
	}
	s.mappings = nil
}

// memory is real memory for mappings. It is reused and never unmapped, because package syscall has a table of all mappings, by
// their addresses, from which a killed process removes nothing.
var memory = new(pool)

type pool struct {
	mu   sync.Mutex
	free [][]byte
}

func (p *pool) take(length int) ([]byte, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.free, func(data []byte) bool { return len(data) == length })
	if i < 0 {
		return syscall.Mmap(-1, 0, length, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANONYMOUS|syscall.MAP_NORESERVE)
	}
	data := p.free[i]
	p.free = slices.Delete(p.free, i, i+1)
	return data, nil
}

func (p *pool) give(data []byte) {
	if syscall.Madvise(data, syscall.MADV_DONTNEED) != nil { // this gives zeros, and frees the pages
		clear(data)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = append(p.free, data)
}
