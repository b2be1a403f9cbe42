package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/fair"
)

// graph is the graph of the known states. Its edges are computed from the packed states; it stores
// only one bit for each state.
type graph[K stateset.Words] struct {
	s        *spaceOf[K]
	numbers  *stateset.Numbers[K]
	expanded []uint64 // a bit for each state whose moves are known
	moves    *packed.Expander[K]
	fairness *global.Fairness
	starts   []uint32
}

func (s *spaceOf[K]) graph(f *global.Fairness) property.Graph {
	g := &graph[K]{s: s, fairness: f, numbers: s.set.Number(), moves: s.judge.NewExpander(nil)}
	g.expanded = make([]uint64, g.numbers.Len()/64+1)
	// In an incomplete level, the successors of sleeping moves can be missing.
	known := g.knowsSuccessors
	if s.Cut == nil || s.Cut.Name == "depth" {
		known = nil
	}
	for d := range s.depth() {
		g.take(s.set.Level(d), known)
	}
	if s.depth() >= 0 {
		taken, left := s.set.Split()
		g.take(taken, known)
		for i := range s.deferred { // taken, but not expanded
			n := g.number(&s.deferred[i].Key)
			g.expanded[n/64] &^= 1 << (n % 64)
		}
		g.take(left, g.isTerminal)
	}
	g.take(s.set.Growing(), g.isTerminal)
	s.set.Each(s.set.Level(0), func(k *K) { g.starts = append(g.starts, g.number(k)) })
	return g
}

// take marks states whose moves are known. It skips inconsistent states, states outside the
// boundary, and states for which only returns false, if it is not nil.
func (g *graph[K]) take(ranges []stateset.Range, only func(k *K) bool) {
	g.s.set.Each(ranges, func(k *K) {
		if g.s.set.Excluded(k) || !g.s.rel.Halted(k) && (g.s.judge.Within(k) != property.Holds || only != nil && !only(k)) {
			return
		}
		n := g.number(k)
		g.expanded[n/64] |= 1 << (n % 64)
	})
}

func (g *graph[K]) number(k *K) uint32 {
	n, found := g.numbers.Find(k)
	if !found {
		panic("bfs: an expanded state has a successor that was not found")
	}
	return n
}

// knowsSuccessors reports whether all successors of a state are in the set.
func (g *graph[K]) knowsSuccessors(k *K) bool {
	all := true
	return g.moves.Moves(k, func(m *packed.Made[K]) {
		_, found := g.numbers.Find(&m.Next)
		all = all && found
	}) && all
}

// isTerminal reports whether a state that was not expanded has no moves. At the depth limit, it
// calls handlers if necessary, like countLeft.
func (g *graph[K]) isTerminal(k *K) bool {
	moves := 0
	if known := g.moves.Moves(k, func(*packed.Made[K]) { moves++ }); known || moves > 0 {
		return moves == 0
	}
	if c := g.s.Cut; c == nil || c.Name != "depth" {
		return false
	}
	var f global.State
	g.s.rel.Unpack(k, &f)
	return g.s.isTerminal(&f)
}

func (g *graph[K]) States() int            { return g.numbers.Len() }
func (g *graph[K]) Starts() []uint32       { return g.starts }
func (g *graph[K]) Classes() []bool        { return g.fairness.Strong }
func (g *graph[K]) Expanded(i uint32) bool { return g.expanded[i/64]>>(i%64)&1 != 0 }

func (g *graph[K]) Moves(i uint32, moves []fair.Move) []fair.Move {
	k := g.numbers.At(i)
	if g.s.rel.Halted(k) {
		return moves
	}
	if known := g.moves.Moves(k, func(m *packed.Made[K]) {
		if m.Next != *k {
			moves = append(moves, fair.Move{To: g.number(&m.Next), Classes: g.fairness.Of(m.Message, m.Agent, m.Transition)})
		}
	}); !known && g.Expanded(i) && !g.isTerminal(k) { // the layout can lack room for moves that are not possible
		panic("bfs: a move of an expanded state is unknown")
	}
	return moves
}

func (g *graph[K]) State(i uint32) (f global.State) {
	g.s.rel.Unpack(g.numbers.At(i), &f)
	return f
}

func (g *graph[K]) Answer(i int, n uint32) property.Answer {
	return g.s.judge.Evaluate(i, g.numbers.At(n))
}
