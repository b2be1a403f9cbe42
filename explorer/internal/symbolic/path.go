package symbolic

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// Saturation knows that a state is reachable, but not how. So a search of single states looks for a path, and always continues where
// the goal seems nearest. It can give up, because a path is only a hint.

// guide estimates the distance to a goal.
type guide struct {
	sys  global.System
	goal suspect

	// distances contains, by agent, the number of moves from a local state to that of the goal. It lacks the states without a way there.
	distances []map[uint32]uint32
}

func newGuide(sys global.System, goal suspect) *guide {
	g := &guide{sys: sys, goal: goal}
	for a := range sys.Agents {
		g.distances = append(g.distances, g.distancesOf(a))
	}
	return g
}

// canSend reports whether a message can be in flight on the way to the goal. A set keeps all, except those of an agent to itself.
func (g *guide) canSend(message uint32) bool {
	l := linkOf(g.sys, message)
	canVanish := g.sys.Model.Network != model.Set || g.sys.Model.Lossy || l.from == l.to
	return canVanish || g.goal.state.Net.Count(message) > 0
}

func (g *guide) allows(tr local.Transition) bool {
	return !slices.ContainsFunc(tr.Sent, func(m uint32) bool { return !g.canSend(m) })
}

// distancesOf searches the known transitions of an agent backwards.
func (g *guide) distancesOf(agent int) map[uint32]uint32 {
	states := g.sys.Agents[agent].States
	sources := make([][]uint32, len(states))
	for from := range states {
		add := func(transitions []local.Transition) {
			for _, tr := range transitions {
				if g.allows(tr) {
					sources[tr.Next] = append(sources[tr.Next], uint32(from))
				}
			}
		}
		add(states[from].Own)
		states[from].Received(func(message uint32, transitions []local.Transition) {
			if g.canSend(message) {
				add(transitions)
			}
		})
	}
	last := g.goal.state.Agents[agent]
	distances := map[uint32]uint32{last: 0}
	for waiting := []uint32{last}; len(waiting) > 0; waiting = waiting[1:] {
		for _, from := range sources[waiting[0]] {
			if _, isKnown := distances[from]; !isKnown {
				distances[from] = distances[waiting[0]] + 1
				waiting = append(waiting, from)
			}
		}
	}
	return distances
}

// estimate returns the moves that the agents still need, and the messages that are still missing. ok is false at a dead end.
func (g *guide) estimate(f global.State) (distance uint32, ok bool) {
	for a, state := range f.Agents {
		moves, hasWay := g.distances[a][state]
		if !hasWay {
			return 0, false
		}
		distance += moves
	}
	for _, c := range g.goal.state.Net {
		if f.Net.Count(c.Message()) == 0 {
			distance++
		}
	}
	return distance, true
}

// isReached reports whether a state is as good as that of the goal.
func (g *guide) isReached(f global.State) bool {
	observer := g.sys.ObserverAt()
	hasMessage := g.goal.message == noMessage || f.Net.Count(uint32(g.goal.message)) > 0
	return hasMessage && slices.Equal(f.Agents, g.goal.state.Agents) && f.Component(observer) == g.goal.state.Component(observer)
}

// visit is a state on the way.
type visit struct {
	state  global.State
	move   global.Move
	parent *visit // nil for a start
}

func (v *visit) moves() (moves []global.Move) {
	for ; v.parent != nil; v = v.parent {
		moves = append(moves, v.move)
	}
	slices.Reverse(moves)
	return moves
}

// mostVisits limits the search for one path to about half a second.
const mostVisits = 1 << 18

// pathTo returns the moves from a start to a suspect. If a handler panics on the way, they end before that move.
func (s *space) pathTo(goal suspect) (moves []global.Move, isFound bool) {
	g := newGuide(s.Sys, goal)
	var visits []*visit
	var waiting queue
	seen := map[string]bool{}
	add := func(v *visit) {
		s.Charge(search.Move, 1)
		distance, ok := g.estimate(v.state)
		if !ok {
			return
		}
		if key := v.state.Key(); !seen[key] {
			seen[key] = true
			waiting.push(distance, uint32(len(visits)))
			visits = append(visits, v)
		}
	}
	for _, f := range s.starts {
		add(&visit{state: f})
	}
	for len(waiting) > 0 && len(visits) < mostVisits {
		s.meter.countCall()
		v := visits[waiting.pop()]
		possible, err := s.Sys.Moves(v.state)
		switch {
		case err != nil:
			return v.moves(), true
		case g.isReached(v.state) && goal.move != nil:
			return append(v.moves(), *goal.move), true
		case g.isReached(v.state):
			return v.moves(), true
		}
		s.Charge(search.ListedMove, len(possible))
		for _, m := range possible {
			if !s.isNeedless(v.state.Agents[m.Agent], &m.Transition) && g.allows(m.Transition) {
				add(&visit{s.Sys.After(v.state, m), m, v})
			}
		}
	}
	return nil, false
}
