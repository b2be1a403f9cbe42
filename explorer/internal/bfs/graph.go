package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
	"github.com/caulk-go/caulk/internal/fair"
)

// graph is the graph of the known states. Its edges are computed from the packed states; it stores
// only one bit for each state.
type graph struct {
	s        *space
	numbers  store.Numbers
	expanded []uint64 // a bit for each state whose moves are known
	list     store.Lister
	moves    store.Moves  // a buffer
	state    global.State // a buffer
	fairness *global.Fairness
	starts   []uint32
}

func (s *space) graph(f *global.Fairness) property.Graph {
	g := &graph{s: s, fairness: f, numbers: s.Number(), list: s.NewLister()}
	g.expanded = make([]uint64, g.numbers.Len()/64+1)
	// In an incomplete level, the successors of sleeping moves can be missing.
	known := g.knowsSuccessors
	if s.Cut == nil || s.Cut.Name == "depth" {
		known = nil
	}
	for d := range s.depth() {
		g.take(s.Levels.Level(d), nil)
	}
	if s.depth() >= 0 {
		taken, left := s.Levels.Split()
		g.take(taken, known)
		for i := range s.deferred.Len() { // taken, but not expanded
			n := g.number(s.deferred.At(i))
			g.expanded[n/64] &^= 1 << (n % 64)
		}
		g.take(left, g.isTerminal)
	}
	g.take(s.Levels.Growing(), g.isTerminal)
	s.Set.Each(s.Levels.Level(0), func(k store.Key) { g.starts = append(g.starts, g.number(k)) })
	if s.HasFolded() {
		return s.Shift.Graph(g, f, s.reduction.reduced, s.Spend)
	}
	return g
}

// take marks states whose moves are known. It skips inconsistent states, states outside the
// boundary, and states for which only returns false, if it is not nil. If the pass ends, it skips the rest: the
// context of the check has then ended, too.
func (g *graph) take(ranges []stateset.Range, only func(k store.Key) bool) {
	g.s.Set.Each(ranges, func(k store.Key) {
		const work = 100
		if !g.s.Spend(work) || g.s.Set.Excluded(k) || !g.s.IsHalted(k) && (g.s.Within(k) != property.Holds || only != nil && !only(k)) {
			return
		}
		n := g.number(k)
		g.expanded[n/64] |= 1 << (n % 64)
	})
}

func (g *graph) number(k store.Key) uint32 {
	n, found := g.numbers.Find(k)
	if !found {
		panic(Gap("an expanded state has a successor that was not found"))
	}
	return n
}

// knowsSuccessors reports whether all successors of a state are in the set.
func (g *graph) knowsSuccessors(k store.Key) bool {
	if !g.list(k, &g.moves) {
		return false
	}
	for i := range g.moves.List {
		if _, found := g.numbers.Find(g.moves.Next.At(i)); !found {
			return false
		}
	}
	return true
}

// isTerminal reports whether a state that was not expanded has no moves. At the depth limit, it
// calls handlers if necessary, like countLeft.
func (g *graph) isTerminal(k store.Key) bool {
	known := g.list(k, &g.moves)
	if known || len(g.moves.List) > 0 {
		return len(g.moves.List) == 0
	}
	if c := g.s.Cut; c == nil || c.Name != "depth" {
		return false
	}
	var f global.State
	g.s.Unpack(k, &f)
	return g.s.isTerminal(&f)
}

func (g *graph) States() int            { return g.numbers.Len() }
func (g *graph) Starts() []uint32       { return g.starts }
func (g *graph) Classes() []bool        { return g.fairness.Strong }
func (g *graph) Expanded(i uint32) bool { return g.expanded[i/64]>>(i%64)&1 != 0 }

func (g *graph) IsHalted(i uint32) bool { return g.s.IsHalted(g.numbers.At(i)) }

