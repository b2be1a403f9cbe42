package heap

import (
	"fmt"
	"slices"
	"unsafe"
)

// extent is a range of memory; to is exclusive. Its number is that of the visit that created it.
type extent struct {
	from, to uintptr
	number   int
}

// extents is a sorted list of disjoint ranges. Addresses differ between runs, so only offsets
// inside an extent are written.
type extents []extent

// overlapping returns the indexes of the extents that overlap [from, to).
func (es extents) overlapping(from, to uintptr) (i, j int) {
	i, _ = slices.BinarySearchFunc(es, from, func(e extent, from uintptr) int {
		if e.to <= from {
			return -1
		}
		return 1
	})
	for j = i; j < len(es) && es[j].from < to; j++ {
	}
	return i, j
}

// enter writes how the memory at p overlaps visited memory, and reports whether its content must
// still be written. It merges overlapping ranges.
func (g *graph) enter(p unsafe.Pointer, size uintptr) (unwritten bool) {
	if size == 0 {
		return true
	}
	from, to := uintptr(p), uintptr(p)+size
	i, j := g.visited.overlapping(from, to)
	if j == i+1 && g.visited[i].from <= from && to <= g.visited[i].to {
		g.byte(0)
		g.relation(g.visited[i], from)
		return false
	}
	g.byte(1)
	g.add(&g.visited, from, to)
	return true
}

// add writes how memory overlaps visited memory, and the memory between the lengths and capacities of
// slices, which append overwrites. Then it adds the memory to one of the two.
func (g *graph) add(list *extents, from, to uintptr) {
	for _, es := range [...]extents{g.visited, g.spare} {
		i, j := es.overlapping(from, to)
		g.number(j - i)
		for _, e := range es[i:j] {
			g.relation(e, from)
		}
	}
	g.visits++
	if g.list != nil {
		g.list.paths[g.visits] = g.at()
	}
	if from < to {
		list.join(extent{from, to, g.visits})
	}
}

// join replaces the extents that e overlaps by their union with e.
func (es *extents) join(e extent) {
	i, j := es.overlapping(e.from, e.to)
	for _, old := range (*es)[i:j] {
		e.from, e.to = min(e.from, old.from), max(e.to, old.to)
	}
	*es = slices.Replace(*es, i, j, e)
}

func (g *graph) relation(e extent, from uintptr) {
	g.number(e.number)
	g.number(int(from - e.from))
	if g.list != nil {
		g.detail(fmt.Sprintf("shares memory with %s (%+d)", g.list.paths[e.number], int(from-e.from)))
	}
}
