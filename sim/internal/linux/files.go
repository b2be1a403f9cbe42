//go:build linux && (amd64 || arm64)

package linux

import (
	"cmp"
	"encoding/binary"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// The random streams of each machine, which are above those of the links.
const (
	syncStream  = 1 << 16
	errorStream = 1 << 18
)

// block is the unit in which Linux writes a file to the disk.
const block = 4096

func withFile(handle func(call, *descriptor) (int, syscall.Errno)) handler {
	return withDescriptor(func(c call, d *descriptor) (int, syscall.Errno) {
		if d.inode == nil {
			return 0, syscall.EINVAL
		}
		return handle(c, d)
	})
}

// withOffset is for the calls whose fourth argument is an offset in a file.
func withOffset(handle func(call, *descriptor, int64) (int, syscall.Errno)) handler {
	return withDescriptor(func(c call, d *descriptor) (int, syscall.Errno) {
		offset := int64(c.Args[3])
		switch {
		case offset < 0:
			return 0, syscall.EINVAL
		case d.inode == nil:
			return 0, syscall.ESPIPE
		}
		return handle(c, d, offset)
	})
}

func (c call) diskError(access plan.Access, f *openFile) syscall.Errno {
	return c.Host.DiskError(c.process, access, "", f.inode)
}

// chance returns a random number for the effects of a disk's error.
func (c call) chance() uint64 { return c.Kernel.Next(errorStream + uint64(c.process.Machine)) }

func (c call) isMisaligned(d *descriptor, p []byte, offset int64) bool {
	return d.flags&syscall.O_DIRECT != 0 && (offset|int64(len(p)))%disk.Sector != 0 && !c.Kernel.Legacy.UnalignedDirectIO
}

func pread(c call, d *descriptor, offset int64) (int, syscall.Errno) {
	return c.readFile(d, c.Bytes(1), offset)
}

func preadv(c call, d *descriptor, offset int64) (int, syscall.Errno) {
	p := c.vector().gather()
	n, errno := c.readFile(d, p, offset)
	c.vector().scatter(p[:n])
	return n, errno
}

func (c call) readFile(d *descriptor, p []byte, offset int64) (int, syscall.Errno) {
	switch {
	case !d.canRead():
		return 0, syscall.EBADF
	case d.inode.Mode.IsDir():
		return 0, syscall.EISDIR
	case offset >= d.inode.Size():
		return 0, 0
	case c.isMisaligned(d, p, offset):
		return 0, syscall.EINVAL
	}
	if errno := c.diskError(plan.Read, d.openFile); errno != 0 {
		return 0, errno
	}
	collectStores(d.inode, span{offset, offset + int64(len(p))})
	return d.inode.ReadAt(p, offset), 0
}

func pwrite(c call, d *descriptor, offset int64) (int, syscall.Errno) {
	return c.writeFile(d, c.Bytes(1), offset)
}

func pwritev(c call, d *descriptor, offset int64) (int, syscall.Errno) {
	return c.writeFile(d, c.vector().gather(), offset)
}

// atOffset makes writeFile use the offset of the descriptor, and advance it.
const atOffset = -1

// beginWrite is the point before a change of a file. It reports whether the descriptor allows one.
func (c call) beginWrite(d *descriptor) bool {
	c.point(true)
	return !d.isClosed && d.canWrite()
}

func (c call) writeFile(d *descriptor, p []byte, offset int64) (int, syscall.Errno) {
	if !c.beginWrite(d) {
		return 0, syscall.EBADF
	}
	at := offset
	switch {
	case d.flags&syscall.O_APPEND != 0:
		at = d.inode.Size()
	case offset == atOffset:
		at = d.offset
	}
	if c.isMisaligned(d, p, at) {
		return 0, syscall.EINVAL
	}
	n, errno := c.writable(d.openFile, len(p), at)
	if errno == 0 {
		errno = d.inode.WriteAt(p[:n], at)
	}
	if errno != 0 {
		return 0, errno
	}
	c.Kernel.Output(p[:n])
	d.inode.Modified = time.Now()
	if offset == atOffset {
		d.offset = at + int64(n)
	}
	if d.flags&syscall.O_DSYNC != 0 { // O_SYNC includes it
		errno = c.syncWrite(d.openFile, span{at, at + int64(n)})
	}
	return n, errno
}

// writable returns how many bytes of a write the disk takes. Half of the writes that meet a fault are short. As on Linux, only
// the next one then returns the error. Linux stops between two blocks. A write that makes a file longer can here stop at any byte,
// because in a longer run, the end of a block would fall anywhere in such a write.
func (c call) writable(f *openFile, length int, offset int64) (int, syscall.Errno) {
	errno := f.nextError
	f.nextError = 0
	if errno != 0 || length == 0 {
		return 0, errno
	}
	errno = c.diskError(plan.Write, f)
	if errno == 0 && offset+int64(length) > f.inode.Allocated() {
		errno = c.diskError(plan.Grow, f)
	}
	switch {
	case errno == 0:
		return length, 0
	case errno == syscall.EROFS:
		return 0, errno
	case length == 1 || f.flags&syscall.O_DIRECT != 0 || c.chance()%2 == 0:
		return 0, errno
	}
	end := offset + 1 + int64(c.chance()%uint64(length-1))
	if end < f.inode.Size() {
		end -= end % block
	}
	if end <= offset {
		return 0, errno
	}
	written := int(end - offset)
	f.nextError = errno
	c.Host.ShortWrite(c.process, written, length)
	return written, 0
}

// position returns an offset from the start of a file. It is negative if the arguments are wrong.
func (f *openFile) position(offset int64, whence int) int64 {
	switch {
	case whence == io.SeekStart || f.inode == nil:
		return offset
	case whence == io.SeekCurrent:
		return offset + f.offset
	case whence == io.SeekEnd:
		return offset + f.inode.Size()
	}
	return -1
}

// lseek shows no holes, which lseek(2) allows.
func lseek(c call, d *descriptor) (int, syscall.Errno) {
	const seekData, seekHole = 3, 4
	offset, whence := int64(c.Args[1]), int(c.Args[2])
	switch {
	case d.socket != nil || d.device == console:
		return 0, syscall.ESPIPE
	case d.inode == nil:
		return 0, 0
	case whence != seekData && whence != seekHole:
		offset = d.position(offset, whence)
	case offset < 0 || offset >= d.inode.Size():
		return 0, syscall.ENXIO
	case whence == seekHole:
		offset = d.inode.Size()
	}
	if offset < 0 {
		return 0, syscall.EINVAL
	}
	d.offset = offset
	return int(offset), 0
}

func ftruncate(c call, d *descriptor) (int, syscall.Errno) {
	if !c.beginWrite(d) {
		return 0, syscall.EINVAL
	}
	if errno := c.diskError(plan.Write, d.openFile); errno != 0 {
		return 0, errno
	}
	return 0, resize(d.inode, int64(c.Args[1]))
}

func resize(inode *disk.Inode, size int64) syscall.Errno {
	switch {
	case inode.Mode.IsDir():
		return syscall.EISDIR
	case size < 0 || !inode.Mode.IsRegular():
		return syscall.EINVAL
	}
	inode.Truncate(size)
	inode.Modified = time.Now()
	return 0
}

func fallocate(c call, d *descriptor) (int, syscall.Errno) {
	const keepSize, punchHole = 1, 2
	mode, s := c.Args[1], span{int64(c.Args[2]), int64(c.Args[2] + c.Args[3])}
	punches := mode == keepSize|punchHole && !c.Kernel.Legacy.BasicFallocate
	switch {
	case mode > keepSize && !punches:
		return c.lacks("a mode of fallocate", syscall.EOPNOTSUPP)
	case (s.start < 0 || s.isEmpty()) && !c.Kernel.Legacy.BasicFallocate:
		return 0, syscall.EINVAL
	}
	if mode != keepSize && !c.beginWrite(d) {
		return 0, syscall.EBADF
	}
	if errno := c.diskError(plan.Change, d.openFile); errno != 0 {
		return 0, errno
	}
	if punches {
		collectStores(d.inode, s)
		s = s.within(span{0, int64(len(d.inode.Data()))})
		return 0, d.inode.WriteAt(make([]byte, max(0, s.end-s.start)), min(s.start, s.end))
	}
	if s.end > d.inode.Allocated() {
		if errno := c.diskError(plan.Grow, d.openFile); errno != 0 {
			return 0, errno
		}
	}
	d.inode.Reserve(s.end)
	if mode == keepSize {
		return 0, 0
	}
	return 0, resize(d.inode, max(d.inode.Size(), s.end))
}

func fchmod(c call, d *descriptor) (int, syscall.Errno) {
	d.inode.Mode = d.inode.Mode.Type() | permissions(c.Args[1])
	return 0, 0
}

// list returns the names in a folder. As on ext4, their order is that of a hash, which differs between disks.
func (c call) list(folder *disk.Inode) []string {
	names := folder.Names()
	if !c.Kernel.Legacy.SortedFolders {
		key := kernel.Mix(c.Seed, uint64(c.process.Machine))
		slices.SortFunc(names, func(a, b string) int {
			return cmp.Compare(kernel.Mix(key, kernel.Hash(a)), kernel.Mix(key, kernel.Hash(b)))
		})
	}
	return names
}

// getdents fills a buffer with records of type linux_dirent64. The offset of the descriptor counts names.
func getdents(c call, d *descriptor) (int, syscall.Errno) {
	const header = 19
	if !d.inode.Mode.IsDir() {
		return 0, syscall.ENOTDIR
	}
	if d.inode.Links == 0 && !c.Kernel.Legacy.ListsRemovedFolders {
		return 0, syscall.ENOENT
	}
	if d.offset == 0 {
		if errno := c.diskError(plan.Read, d.openFile); errno != 0 {
			return 0, errno
		}
		d.names = c.list(d.inode)
	}
	p, n := c.Bytes(1), 0
	for ; d.offset < int64(len(d.names)); d.offset++ {
		name := d.names[d.offset]
		size := (header + len(name) + 8) &^ 7
		inode, errno := d.inode.Find(name, false)
		switch {
		case errno != 0:
			continue
		case size > len(p) && n == 0:
			return 0, syscall.EINVAL
		case n+size > len(p):
			return n, 0
		}
		record := p[n : n+size]
		clear(record)
		binary.NativeEndian.PutUint64(record, inode.Number)
		binary.NativeEndian.PutUint64(record[8:], uint64(d.offset+1))
		binary.NativeEndian.PutUint16(record[16:], uint16(size))
		record[18] = byte(fileTypes[inode.Mode.Type()] >> 12)
		copy(record[header:], name)
		n += size
	}
	return n, 0
}