func (g *graph) Moves(i uint32, moves []fair.Move) []fair.Move {
	k := g.numbers.At(i)
	if g.s.IsHalted(k) {
		return moves
	}
	known := g.eachEdge(k, func(m *store.Move, next store.Key) {
		moves = append(moves, fair.Move{To: g.number(next), Classes: g.fairness.Of(m.Message, m.Agent, m.Transition)})
	})
	if !known && g.Expanded(i) && !g.isTerminal(k) { // the layout can lack room for moves that are not possible
		panic(Gap("a move of an expanded state is unknown"))
	}
	isBusy := func(m store.Move) bool { return m.Arrives() && m.Leaves }
	if g.s.Sys.Model.TimersLast && slices.ContainsFunc(g.moves.List, isBusy) {
		g.s.Unpack(k, &g.state)
		for _, m := range global.EnvironmentOf(g.s.Sys).Postponed(g.state) {
			moves = append(moves, fair.Move{To: i, Postponed: g.fairness.Of(m.Message, m.Agent, &m.Transition)})
		}
	}
	return moves
}

// eachEdge calls f for each move of a state that is an edge, and reports whether all moves are known.
func (g *graph) eachEdge(k store.Key, f func(m *store.Move, next store.Key)) (known bool) {
	known = g.list(k, &g.moves)
	var choosing map[local.MoveName]bool
	for j := range g.moves.List {
		m := &g.moves.List[j]
		isIdleChoice := !m.Leaves && m.Chooses()
		if isIdleChoice && choosing == nil {
			choosing = choicesThatLeave(g.moves.List)
		}
		if m.Leaves || isIdleChoice && choosing[stepOf(m.Agent, m.Message, m.Effect)] {
			f(m, g.moves.Next.At(j))
		}
	}
	return known
}

func (g *graph) Made(i uint32) (made []global.Move) {
	g.eachEdge(g.numbers.At(i), func(m *store.Move, _ store.Key) {
		made = append(made, global.Move{Agent: m.Agent, Message: m.Message, Transition: *m.Transition})
	})
	return made
}

// choicesThatLeave returns the steps with an alternative that leads to another state. All their alternatives are edges, because
// fairness would otherwise force that one. A step that cannot change anything serves no class, whether it chooses or not.
func choicesThatLeave(moves []store.Move) map[local.MoveName]bool {
	steps := map[local.MoveName]bool{}
	for _, m := range moves {
		if m.Leaves && m.Chooses() {
			steps[stepOf(m.Agent, m.Message, m.Effect)] = true
		}
	}
	return steps
}

// stepOf returns the name of a move without its choice.
func stepOf(agent, message int, e *local.Effect) local.MoveName {
	return local.MoveName{Agent: agent, Message: message, Kind: e.Kind, Action: e.Action}
}

func (g *graph) State(i uint32) global.State { return g.s.State(g.numbers.At(i)) }

// Move implements shift.Source.
func (g *graph) Move(i uint32, index int) global.Move {
	edge := g.Moves(i, nil)[index]
	choosing := choicesThatLeave(g.moves.List)
	from, to := g.State(i), g.State(edge.To)
	return g.s.Sys.MoveWhere(from, func(m global.Move) bool {
		next := g.s.Sys.After(from, m)
		isEdge := !next.Equal(from) || choosing[stepOf(m.Agent, m.Message, m.Effect)]
		return isEdge && slices.Equal(g.fairness.Of(m.Message, m.Agent, &m.Transition), edge.Classes) && g.s.reduction.reduced(next).Equal(to)
	})
}

func (g *graph) Path(at uint32, steps []fair.Step) (global.Path, error) {
	path := global.Path{Start: g.State(at)}
	for _, step := range steps {
		path.Moves = append(path.Moves, g.Move(at, step.Move))
		at = step.To
	}
	return path, nil
}

func (g *graph) Answer(i int, n uint32) property.Answer {
	return g.s.Evaluate(i, g.numbers.At(n))
}
