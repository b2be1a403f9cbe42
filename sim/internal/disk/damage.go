package disk

import (
	"bytes"
	"fmt"
	"slices"
	"syscall"
)

// FailSync is a sync that writes only a random part of what is pending. As on Linux, the rest counts as written, so no later sync
// makes it durable, but it can be read until Evict: Rebello and others, "Can Applications Recover from fsync Failures?", ATC 2020.
func (n *Inode) FailSync(errno syscall.Errno, random func() uint64) {
	pieces := sectors(n.pending)
	keeps := survivors(len(pieces), random)
	keepEarlier(pieces, keeps)
	for i, w := range pieces {
		if keeps[i] || w.data == nil {
			n.durable.apply(w)
		} else {
			n.isStale = true
		}
	}
	n.pending = nil
	n.FailedSyncs++
	n.SyncError = errno
}

// Evict forgets what failed syncs have not written, and returns the names of the files that change. No file may have a mirror.
func (d *Disk) Evict() (names []string) {
	for _, n := range d.written {
		if !n.isStale {
			continue
		}
		before := n.current
		n.current, n.isStale = n.durable.clone(), false
		for _, w := range n.pending {
			n.current.apply(w)
		}
		if !bytes.Equal(before.data, n.current.data) {
			names = append(names, n.Path())
		}
	}
	return names
}

// Corrupt changes a random sector that is not all zeros: it flips a bit, or fills it with zeros or with garbage. It returns what it
// has done, for people, or "" if there is no such sector.
func (d *Disk) Corrupt(random func() uint64) string {
	var files []*Inode
	d.Root.walk(func(e entry) {
		if hasData(e.inode.current.data) {
			files = append(files, e.inode)
		}
	})
	if len(files) == 0 {
		return ""
	}
	n := files[random()%uint64(len(files))]
	used := slices.DeleteFunc(sectors([]write{{data: n.current.data}}), func(w write) bool { return !hasData(w.data) })
	w := used[random()%uint64(len(used))]
	data := bytes.Clone(w.data)
	what := fmt.Sprintf("bytes %d to %d", w.offset, w.offset+int64(len(data))-1)
	switch random() % 3 {
	case 0:
		i := random() % uint64(len(bytes.TrimRight(data, "\x00")))
		data[i] ^= 1 << (random() % 8)
		what = fmt.Sprint("a flipped bit in byte ", w.offset+int64(i))
	case 1:
		clear(data)
		what = "zeros in " + what
	default:
		for i := range data {
			data[i] ^= byte(1 + random()%255)
		}
		what = "garbage in " + what
	}
	n.WriteAt(data, w.offset)
	n.syncData(n.writes, 0, MaxSize)
	return what + " of " + n.Path()
}

func hasData(p []byte) bool { return len(bytes.TrimLeft(p, "\x00")) > 0 }
