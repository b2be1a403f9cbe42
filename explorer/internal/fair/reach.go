package fair

import (
	"cmp"
	"context"
	"slices"
)

// CanStop returns a function that reports, for a state of the original graph, whether some fair run from it makes the moves that must
// stop only finitely often. It is also true if a run can get to a state that was not expanded. The error is that of the context.
//
// Such a run ends up in a fair component of the second copy, and the check of a goal that is never met finds all of these.
func (s Stopping) CanStop(ctx context.Context) (func(i uint32) bool, error) {
	c := newCheck(ctx, s, everywhere, func(i uint32) bool { return i == s.last() })
	c.evaluate()
	if c.err != nil {
		return nil, c.err
	}
	staying := c.bad
	return canReach(ctx, s.Graph, func(i uint32) bool { return staying.has(2*i+1) || !s.Graph.Expanded(i) })
}

func everywhere(uint32) bool { return true }

// canReach returns a function that reports whether a path leads from a state to a target. All other states must be expanded.
func canReach(ctx context.Context, g Graph, isTarget func(i uint32) bool) (func(i uint32) bool, error) {
	c := newCheck(ctx, classless{g}, everywhere, isTarget)
	c.evaluate()
	var others []uint32
	for i := range uint32(g.States()) {
		if c.inside(i) {
			others = append(others, i)
		}
	}
	// A component is complete only after all that it leads to, and their numbers count down.
	slices.SortFunc(others, func(i, j uint32) int { return cmp.Compare(c.mark[j], c.mark[i]) })
	reaching := newBits(g.States()) // by component
	reaches := func(i uint32) bool { return !c.inside(i) || reaching.has(divided-1-c.mark[i]) }
	for _, i := range others {
		if c.err != nil {
			break
		}
		if !reaches(i) && slices.ContainsFunc(c.movesOf(i), func(m Move) bool { return reaches(m.To) }) {
			reaching.add(divided - 1 - c.mark[i])
		}
	}
	return reaches, c.err
}

// classless is a graph without fairness. A check divides none of its components.
type classless struct{ Graph }

func (classless) Classes() []bool { return nil }

func (g classless) Moves(i uint32, moves []Move) []Move {
	first := len(moves)
	moves = g.Graph.Moves(i, moves)
	for n := first; n < len(moves); n++ {
		moves[n] = Move{To: moves[n].To}
	}
	return moves
}
