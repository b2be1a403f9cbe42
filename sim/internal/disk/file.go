package disk

import (
	"bytes"
	"slices"
	"syscall"
)

// MaxSize is the offset from which a write finds the disk full. A file can be longer, with a hole at its end.
const MaxSize = 1 << 30

type file struct {
	current, durable content
	pending          []write // turn durable into current
	synced           int     // the writes before those
	isListed         bool    // in Disk.written

	// Mirrors are kept equal to the content. They are the memory that the file is mapped to.
	Mirrors []Mirror
}

// Mirror is a copy of a part of a file.
type Mirror struct {
	Offset int64
	Data   []byte
}

// content is some bytes, and zeros after them.
type content struct {
	data []byte
	size int64
}

// write puts data at an offset. Without data, it makes the offset the size.
type write struct {
	offset int64
	data   []byte
}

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
	clear(p[n.CopyTo(p, offset):])
	return len(p)
}

// CopyTo is ReadAt for a buffer of zeros. It touches no more of it than it must, and returns how much.
func (n *Inode) CopyTo(p []byte, offset int64) int {
	return copy(p, n.current.data[min(offset, int64(len(n.current.data))):])
}

// WriteAt writes all of a buffer, and keeps no reference to it.
func (n *Inode) WriteAt(p []byte, offset int64) syscall.Errno {
	if offset > MaxSize-int64(len(p)) {
		return syscall.ENOSPC
	}
	if len(p) == 0 {
		return 0
	}
	w := write{offset, bytes.Clone(p)}
	n.add(w)
	for _, m := range n.Mirrors {
		if skip := max(0, m.Offset-offset); skip < int64(len(p)) {
			copy(m.from(offset+skip), w.data[skip:])
		}
	}
	return 0
}

// Truncate sets the length of a file.
func (n *Inode) Truncate(size int64) {
	if size == n.current.size {
		return
	}
	for _, m := range n.Mirrors {
		rest := m.from(size)
		clear(rest[:max(0, min(int64(len(rest)), int64(len(n.current.data))-max(size, m.Offset)))])
	}
	n.add(write{offset: size})
}

// from returns the part of a mirror from an offset in the file on.
func (m Mirror) from(offset int64) []byte {
	return m.Data[min(max(0, offset-m.Offset), int64(len(m.Data))):]
}

// Unmirror removes the mirror that starts at an address.
func (n *Inode) Unmirror(start *byte) {
	n.Mirrors = slices.DeleteFunc(n.Mirrors, func(m Mirror) bool { return &m.Data[0] == start })
}

func (n *Inode) add(w write) {
	n.current.apply(w)
	n.pending = append(n.pending, w)
	if !n.isListed {
		n.isListed = true
		n.disk.written = append(n.disk.written, n)
	}
}

// syncData makes so many of the first writes durable.
func (n *Inode) syncData(writes int) {
	for ; n.synced < writes && len(n.pending) > 0; n.synced++ {
		n.durable.apply(n.pending[0])
		n.pending = n.pending[1:]
	}
}
