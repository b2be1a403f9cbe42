//go:build linux && (amd64 || arm64)

package linux

import (
	"bytes"
	"fmt"
	"syscall"
	"unsafe"

	"github.com/caulk-go/caulk/sim/internal/disk"
)

// cache is the page cache of a mapped file: a real file in memory, without a name, which all mappings of the file map. So the real
// kernel keeps them coherent, and makes a wrong access fault. The disk passes its changes on at once. Stores into the mappings cannot
// be seen as they happen, so collectStores looks for them whenever they begin to matter.
type cache struct {
	system     *System
	fd         int
	mappings   int
	isWritable bool
	scratch    []byte // for collectStores; as a local variable, it would grow the stack of every goroutine that reads a file
}

// cacheOf returns the cache of a file, which it makes if there is none.
func (c call) cacheOf(inode *disk.Inode) *cache {
	const closeOnExec = 1
	if existing, ok := inode.Mirror.(*cache); ok {
		return existing
	}
	var noName byte
	fd, _, errno := syscall.RawSyscall(sysMemfdCreate, uintptr(unsafe.Pointer(&noName)), closeOnExec, 0)
	if errno != 0 {
		c.refuse(withoutMemory(errno))
	}
	made := &cache{system: c.System, fd: int(fd)}
	made.Truncate(inode.Size())
	made.Write(inode.Data(), 0)
	inode.Mirror = made
	return made
}

func withoutMemory(err error) string {
	return fmt.Sprintf("a mapped file for which the real machine gives no memory (%v)", err)
}

func (c *cache) check(err error) {
	if err != nil {
		c.system.Host.Unsupported(withoutMemory(err))
	}
}

// Write implements disk.Mirror.
func (c *cache) Write(p []byte, offset int64) {
	n, err := syscall.Pwrite(c.fd, p, offset)
	c.check(err)
	if 0 < n && n < len(p) {
		c.Write(p[n:], offset+int64(n))
	}
}

// Truncate implements disk.Mirror.
func (c *cache) Truncate(size int64) {
	c.check(syscall.Ftruncate(c.fd, size))
	if c.system.Kernel.Legacy.ZerosBeyondMappedEnd {
		c.check(syscall.Ftruncate(c.fd, max(size, 1<<40)))
	}
}

// collectStores turns the stores into a span of a mapped file into writes. It skips the pages that have never been touched.
func collectStores(inode *disk.Inode, s span) {
	const seekData, chunk = 3, 32 << 10
	c, _ := inode.Mirror.(*cache)
	if c == nil || !c.isWritable {
		return
	}
	s = s.within(span{0, inode.Size()})
	if c.scratch == nil {
		c.scratch = make([]byte, 2*chunk)
	}
	stored, known := c.scratch[:chunk], c.scratch[chunk:]
	for !s.isEmpty() {
		at, err := syscall.Seek(c.fd, s.start-s.start%disk.Sector, seekData)
		if err != nil { // only a hole is left
			return
		}
		n := inode.ReadAt(known, at)
		_, err = syscall.Pread(c.fd, stored[:n], at)
		c.check(err)
		for i := 0; i < n && at+int64(i) < s.end; i += disk.Sector {
			end := min(i+disk.Sector, n)
			if bytes.Equal(stored[i:end], known[i:end]) {
				continue
			}
			if errno := inode.WriteAt(stored[i:end], at+int64(i)); errno != 0 {
				c.system.Host.Unsupported("a store beyond the first gigabyte of a mapped file")
			}
		}
		s.start = at + chunk
	}
}
