package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// guide remembers how to get to each abstract state that the test has marked. A plan that branches off at a rare state gets on
// from there, where random plans would have to be lucky twice. No snapshot is needed: the same steps lead to the same state.
type guide struct {
	states []*state
	byHash map[uint64]*state
}

type state struct {
	plan plan.Plan
	at   time.Duration
	uses int // the executions that have reached it, or have started from it
}

// maxStates bounds the memory of a search.
const maxStates = 10_000

func (g *guide) add(p plan.Plan, visits []world.State) {
	for _, v := range visits {
		s := g.byHash[v.Hash]
		switch {
		case s == nil && len(g.states) == maxStates:
			continue
		case s == nil:
			s = &state{plan: p, at: v.At}
			g.byHash[v.Hash] = s
			g.states = append(g.states, s)
		case v.At < s.at: // which leaves more time to get on
			s.plan, s.at = p, v.At
		}
		s.uses++
	}
}

// branch returns a plan that goes to a rare state, and has other steps from there on. The first comes at once.
func (p *planner) branch() plan.Plan {
	from := pick(p, p.guide.states...)
	for range 3 {
		if other := pick(p, p.guide.states...); other.uses < from.uses {
			from = other
		}
	}
	from.uses++
	fresh := p.random()
	if from.at > 2*p.search.Duration || len(fresh.Steps) == 0 {
		return fresh
	}
	made := from.plan.Clone()
	made.Focus = 0
	made.Steps = slices.DeleteFunc(made.Steps, func(s plan.Step) bool { return s.At > from.at })

	first := p.IntN(len(fresh.Steps))
	if fault := slices.IndexFunc(fresh.Steps, func(s plan.Step) bool { return s.Kind != plan.Action }); fault >= 0 && p.IntN(3) > 0 {
		first = fault
	}
	shift := from.at + p.span(100_000, 500) - fresh.Steps[first].At
	for _, s := range fresh.Steps[first:] {
		s.At, s.Arg = s.At+shift, 0
		if s.At < from.at+p.search.Duration/2 {
			made.Steps = append(made.Steps, s)
		}
	}
	return p.finish(made)
}
