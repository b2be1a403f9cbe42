package disk

import (
	"fmt"
	"maps"
	"slices"
)

// Sector is the unit that a disk overwrites atomically. A write that makes a file longer can end anywhere.
const Sector = 512

// Loss is something that a power failure has lost.
type Loss struct {
	Text    string // for people
	Follows bool   // it could not have been kept, because it builds on an earlier loss
}

// LosePower keeps what is durable and a random part of the rest, which is then durable, too. If all random numbers are 0, it
// keeps none of the rest. No file may have a mirror.
//
// mayLose can save what would be lost. It gets "name" or "content", and an absolute name. It changes no random number.
func (d *Disk) LosePower(random func() uint64, mayLose func(part, name string) bool) (lost []Loss) {
	keeps := survivors(len(d.journal), random)
	for i, c := range d.journal {
		if keeps[i] || !mayLose("name", c.entries[len(c.entries)-1].path()) {
			d.commit(c)
		}
	}
	undone := slices.DeleteFunc(d.journal, func(c *change) bool { return c.isDurable })
	for i, c := range undone {
		lost = append(lost, Loss{c.text, slices.ContainsFunc(undone[:i], c.buildsOn)})
		c.isDurable = true // so that nothing commits it later
		for _, e := range c.entries {
			e.folder.names = maps.Clone(e.folder.durableNames)
		}
	}
	d.journal = nil
	for _, n := range d.written {
		whole := n.current
		switch text := n.loseWrites(random); {
		case text == "":
		case mayLose("content", n.Path()):
			lost = append(lost, Loss{Text: text})
		default:
			n.current, n.durable = whole, whole.clone()
		}
	}
	d.written = nil
	d.Root.walk(func(e entry) { e.inode.Links = 0 })
	d.Root.walk(entry.count)
	return lost
}

// survivors chooses among n things: none, all, the first ones, or any. Each of these finds other bugs.
func survivors(n int, random func() uint64) []bool {
	keeps := make([]bool, n)
	if n == 0 {
		return nil
	}
	way, first := random()%4, int(random()%uint64(n))
	for i := range keeps {
		keeps[i] = way == 1 || way == 2 && i < first || way == 3 && random()%2 == 0
	}
	return keeps
}

func (n *Inode) loseWrites(random func() uint64) (text string) {
	pieces := sectors(n.pending)
	keeps := survivors(len(pieces), random)
	keepEarlier(pieces, keeps)
	all, kept := 0, 0
	losesLength := false
	for i, w := range pieces {
		if w.isSynced {
			n.durable.apply(w)
			continue
		}
		all += len(w.data)
		if !keeps[i] {
			losesLength = losesLength || w.data == nil
			continue
		}
		isLast := !slices.Contains(keeps[i+1:], true)
		if isLast && len(w.data) > 1 && w.offset >= n.durable.size && random()%2 == 0 {
			w.data = w.data[:1+random()%uint64(len(w.data)-1)]
		}
		kept += len(w.data)
		n.durable.apply(w)
	}
	switch {
	case kept < all:
		text = fmt.Sprintf("%d of the %d bytes that were written to %s and not synced", all-kept, all, n.Path())
	case losesLength:
		text = "a change of the length of " + n.Path()
	}
	if n.disk.Zeros && kept < all && n.durable.size < n.current.size && random()%2 == 0 {
		n.durable.size = n.current.size
		text += ", but not its length, so it ends in zeros"
	}
	if losesLength && n.durable.size != n.current.size {
		text += fmt.Sprintf(", so its length is %d, not %d", n.durable.size, n.current.size)
	}
	n.current = n.durable.clone()
	n.pending, n.isListed = nil, false
	return text
}

// keepEarlier makes each sector one that has existed: with a write, it keeps the earlier ones of its sector, and each earlier change
// of the length that has cut that off. It also keeps what is synced.
func keepEarlier(pieces []write, keeps []bool) {
	kept := map[int64]bool{}
	last := int64(-1) // of these sectors
	for i, w := range slices.Backward(pieces) {
		at := w.offset / Sector
		keeps[i] = keeps[i] || w.isSynced
		switch {
		case w.data == nil:
			keeps[i] = keeps[i] || at <= last
		case keeps[i] || kept[at]:
			keeps[i], kept[at] = true, true
			last = max(last, at)
		}
	}
}

// sectors splits writes at the ends of sectors.
func sectors(writes []write) (pieces []write) {
	for _, w := range writes {
		for room := Sector - w.offset%Sector; int64(len(w.data)) > room; room = Sector {
			pieces = append(pieces, write{w.offset, w.data[:room], w.number, w.isSynced})
			w = write{w.offset + room, w.data[room:], w.number, w.isSynced}
		}
		pieces = append(pieces, w)
	}
	return pieces
}
