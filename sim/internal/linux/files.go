//go:build linux && (amd64 || arm64)

package linux

import (
	"encoding/binary"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
)

func withFile(handle func(call, *descriptor) (int, syscall.Errno)) handler {
	return withDescriptor(func(c call, d *descriptor) (int, syscall.Errno) {
		if d.inode == nil {
			return 0, syscall.EINVAL
		}
		return handle(c, d)
	})
}

func (d *descriptor) readAt(p []byte, offset int64) (int, syscall.Errno) {
	switch {
	case d.flags&syscall.O_ACCMODE == syscall.O_WRONLY:
		return 0, syscall.EBADF
	case d.inode.Mode.IsDir():
		return 0, syscall.EISDIR
	case offset < 0:
		return 0, syscall.EINVAL
	}
	return d.inode.ReadAt(p, offset), 0
}

func pread(c call, d *descriptor) (int, syscall.Errno) {
	return d.readAt(c.Bytes(1), int64(c.Args[3]))
}

func pwrite(c call, d *descriptor) (int, syscall.Errno) {
	if int64(c.Args[3]) < 0 {
		return 0, syscall.EINVAL
	}
	return c.writeFile(d, c.Bytes(1), int64(c.Args[3]))
}

// atOffset makes writeFile use the offset of the descriptor, and advance it.
const atOffset = -1

// beginWrite is the point before a change of a file. It returns an error if the descriptor allows none.
func (c call) beginWrite(d *descriptor) syscall.Errno {
	c.point(true)
	if d.isClosed || d.flags&syscall.O_ACCMODE == syscall.O_RDONLY {
		return syscall.EBADF
	}
	return 0
}

func (c call) writeFile(d *descriptor, p []byte, offset int64) (int, syscall.Errno) {
	if errno := c.beginWrite(d); errno != 0 {
		return 0, errno
	}
	at := offset
	switch {
	case d.flags&syscall.O_APPEND != 0:
		at = d.inode.Size()
	case offset == atOffset:
		at = d.offset
	}
	if errno := d.inode.WriteAt(p, at); errno != 0 {
		return 0, errno
	}
	c.Kernel.Output(p)
	d.inode.Modified = time.Now()
	if offset == atOffset {
		d.offset = at + int64(len(p))
	}
	if d.flags&syscall.O_DSYNC != 0 { // O_SYNC includes it
		_, errno := fsync(c, d)
		return len(p), errno
	}
	return len(p), 0
}

// fsync takes about as long as a message, so other goroutines and faults can come between a write and its sync.
func fsync(c call, d *descriptor) (int, syscall.Errno) {
	const stream = 1 << 16 // above those of the links
	c.point(true)
	span := time.Millisecond
	if c.Jitter > 0 {
		span = span/4 + time.Duration(c.Kernel.Draw(stream+uint64(c.process.Machine))%uint64(c.Jitter))
	}
	end := d.inode.BeginSync()
	c.Kernel.Sleep(span)
	if d.isClosed {
		return 0, syscall.EBADF
	}
	end()
	return 0, 0
}

func lseek(c call, d *descriptor) (int, syscall.Errno) {
	offset := int64(c.Args[1])
	switch c.Args[2] {
	case io.SeekStart:
	case io.SeekCurrent:
		offset += d.offset
	case io.SeekEnd:
		offset += d.inode.Size()
	default:
		return 0, syscall.EINVAL
	}
	if offset < 0 {
		return 0, syscall.EINVAL
	}
	d.offset = offset
	return int(offset), 0
}

func ftruncate(c call, d *descriptor) (int, syscall.Errno) {
	if errno := c.beginWrite(d); errno != 0 {
		return 0, errno
	}
	return 0, resize(d.inode, int64(c.Args[1]))
}

func resize(inode *disk.Inode, size int64) syscall.Errno {
	switch {
	case inode.Mode.IsDir():
		return syscall.EISDIR
	case size < 0:
		return syscall.EINVAL
	}
	inode.Truncate(size)
	inode.Modified = time.Now()
	return 0
}

func fallocate(c call, d *descriptor) (int, syscall.Errno) {
	const keepSize = 1
	switch c.Args[1] {
	case keepSize:
		return 0, 0
	case 0:
		if errno := c.beginWrite(d); errno != 0 {
			return 0, errno
		}
		return 0, resize(d.inode, max(d.inode.Size(), int64(c.Args[2]+c.Args[3])))
	}
	return 0, syscall.EOPNOTSUPP
}

func fchmod(c call, d *descriptor) (int, syscall.Errno) {
	d.inode.Mode = d.inode.Mode.Type() | permissions(c.Args[1])
	return 0, 0
}

func fstat(c call) (int, syscall.Errno) {
	s := syscall.Stat_t{Mode: syscall.S_IFIFO | 0o600}
	if !c.isStandardStream() {
		switch d := c.descriptor(0); {
		case d == nil:
			return 0, syscall.EBADF
		case d.inode != nil:
			s = status(d.inode)
		}
	}
	*(*syscall.Stat_t)(c.Pointer(1)) = s
	return 0, 0
}

// getdents fills a buffer with records of type linux_dirent64. The offset of the descriptor counts names.
func getdents(c call, d *descriptor) (int, syscall.Errno) {
	const header = 19
	if !d.inode.Mode.IsDir() {
		return 0, syscall.ENOTDIR
	}
	if d.offset == 0 {
		d.names = d.inode.Names()
	}
	p, n := c.Bytes(1), 0
	for ; d.offset < int64(len(d.names)); d.offset++ {
		name := d.names[d.offset]
		size := (header + len(name) + 8) &^ 7
		inode, errno := d.inode.Find(name)
		if errno != 0 {
			continue
		}
		if n+size > len(p) {
			break
		}
		record := p[n : n+size]
		clear(record)
		binary.NativeEndian.PutUint64(record, inode.Number)
		binary.NativeEndian.PutUint16(record[16:], uint16(size))
		record[18] = syscall.DT_REG
		if inode.Mode.IsDir() {
			record[18] = syscall.DT_DIR
		}
		copy(record[header:], name)
		n += size
	}
	return n, 0
}

func flock(c call, d *descriptor) (int, syscall.Errno) {
	d.lock = 0
	want := int(c.Args[1]) &^ syscall.LOCK_NB
	if want == syscall.LOCK_UN {
		return 0, 0
	}
	conflicts := func(other *descriptor) bool {
		return other.inode == d.inode && other.lock != 0 && (want == syscall.LOCK_EX || other.lock == syscall.LOCK_EX)
	}
	for slices.ContainsFunc(c.open, conflicts) {
		if c.Args[1]&syscall.LOCK_NB != 0 {
			return 0, syscall.EWOULDBLOCK
		}
		c.Kernel.Sleep(10 * time.Millisecond)
	}
	d.lock = want
	return 0, 0
}
