//go:build linux && (amd64 || arm64)

package linux

import (
	"slices"
	"sync"
	"syscall"
	"unsafe"
)

// mapping is real memory that a process has got from mmap.
type mapping struct {
	data              []byte // whole pages
	mapped            []span // the parts of data that are not unmapped
	protection, flags uintptr

	file   *openFile // nil if it is anonymous, or its process has ended
	offset int64
}

const readWrite = syscall.PROT_READ | syscall.PROT_WRITE

var pageSize = int64(syscall.Getpagesize())

func roundUp(n, unit int64) int64 { return (n + unit - 1) / unit * unit }

func address(data []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(data))) }

func mmap(c call) (int, syscall.Errno) {
	m := &mapping{protection: c.Args[2], flags: c.Args[3], offset: int64(c.Args[5])}
	if m.flags&syscall.MAP_FIXED != 0 || m.protection&syscall.PROT_EXEC != 0 {
		c.refuse("an mmap of code, or at a fixed address,")
	}
	if m.flags&syscall.MAP_ANONYMOUS == 0 {
		d := c.descriptor(4)
		switch {
		case d == nil:
			return 0, syscall.EBADF
		case d.inode == nil || d.inode.Mode.IsDir():
			return 0, syscall.ENODEV
		}
		m.file = d.openFile
	}
	return c.establish(m, int64(c.Args[1]))
}

// storesInFile reports whether a mapping with a protection can change a file.
func (m *mapping) storesInFile(protection uintptr) bool {
	return m.file != nil && m.flags&syscall.MAP_SHARED != 0 && protection&syscall.PROT_WRITE != 0
}

// establish gives a mapping its memory, and returns the address.
func (c call) establish(m *mapping, length int64) (int, syscall.Errno) {
	switch {
	case length <= 0 || m.offset < 0 || m.offset%pageSize != 0 || m.flags&(syscall.MAP_SHARED|syscall.MAP_PRIVATE) == 0:
		return 0, syscall.EINVAL
	case m.file != nil && !m.file.canRead(), m.storesInFile(m.protection) && !m.file.canWrite():
		return 0, syscall.EACCES
	}
	length = roundUp(length, pageSize)
	m.data, m.mapped = memory.take(length), []span{{0, length}}
	if m.data == nil {
		return 0, syscall.ENOMEM
	}
	fd := -1
	if m.file != nil {
		pages := c.cacheOf(m.file.inode)
		pages.mappings++
		pages.isWritable = pages.isWritable || m.storesInFile(m.protection)
		fd = pages.fd
	}
	c.mappings = append(c.mappings, m)
	flags := m.flags & (syscall.MAP_SHARED | syscall.MAP_PRIVATE | syscall.MAP_ANONYMOUS)
	return int(address(m.data)), mapOver(m.data, m.protection, flags, fd, m.offset)
}

// mapOver replaces memory of the pool by a real mapping.
func mapOver(data []byte, protection, flags uintptr, fd int, offset int64) syscall.Errno {
	flags |= syscall.MAP_FIXED | syscall.MAP_NORESERVE
	_, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, address(data), uintptr(len(data)), protection, flags, uintptr(fd), uintptr(offset))
	return errno
}

// mapping returns the mapping with the address and length in the first arguments, and that part of it, or nil.
func (c call) mapping() (*mapping, span) {
	for _, m := range c.mappings {
		start := int64(c.Args[0] - address(m.data))
		s := span{start, min(start+roundUp(int64(c.Args[1]), pageSize), int64(len(m.data)))}
		if 0 <= start && start%pageSize == 0 && start <= s.end && start < int64(len(m.data)) {
			return m, s
		}
	}
	return nil, span{}
}

func withMapping(handle func(call, *mapping, span) (int, syscall.Errno)) handler {
	return func(c call) (int, syscall.Errno) {
		m, s := c.mapping()
		if m == nil {
			return 0, syscall.EINVAL
		}
		return handle(c, m, s)
	}
}

func munmap(c call, m *mapping, s span) (int, syscall.Errno) {
	var left []span
	for _, part := range m.mapped {
		left = append(left, part.without(s)...)
	}
	m.mapped = left
	if len(left) == 0 {
		m.release()
		c.mappings = slices.DeleteFunc(c.mappings, func(other *mapping) bool { return other == m })
	}
	return 0, 0
}

