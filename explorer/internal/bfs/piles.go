package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// An agent that sends heartbeats to a crashed one piles them up for ever. Such a system has few states at each depth, and
// ever longer ones, so the reduction must not wait until there are many. But a small search that can end
// counts all its states. So the reduction begins early only after a path has proved that there is no end.

// firstPileDepth is the first depth at which a search looks for such a path. It looks again at each double.
const firstPileDepth = 64

// pile returns the number of messages to crashed agents in a state.
func (r *reduction) pile(f *global.State) (n int) {
	for _, c := range f.Net {
		if r.isGone(f, r.sys.Messages[c.Message()].To) {
			n += c.Count()
		}
	}
	for i, q := range r.sys.Queues {
		if r.isGone(f, q.To) {
			n += int(q.Contents[f.Component(r.sys.QueuesAt()+i)].Len)
		}
	}
	return n
}

// hasEndlessPile reports whether the path to the largest pile in the growing level proves that it can grow for ever. If
// the system is infinite only because of piles, this is so from some depth on: the path then has more
// moves that add to the pile than there are states without it.
func hasEndlessPile(s *states) bool {
	best := largestIn(s, s.Levels.Growing(), s.reduction.pile)
	return best.Pile > 0 && s.reduction.pumps(s.PathTo(best.State, s.depth()+1))
}

// largest is a state with the size of its pile.
type largest struct {
	State global.State
	Pile  int
}

// largestIn returns the least of the states with the largest pile, in the ranges of all processes.
func largestIn(s *states, ranges []stateset.Range, size func(*global.State) int) largest {
	beats := func(pile int, f *global.State, than largest) bool {
		if pile != than.Pile {
			return pile > than.Pile
		}
		return pile > 0 && s.Sys.Compare(*f, than.State) < 0
	}
	largestOf := func(all []largest) (best largest) {
		for _, l := range all {
			if beats(l.Pile, &l.State, best) {
				best = l
			}
		}
		return best
	}
	own := largestOf(inParallel(s, ranges, func(part []stateset.Range) (best largest) {
		s.visit(part, func(f *global.State, _ bool) {
			if pile := size(f); beats(pile, f, best) {
				best = largest{f.Clone(), pile}
			}
		})
		return best
	}))
	return largestOf(search.Gather(s.Peers, own))
}

// pumps reports whether some moves of a path lead back to the same state, but with a larger pile. They can be repeated
// for ever.
func (r *reduction) pumps(path global.Path) bool {
	if r.sys.Model.Network == model.Set {
		return false
	}
	piles := map[string]int{} // by the rest of a state, when it was first seen
	at := path.Start
	for _, m := range path.Moves {
		if r.sys.Model.Network == model.TCP && m.Fate >= engine.Breaks { // it can lose a pile in each round
			clear(piles)
		}
		at = r.sys.After(at, m)
		rest, pile := r.withoutPile(at).Key(), r.pile(&at)
		first, seen := piles[rest]
		if seen && pile > first {
			return true
		}
		if !seen {
			piles[rest] = pile
		}
	}
	return false
}

// withoutPile returns a copy of a state without its messages to crashed agents.
func (r *reduction) withoutPile(f global.State) global.State {
	f = f.Clone()
	f.Net = f.Net.Without(func(m uint32) bool { return r.isGone(&f, r.sys.Messages[m].To) })
	r.emptyQueues(&f)
	return f
}

// emptyQueues empties the queues to crashed agents.
func (r *reduction) emptyQueues(f *global.State) {
	for i := range r.sys.Queues {
		if r.isGone(f, r.sys.Queues[i].To) {
			f.SetComponent(r.sys.QueuesAt()+i, 0)
		}
	}
}

func (r *reduction) isGone(f *global.State, id model.ID) bool {
	return r.IsGone(int(id-1), f.Agents[id-1])
}
