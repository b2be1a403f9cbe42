package disk

import (
	"bytes"
	"syscall"
)

// MaxSize is the offset from which a write finds the disk full. A file can be longer, with a hole at its end.
const MaxSize = 1 << 30

type file struct {
	current, durable content
	pending          []write // turn durable into current
	synced           int     // the writes before those
	isListed         bool    // in Disk.written
	isStale          bool    // current has bytes that a failed sync has dropped
	reserved         int64   // see Reserve

	FailedSyncs int
	Mirror      Mirror // can be nil
}

// Mirror is a copy of a file that gets all its changes: the memory that it is mapped to.
type Mirror interface {
	Write(p []byte, offset int64)
	Truncate(size int64)
}

// content is some bytes, and zeros after them.
type content struct {
	data []byte
	size int64
}

// write puts data at an offset. Without data, it makes the offset the size.
type write struct {
	offset   int64
	data     []byte
	isSynced bool // it is pending only because an earlier write is not synced
}

func (c *content) clone() content { return content{bytes.Clone(c.data), c.size} }

func (c *content) apply(w write) {
	end := w.offset + int64(len(w.data))
	if w.data == nil {
		c.size = end
		c.data = c.data[:min(end, int64(len(c.data)))]
		return
	}
	if missing := end - int64(len(c.data)); missing > 0 {
		c.data = append(c.data, make([]byte, missing)...)
	}
	copy(c.data[w.offset:], w.data)
	c.size = max(c.size, end)
}

// Size returns the length of a file.
func (n *Inode) Size() int64 { return n.current.size }

// ReadAt fills a buffer, as far as the file goes.
func (n *Inode) ReadAt(p []byte, offset int64) int {
	p = p[:max(0, min(int64(len(p)), n.current.size-offset))]
	copied := copy(p, n.current.data[min(offset, int64(len(n.current.data))):])
	clear(p[copied:])
	return len(p)
}

// Data returns a file without the hole at its end. The caller must neither modify nor keep it.
func (n *Inode) Data() []byte { return n.current.data }

// Allocated returns the offset up to which a write needs no more space.
func (n *Inode) Allocated() int64 { return max(n.reserved, int64(len(n.current.data))) }

// Reserve allocates space up to an offset.
func (n *Inode) Reserve(end int64) { n.reserved = max(n.reserved, end) }

// WriteAt writes all of a buffer, and keeps no reference to it.
func (n *Inode) WriteAt(p []byte, offset int64) syscall.Errno {
	if offset > MaxSize-int64(len(p)) {
		return syscall.ENOSPC
	}
	if len(p) == 0 {
		return 0
	}
	w := write{offset: offset, data: bytes.Clone(p)}
	n.add(w)
	if n.Mirror != nil {
		n.Mirror.Write(w.data, offset)
	}
	return 0
}

// Truncate sets the length of a file.
func (n *Inode) Truncate(size int64) {
	if size == n.current.size {
		return
	}
	if size < n.current.size {
		n.reserved = min(n.reserved, size)
	}
	if n.Mirror != nil {
		n.Mirror.Truncate(size)
	}
	n.add(write{offset: size})
}

func (n *Inode) add(w write) {
	n.current.apply(w)
	n.pending = append(n.pending, w)
	if !n.isListed {
		n.isListed = true
		n.disk.written = append(n.disk.written, n)
	}
}

// syncData makes durable those of so many first writes that touch a range of bytes, or change the length.
func (n *Inode) syncData(writes int, from, to int64) {
	for i := range min(writes-n.synced, len(n.pending)) {
		w := &n.pending[i]
		if w.data == nil || w.offset < to && from < w.offset+int64(len(w.data)) {
			w.isSynced = true
		}
	}
	for ; len(n.pending) > 0 && n.pending[0].isSynced; n.synced++ {
		n.durable.apply(n.pending[0])
		n.pending = n.pending[1:]
	}
}
