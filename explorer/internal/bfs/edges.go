package bfs

import (
	"context"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// The search for fair cycles goes from state to state on one goroutine, and can need the edges of a state several times for each
// property. Computed there, each edge would wait for its cache misses alone. So all workers compute the edges in advance, in
// the order of the states. The table is only a cache, whose size is limited, so no result depends on it.
// Without it, the model "liveness" of bench/users takes 1.4 times as long.

// edgeTable contains the edges of some states.
type edgeTable struct {
	parts [stateset.Partitions]edgePart

	// An edge is a number, which contains its target, its set, and whether it is postponed. If that has more than
	// 32 bits, it takes two words.
	targetBits int
	isWide     bool
}

// edgePart contains edges of the first states of a partition.
type edgePart struct {
	ends  []uint32 // by state, the index after its last word, or that with notStored
	words []uint32
}

const notStored = 1 << 31

// get appends the edges of a state, if they are stored.
func (t *edgeTable) get(numbers store.Numbers, n uint32, edges []edge) (_ []edge, isStored bool) {
	p, i := numbers.Locate(n)
	part := &t.parts[p]
	if int(i) >= len(part.ends) || part.ends[i]&notStored != 0 {
		return edges, false
	}
	start := uint32(0)
	if i > 0 {
		start = part.ends[i-1] &^ notStored
	}
	for words := part.words[start:part.ends[i]]; len(words) > 0; words = words[1:] {
		code := uint64(words[0])
		if t.isWide {
			words = words[1:]
			code |= uint64(words[0]) << 32
		}
		edges = append(edges, edge{to: uint32(code >> 1 & (1<<t.targetBits - 1)), set: int32(code >> 1 >> t.targetBits), isPostponed: code&1 != 0})
	}
	return edges, true
}

func (t *edgeTable) appendEdge(words []uint32, e edge) []uint32 {
	code := (uint64(e.set)<<t.targetBits | uint64(e.to)) << 1
	if e.isPostponed {
		code |= 1
	}
	if t.isWide {
		return append(words, uint32(code), uint32(code>>32))
	}
	return append(words, uint32(code))
}

// fill stores the edges of the pending states, as far as there is room. It also settles the status of the doubtful states, unless
// that needs user code.
func (t *edgeTable) fill(ctx context.Context, e *edger, statuses []status) {
	s := e.s
	t.targetBits = stateset.BitsFor(len(statuses))
	t.isWide = 1+t.targetBits+stateset.BitsFor(len(e.fairness.Sets)) > 32
	// This is about what the search has needed for its successors and sleep sets, which are released now.
	room := int64(8*s.Layout.Words + 16)
	if !s.Allows((room + fairBytes) * s.States) {
		return
	}
	fillers := make([]*filler, e.goroutines())
	for i := range fillers {
		fillers[i] = &filler{edger: newEdger(s, e.numbers, e.fairness), table: t, statuses: statuses}
		fillers[i].keys.Width = s.Layout.Words
	}
	s.Freeze(true)
	defer s.Freeze(false)
	stateset.Divide(stateset.Partitions, len(fillers), func(worker, p int) {
		states := e.numbers.Part(p)
		const least = 1 << 10 // so a small graph is stored completely
		t.parts[p] = fillers[worker].fill(ctx, states, int(min(math.MaxInt32/2, least+room*int64(states.Len())/4)))
		if worker == 0 { // ShowProgress is not safe for concurrent use
			s.ShowProgress()
		}
	})
}

// filler computes the parts of an edgeTable.
type filler struct {
	edger
	table    *edgeTable
	statuses []status

	part  edgePart // the current one
	first uint32   // the number of its first state

	// The next states, which are listed together.
	keys   stateset.Keys
	listed []listed
	edges  []edge

	_ [128]byte // prevents false sharing with the next filler
}

// listedTogether is the number of states whose successors are looked up at once, so that the cache misses overlap.
const listedTogether = 32

// listed is a state whose edges are being computed.
type listed struct {
	number uint32
	end    int // of its edges
	known  bool
}

// fill returns the part for the states of a partition. It stops after this number of words, or if the context ends.
func (f *filler) fill(ctx context.Context, states stateset.Range, room int) edgePart {
	f.part = edgePart{f.part.ends[:0], f.part.words[:0]}
	f.first = f.numbers.First(states)
	for n := f.first; n < f.first+uint32(states.Len()); n++ {
		if st := f.statuses[n]; st&isTaken == 0 || st&(isDoubtful|isPending) == 0 {
			continue
		}
		f.keys.Append(f.numbers.At(n))
		f.listed = append(f.listed, listed{number: n})
		if len(f.listed) < listedTogether {
			continue
		}
		f.flush()
		if len(f.part.ends)+len(f.part.words) > room || ctx.Err() != nil {
			break
		}
	}
	f.flush()
	return edgePart{slices.Clone(f.part.ends), slices.Clone(f.part.words)}
}

// flush adds the next states to the part.
func (f *filler) flush() {
	f.edges = f.edges[:0]
	for i := range f.listed {
		l := &f.listed[i]
		f.edges, l.known = f.list(l.number, f.keys.At(i), f.edges)
		l.end = len(f.edges)
	}
	f.findTargets(f.edges)
	start := 0
	for _, l := range f.listed {
		if l.known {
			f.add(l.number, f.edges[start:l.end])
		}
		start = l.end
	}
	f.keys.Words, f.listed = f.keys.Words[:0], f.listed[:0]
}

// add adds a state with all its edges.
func (f *filler) add(n uint32, edges []edge) {
	if slices.ContainsFunc(edges, edge.isMissing) {
		if f.statuses[n]&isDoubtful != 0 {
			f.statuses[n] = 0
		}
		return
	}
	f.statuses[n] &^= isDoubtful
	if f.statuses[n]&isPending == 0 {
		return
	}
	p := &f.part
	for len(p.ends) < int(n-f.first) {
		p.ends = append(p.ends, uint32(len(p.words))|notStored)
	}
	for _, e := range edges {
		p.words = f.table.appendEdge(p.words, e)
	}
	p.ends = append(p.ends, uint32(len(p.words)))
}