// mremap always moves a mapping that grows.
func mremap(c call, m *mapping, s span) (int, syscall.Errno) {
	const mayMove = 1
	length := roundUp(int64(c.Args[2]), pageSize)
	switch {
	case length <= 0 || c.Args[3] > mayMove:
		return 0, syscall.EINVAL
	case length <= s.end-s.start:
		munmap(c, m, span{s.start + length, s.end})
		return int(c.Args[0]), 0
	case c.Args[3] != mayMove:
		return 0, syscall.ENOMEM
	case m.file != nil && m.flags&syscall.MAP_SHARED == 0, m.file == nil && m.protection != readWrite:
		c.refuse("an mremap of a private file, or of protected memory,")
	}
	moved := &mapping{protection: m.protection, flags: m.flags, file: m.file, offset: m.offset + s.start}
	result, errno := c.establish(moved, length)
	if errno != 0 {
		return 0, errno
	}
	if m.file == nil {
		copy(moved.data, m.data[s.start:s.end])
	}
	munmap(c, m, s)
	return result, 0
}

func msync(c call, m *mapping, s span) (int, syscall.Errno) {
	if m.file == nil || m.flags&syscall.MAP_SHARED == 0 || c.Args[2]&syscall.MS_SYNC == 0 {
		return 0, 0
	}
	return 0, c.sync(m.file, span{m.offset + s.start, m.offset + s.end})
}

func mprotect(c call, m *mapping, s span) (int, syscall.Errno) {
	protection := c.Args[2]
	switch {
	case protection&syscall.PROT_EXEC != 0:
		c.refuse("an mmap of code")
	case m.storesInFile(protection) && !m.file.canWrite():
		return 0, syscall.EACCES
	case m.storesInFile(protection):
		c.cacheOf(m.file.inode).isWritable = true
	}
	m.protection = protection
	errno, _ := syscall.Mprotect(m.data[s.start:s.end], int(protection)).(syscall.Errno)
	return 0, errno
}

// madvise ignores all advice except the one that empties private memory.
func madvise(c call) (int, syscall.Errno) {
	m, s := c.mapping()
	if m == nil || c.Args[2] != syscall.MADV_DONTNEED {
		return 0, 0
	}
	errno, _ := syscall.Madvise(m.data[s.start:s.end], syscall.MADV_DONTNEED).(syscall.Errno)
	return 0, errno
}

func mincore(c call, _ *mapping, s span) (int, syscall.Errno) {
	isResident := unsafe.Slice((*byte)(c.Pointer(2)), (s.end-s.start)/pageSize)
	for i := range isResident {
		isResident[i] = 1
	}
	return 0, 0
}

// detach ends the tie between a mapping and its file. The memory stays readable, because the test can have kept a slice of it.
func (m *mapping) detach() {
	inode := m.file.inode
	m.file = nil
	pages := inode.Mirror.(*cache)
	pages.mappings--
	if pages.mappings == 0 {
		collectStores(inode, wholeFile)
		inode.Mirror = nil
		syscall.Close(pages.fd)
	}
}

func (m *mapping) release() {
	if m.file != nil {
		m.detach()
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

// memory has the addresses for mappings. They are reused and never unmapped, because package syscall has a table of all mappings,
// by their addresses, from which a killed process removes nothing.
var memory = new(pool)

type pool struct {
	mu   sync.Mutex
	free [][]byte
}

// take returns nil if there are no addresses left. Allocators trim a mapping by its alignment, so that is the same for all.
func (p *pool) take(length int64) []byte {
	const alignment = 2 << 20
	size := roundUp(length, alignment)
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.free, func(data []byte) bool { return int64(cap(data)) == size }); i >= 0 {
		data := p.free[i]
		p.free = slices.Delete(p.free, i, i+1)
		return data[:length]
	}
	data, err := syscall.Mmap(-1, 0, int(size+alignment), syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANONYMOUS|syscall.MAP_NORESERVE)
	if err != nil {
		return nil
	}
	return data[-address(data)%alignment:][:length:size]
}

// give frees the pages. Whoever has kept a slice of them reads zeros.
func (p *pool) give(data []byte) {
	_ = mapOver(data, readWrite, syscall.MAP_PRIVATE|syscall.MAP_ANONYMOUS, -1, 0) // its next use replaces them, too
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = append(p.free, data)
}
