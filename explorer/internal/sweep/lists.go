package sweep

import (
	"encoding/binary"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/symbolic"
)

// A list is the number of a sorted list without copies. 0 is the empty one.
//
// A label is a list of messages of one link. It is met if one of them is on the set. A guard is a list of labels, and holds if all are met.
type list = uint32

// lists numbers lists. Nearly all work on a table is done on them, so it also counts this work.
type lists struct {
	items   [][]uint32
	numbers map[string]list
	key     []byte

	work int // since the last call of poll
	poll func(work int)
}

func newLists(poll func(work int)) *lists {
	return &lists{items: [][]uint32{nil}, numbers: map[string]list{"": 0}, poll: poll}
}

// spend counts some of search.TableStep.
func (l *lists) spend(work int) {
	const between = 1 << 15 // about a millisecond
	l.work += work
	if l.work >= between {
		l.poll(l.work)
		l.work = 0
	}
}

// ofLookup is the work of a look into a map.
const ofLookup = 4

// of returns the number of the list with some items. It reorders its argument, and does not keep it.
func (l *lists) of(items ...uint32) list {
	l.spend(ofLookup + len(items))
	slices.Sort(items)
	items = slices.Compact(items)
	l.key = l.key[:0]
	for _, item := range items {
		l.key = binary.AppendUvarint(l.key, uint64(item))
	}
	n, isKnown := l.numbers[string(l.key)]
	if !isKnown {
		n = list(len(l.items))
		l.items = append(l.items, slices.Clone(items))
		l.numbers[string(l.key)] = n
	}
	return n
}

// mapper returns a function that replaces each item of a list, and leaves out those that become symbolic.Forgotten.
func (l *lists) mapper(replace func(item uint32) uint32) func(list) list {
	known := map[list]list{}
	return func(before list) list {
		after, isKnown := known[before]
		if isKnown || before == 0 {
			return after
		}
		var items []uint32
		for _, item := range l.items[before] {
			if replaced := replace(item); replaced != symbolic.Forgotten {
				items = append(items, replaced)
			}
		}
		known[before] = l.of(items...)
		return known[before]
	}
}

// remover returns a function that removes some items from a list.
func (l *lists) remover(isRemoved func(item uint32) bool) func(list) list {
	return l.mapper(func(item uint32) uint32 {
		if isRemoved(item) {
			return symbolic.Forgotten
		}
		return item
	})
}

// isWithin reports whether y has all items of x.
func (l *lists) isWithin(x, y list) bool {
	if x == y {
		return true
	}
	missing := l.items[x]
	for _, item := range l.items[y] {
		if len(missing) == 0 || missing[0] < item {
			break
		}
		if missing[0] == item {
			missing = missing[1:]
		}
	}
	return len(missing) == 0
}

// implies reports whether a weak guard holds wherever a strong one does.
func (l *lists) implies(strong, weak list) bool {
	for _, w := range l.items[weak] {
		l.spend(1)
		if !slices.ContainsFunc(l.items[strong], func(s list) bool { return l.isWithin(s, w) }) {
			return false
		}
	}
	return true
}

// and returns the guard that holds if two do.
func (l *lists) and(g, h list) list {
	switch {
	case l.implies(g, h):
		return g
	case l.implies(h, g):
		return h
	}
	all := slices.Concat(l.items[g], l.items[h])
	isImplied := func(w list) bool {
		return slices.ContainsFunc(all, func(s list) bool { return s != w && l.isWithin(s, w) })
	}
	return l.of(slices.DeleteFunc(slices.Clone(all), isImplied)...)
}

// or returns the guard that holds if one of two does. There is one if one of them implies the other, or if they differ only in one
// label each, and these are of the same link.
func (t *table) or(g, h list) (either list, ok bool) {
	switch {
	case t.implies(g, h):
		return h, true
	case t.implies(h, g):
		return g, true
	}
	i, j := onlyOutside(t.items[g], t.items[h]), onlyOutside(t.items[h], t.items[g])
	if i < 0 || j < 0 {
		return 0, false
	}
	x, y := t.items[t.items[g][i]], t.items[t.items[h][j]]
	if t.links[x[0]] != t.links[y[0]] {
		return 0, false
	}
	labels := slices.Clone(t.items[g])
	labels[i] = t.of(slices.Concat(x, y)...)
	return t.of(labels...), true
}

// onlyOutside returns the index of the only item of x that y lacks, or -1.
func onlyOutside(x, y []uint32) int {
	isOutside := func(item uint32) bool { return !slices.Contains(y, item) }
	i := slices.IndexFunc(x, isOutside)
	if i >= 0 && slices.ContainsFunc(x[i+1:], isOutside) {
		return -1
	}
	return i
}
