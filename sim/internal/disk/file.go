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
	writes           int     // so far
	isListed         bool    // in Disk.written
	isStale          bool    // current has bytes that a failed sync has dropped
	reserved         int64   // see Reserve

	FailedSyncs int
	SyncError   syscall.Errno // of the last failed sync
	Mirror      Mirror        // can be nil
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
	number   int  // of the earlier writes to its file
	isSynced bool // with Disk.SyncsWholeWrites: it is pending only because an earlier write is not synced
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
	w.number = n.writes
	n.writes++
	n.current.apply(w)
	n.pending = append(n.pending, w)
	if !n.isListed {
		n.isListed = true
		n.disk.written = append(n.disk.written, n)
	}
}

// NeedsSpace reports whether a sync would write data beyond what is durable or reserved.
func (n *Inode) NeedsSpace() bool {
	return len(n.pending) > 0 && int64(len(n.current.data)) > max(n.reserved, int64(len(n.durable.data)))
}

// syncData makes durable what so many first writes have done to a range of bytes, and to the length. The range must consist of
// whole sectors.
func (n *Inode) syncData(writes int, from, to int64) {
	if n.disk.SyncsWholeWrites {
		n.syncWholeWrites(writes, from, to)
		return
	}
	var left []write
	for _, w := range n.pending {
		switch {
		case w.number >= writes:
			left = append(left, w)
		case w.data == nil:
			n.durable.apply(w)
			left = appendParts(nil, 0, w.offset, left...) // what is cut off must not come back
		default:
			for _, part := range appendParts(nil, from, to, w) {
				n.durable.apply(part)
			}
			left = appendParts(left, 0, from, w)
			left = appendParts(left, to, MaxSize, w)
		}
	}
	n.pending = left
}

// appendParts appends the parts of some writes of data that lie in a range of bytes.
func appendParts(parts []write, from, to int64, writes ...write) []write {
	for _, w := range writes {
		start := max(from, w.offset)
		end := min(to, w.offset+int64(len(w.data)))
		if start < end {
			parts = append(parts, write{offset: start, data: w.data[start-w.offset : end-w.offset], number: w.number})
		}
	}
	return parts
}

// syncWholeWrites is syncData with Disk.SyncsWholeWrites.
func (n *Inode) syncWholeWrites(writes int, from, to int64) {
	for i, w := range n.pending {
		if w.number >= writes {
			break
		}
		touches := w.offset < to && from < w.offset+int64(len(w.data))
		if w.data == nil || touches {
			n.pending[i].isSynced = true
		}
	}
	for len(n.pending) > 0 && n.pending[0].isSynced {
		n.durable.apply(n.pending[0])
		n.pending = n.pending[1:]
	}
}
