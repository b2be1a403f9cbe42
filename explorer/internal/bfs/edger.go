package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// edge is a fair.Move.
type edge struct {
	to          uint32 // can be stateset.NotFound
	set         int32  // of classes; see global.Fairness
	isPostponed bool
}

func (e edge) isMissing() bool { return e.to == stateset.NotFound }

// edger computes the edges of states. Each goroutine needs its own.
type edger struct {
	s        *space
	numbers  store.Numbers
	fairness *global.Fairness
	lister   store.Lister

	targets stateset.Keys // of the edges that findTargets has not seen yet

	// Buffers.
	moves     store.Moves
	state     global.State
	postponed []global.Move
	found     []uint32
}

func newEdger(s *space, numbers store.Numbers, f *global.Fairness) edger {
	return edger{s: s, numbers: numbers, fairness: f, lister: s.NewLister(), targets: stateset.Keys{Width: s.Layout.Words}}
}

// goroutines returns the number of goroutines for a pass over all states.
func (e *edger) goroutines() int {
	if e.numbers.Len() < stateset.Small {
		return 1
	}
	return e.s.Workers
}

// edgesOf appends the edges of a state to an empty list, and reports whether all its moves are known.
func (e *edger) edgesOf(n uint32, edges []edge) (_ []edge, known bool) {
	edges, known = e.list(n, e.numbers.At(n), edges)
	e.findTargets(edges)
	return edges, known
}

// list appends the edges of a state with a number, and reports whether all its moves are known. Only findTargets sets where
// moves lead, because that is faster for many at once.
func (e *edger) list(n uint32, k store.Key, edges []edge) (_ []edge, known bool) {
	if e.s.IsHalted(k) {
		return edges, true
	}
	known = e.eachEdge(k, func(m *store.Move, next store.Key) {
		edges = append(edges, edge{set: e.fairness.SetOf(m.Message, m.Agent, &m.Transition)})
		e.targets.Append(next)
	})
	if !e.s.Sys.Model.TimersLast {
		return edges, known
	}
	e.s.UnpackFields(k, &e.state)
	isBusy := func(m store.Move) bool { return m.Arrives() && m.Leaves }
	if !slices.ContainsFunc(e.moves.List, isBusy) && !global.EnvironmentOf(e.s.Sys).HoldsTimers(e.state) {
		return edges, known
	}
	e.postponed = global.EnvironmentOf(e.s.Sys).PostponedInto(e.postponed, e.state)
	for i := range e.postponed {
		m := &e.postponed[i]
		edges = append(edges, edge{to: n, set: e.fairness.SetOf(m.Message, m.Agent, &m.Transition), isPostponed: true})
	}
	return edges, known
}

// findTargets completes all edges that list has appended since the last call.
func (e *edger) findTargets(edges []edge) {
	e.found = e.numbers.FindAll(e.targets, e.found[:0])
	e.targets.Words = e.targets.Words[:0]
	next := 0
	for i := range edges {
		if !edges[i].isPostponed {
			edges[i].to = e.found[next]
			next++
		}
	}
}

// eachEdge calls f for each move of a state that is an edge, and reports whether all moves are known.
func (e *edger) eachEdge(k store.Key, f func(m *store.Move, next store.Key)) (known bool) {
	known = e.lister.List(k, &e.moves)
	var choosing map[local.MoveName]bool
	for j := range e.moves.List {
		m := &e.moves.List[j]
		isIdleChoice := !m.Leaves && m.Chooses()
		if isIdleChoice && choosing == nil {
			choosing = choicesThatLeave(e.moves.List)
		}
		if m.Leaves || isIdleChoice && choosing[stepOf(m.Agent, m.Message, m.Effect)] {
			f(m, e.moves.Next.At(j))
		}
	}
	return known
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
