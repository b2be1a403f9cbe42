package bfs

import (
	"iter"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// Paths are not stored. The states are stored in levels, and a move changes only one agent. So the
// predecessor on a shortest path is searched in the previous level. There, almost all states differ
// in more than one agent, and are excluded with a few instructions.
//
// If there are several predecessors, the one with the greatest move is chosen, so faults happen as
// late as possible, and among those the least state. So the path does not depend on the order of
// the search.

// PathTo implements search.Found.
func (s *states) PathTo(to global.State, depth int) global.Path {
	moves, targets := make([]global.Move, depth), make([]global.State, depth)
	for d := depth - 1; d >= 0; d-- {
		if s.Sys.Connections.IsOnDemand() {
			targets[d] = to
		}
		to, moves[d] = s.before(to, d)
		s.ShowProgress()
	}
	for _, start := range s.Starts {
		if s.reduction.equalExceptDead(start, to) {
			to = start
			break
		}
	}
	if s.Sys.Connections.IsOnDemand() {
		moves = s.withLeaves(to, moves, targets)
	}
	return global.Path{Start: to, Moves: moves}
}

// withLeaves returns the moves of a real path, given the last move of each step and the state that the search has stored for it.
func (s *states) withLeaves(at global.State, last []global.Move, targets []global.State) (all []global.Move) {
	for i, m := range last {
		moves, ok := s.Sys.WithLeaves(at, m, func(next global.State) bool { return s.reduction.equalExceptDead(next, targets[i]) })
		if !ok {
			panic(Gap("a step has no leaves"))
		}
		all, at = append(all, moves...), s.Sys.End(global.Path{Start: at, Moves: moves})
	}
	return all
}

// predecessor is a state with a move that leads to a given state.
type predecessor struct {
	State global.State
	Move  int // an index in System.Steps
	Found bool
}

// before returns a predecessor of a state in a level, and the move from it.
func (s *states) before(to global.State, level int) (global.State, global.Move) {
	if !s.CanPack(to) {
		panic(Gap("a state is missing"))
	}
	best, move, found := s.findBefore(to, level)
	if !found {
		panic(Gap("a state has no predecessor"))
	}
	return best, move
}

// findBefore is before for a state that the layout can pack. It reports whether there is a predecessor.
func (s *states) findBefore(to global.State, level int) (best global.State, move global.Move, found bool) {
	var own predecessor
	var buffer []global.Step
	for f := range s.near(to, s.Levels.Level(level)) {
		if s.Checker.Beyond(&f) {
			continue
		}
		buffer, _ = s.Sys.Steps(buffer, f) // after an error, it was never expanded, because the search ended there
		for i, step := range buffer {
			m := step.Move
			if m.Next != to.Agents[m.Agent] {
				continue
			}
			if s.reduction.equalExceptDead(s.Sys.AfterStep(step), to) && (!own.Found || s.prefers(f, m, own.State, move)) {
				own, move = predecessor{f.Clone(), i, true}, m
			}
		}
	}
	for _, p := range search.Gather(s.Peers, own) {
		if !p.Found {
			continue
		}
		buffer, _ = s.Sys.Steps(buffer, p.State) // was called before, without an error
		if m := buffer[p.Move].Move; !found || s.prefers(p.State, m, best, move) {
			best, move, found = p.State, m, true
		}
	}
	return best, move, found
}

// near yields the consistent states in the ranges that differ from a state in at most one agent. With symmetry,
// it yields such images of them. Each is valid until the next.
func (s *states) near(to global.State, ranges []stateset.Range) iter.Seq[global.State] {
	if s.Symmetry != nil {
		return imagesBefore(s, to, ranges)
	}
	isNear := s.Relation.Near(s.Pack(to))
	return selected(s, ranges, func() func(store.Key) bool { return isNear })
}

// selected yields the consistent states in the ranges that a filter selects. Each goroutine makes its own.
func selected(s *states, ranges []stateset.Range, newFilter func() func(store.Key) bool) iter.Seq[global.State] {
	portion := 1 << 16 / s.Layout.Words // all states can be selected, and memory can be short
	return func(yield func(global.State) bool) {
		var f global.State
		for from, n := 0, stateset.Total(ranges); from < n; from += portion {
			found := make([][]uint64, s.Workers)
			stateset.Share(stateset.Cut(ranges, from, from+portion), s.Workers, func(i int, part []stateset.Range) {
				selects := newFilter()
				s.Set.Each(part, func(k store.Key) {
					if selects(k) && !s.Set.Excluded(k) {
						found[i] = append(found[i], k...)
					}
				})
			})
			for k := range slices.Chunk(slices.Concat(found...), s.Layout.Words) {
				s.Unpack(k, &f)
				if !yield(f) {
					return
				}
			}
		}
	}
}

// prefers reports whether a path through a state and a move is preferred to another.
func (s *states) prefers(f global.State, m global.Move, other global.State, than global.Move) bool {
	order := s.Sys.CompareMoves(than, m)
	if order == 0 {
		order = s.Sys.Compare(f, other)
	}
	return order < 0
}

// Extend implements search.Found.
func (s *states) Extend(path global.Path, from, to global.State) global.Path {
	fits := func(next global.State) bool { return s.reduction.equalExceptDead(next, to) }
	steps, _ := s.Sys.Steps(nil, from) // the search has made this call without an error
	steps = slices.DeleteFunc(steps, func(step global.Step) bool { return !fits(s.Sys.AfterStep(step)) })
	moves := []global.Move{slices.MaxFunc(steps, func(a, b global.Step) int { return s.Sys.CompareMoves(a.Move, b.Move) }).Move}
	if s.Sys.Connections.IsOnDemand() {
		moves = s.withLeaves(s.Sys.End(path), moves, []global.State{to})
	}
	path.Moves = append(path.Moves, moves...)
	return path
}
