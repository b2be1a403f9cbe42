package bfs

import (
	"context"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
	"github.com/caulk-go/caulk/model"
)

// graph is the graph of the known states. Its edges are computed from the packed states: those that the check will probably
// need in advance, by all workers (see edges.go), and the others when they are needed.
type graph struct {
	edger
	expanded []uint64 // a bit for each state whose moves are known
	starts   []uint32
	stored   edgeTable
	buffer   []edge

	answers  []uint8 // by state, the stored results of one property
	answered int     // that property, or -1

	visits int // see countVisit
}

// status is what is known about a state while the graph is built.
type status uint8

const (
	isTaken    status = 1 << iota // its moves are known, unless it is doubtful
	isDoubtful                    // the search may not have found all its successors
	isPending                     // the goal of some property is not met
)

func (s *space) graph(ctx context.Context, f *global.Fairness) property.Graph {
	g := &graph{edger: newEdger(s, s.Number(), f), answered: -1}
	statuses := g.survey()
	g.markPending(statuses)
	g.stored.fill(ctx, &g.edger, statuses)
	g.expanded = make([]uint64, len(statuses)/64+1)
	for n, st := range statuses {
		const work = 100
		isExpanded := st&isTaken != 0
		if isExpanded && st&isDoubtful != 0 {
			isExpanded = s.Spend(work) && g.knowsSuccessors(uint32(n))
		}
		if isExpanded {
			g.expanded[n/64] |= 1 << (n % 64)
		}
	}
	s.Set.Each(s.Levels.Level(0), func(k store.Key) { g.starts = append(g.starts, g.number(k)) })
	if s.HasFolded() {
		return s.Shift.Graph(g, f, s.reduction.reduced, s.Spend)
	}
	return g
}

// survey returns the status of each state, apart from isPending.
func (g *graph) survey() []status {
	s, statuses := g.s, make([]status, g.numbers.Len())
	for d := range s.depth() {
		g.take(statuses, s.Levels.Level(d), isTaken, nil)
	}
	if s.depth() >= 0 {
		last := isTaken
		if s.Cut.IsMidway() { // in an incomplete level, the successors of sleeping moves can be missing
			last |= isDoubtful
		}
		taken, left := s.Levels.Split()
		g.take(statuses, taken, last, nil)
		for i := range s.deferred.Len() { // taken, but not expanded
			statuses[g.number(s.deferred.At(i))] = 0
		}
		g.take(statuses, left, isTaken, g.isTerminal)
	}
	g.take(statuses, s.Levels.Growing(), isTaken, g.isTerminal)
	return statuses
}

// take gives states a status. It skips inconsistent states, states outside the
// boundary, and states for which only returns false, if it is not nil. If the pass ends, it skips the rest: the
// context of the check has then ended, too.
func (g *graph) take(statuses []status, ranges []stateset.Range, st status, only func(k store.Key) bool) {
	s := g.s
	isSelective := s.Set.Exclusions() > 0 || s.Sys.AnyHalted || s.Checker.HasBoundary()
	statusOf := func(k store.Key) status {
		switch {
		case isSelective && s.Set.Excluded(k):
			return 0
		case isSelective && s.IsHalted(k):
			return isTaken
		case isSelective && s.Within(k) != property.Holds, only != nil && !only(k):
			return 0
		}
		return st
	}
	for i, r := range ranges {
		n := g.numbers.First(r)
		s.Set.Each(ranges[i:i+1], func(k store.Key) {
			const work = 100
			if s.Spend(work) {
				statuses[n] = statusOf(k)
			}
			n++
		})
	}
}

// markPending marks the states in which a run can wait for the goal of a property. The check needs no edges of other states,
// except on the path to a violation.
func (g *graph) markPending(statuses []status) {
	for i, p := range slices.Backward(g.s.Checker.Properties) { // so the answers of the first are kept
		if !p.Kind.Liveness() || p.Violated() {
			continue
		}
		g.recall(i)
		for n, a := range g.answers {
			if p.Kind == model.KindEventuallyAlways || !p.Meets(property.Answer(a)) {
				statuses[n] |= isPending
			}
		}
	}
}

// recall sets the answers to those of a property. In the order of the states, that takes a fraction of the time.
func (g *graph) recall(i int) {
	if g.answers == nil {
		g.answers = make([]uint8, g.numbers.Len())
	}
	g.answered = i
	g.s.Freeze(true)
	defer g.s.Freeze(false)
	stateset.Divide(stateset.Partitions, g.goroutines(), func(_, p int) {
		states := g.numbers.Part(p)
		g.s.Recall(i, states, g.answers[g.numbers.First(states):])
	})
}

func (g *graph) number(k store.Key) uint32 {
	n, found := g.numbers.Find(k)
	if !found {
		panic(errNoSuccessor)
	}
	return n
}

const errNoSuccessor = Gap("an expanded state has a successor that was not found")

// knowsSuccessors reports whether all successors of a state are in the set.
func (g *graph) knowsSuccessors(n uint32) bool {
	var known bool
	g.buffer, known = g.edgesOf(n, g.buffer[:0])
	return known && !slices.ContainsFunc(g.buffer, edge.isMissing)
}

// isTerminal reports whether a state that was not expanded has no moves. At the depth limit, it
// calls handlers if necessary, like countLeft.
func (g *graph) isTerminal(k store.Key) bool {
	if g.lister.HasDelivery(k) {
		return false
	}
	known := g.lister.List(k, &g.moves)
	if known || len(g.moves.List) > 0 {
		return len(g.moves.List) == 0
	}
	if !g.s.Cut.IsAtDepth() {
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
	g.countVisit()
	var isStored bool
	g.buffer, isStored = g.stored.get(g.numbers, i, g.buffer[:0])
	if !isStored {
		g.compute(i)
	}
	for _, e := range g.buffer {
		m := fair.Move{To: e.to}
		if e.isPostponed {
			m.Postponed = g.fairness.Sets[e.set]
		} else {
			m.Classes = g.fairness.Sets[e.set]
		}
		moves = append(moves, m)
	}
	return moves
}

// countVisit shows the progress from time to time. Reading the clock can take longer than a visit.
func (g *graph) countVisit() {
	const between = 256
	g.visits++
	if g.visits%between == 0 {
		g.s.ShowProgress()
	}
}

// compute sets g.buffer to the edges of a state.
func (g *graph) compute(i uint32) {
	var known bool
	g.buffer, known = g.edgesOf(i, g.buffer[:0])
	if slices.ContainsFunc(g.buffer, edge.isMissing) {
		panic(errNoSuccessor)
	}
	if !known && g.Expanded(i) && !g.isTerminal(g.numbers.At(i)) { // the layout can lack room for moves that are not possible
		panic(Gap("a move of an expanded state is unknown"))
	}
}

func (g *graph) Made(i uint32) (made []global.Move) {
	g.eachEdge(g.numbers.At(i), func(m *store.Move, _ store.Key) {
		made = append(made, global.Move{Agent: m.Agent, Message: m.Message, Transition: m.Transition})
	})
	return made
}

func (g *graph) State(i uint32) global.State { return g.s.State(g.numbers.At(i)) }

// Move implements shift.Source.
func (g *graph) Move(i uint32, index int) global.Move {
	edge := g.Moves(i, nil)[index]
	g.lister.List(g.numbers.At(i), &g.moves)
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
	if g.answered != i {
		g.recall(i)
	}
	if a := property.Answer(g.answers[n]); a != property.Unknown {
		return a
	}
	g.countVisit()
	return g.s.Evaluate(i, g.numbers.At(n))
}
