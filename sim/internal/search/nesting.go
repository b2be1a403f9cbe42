package search

import (
	"slices"

	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Chance rarely brings a writer between two read locks of one goroutine. But if an execution has had the writer later, the same
// plan with a stall before the second lock has it in between. The planner never sees these plans, so its own stay the same.

// nestingPlanner makes the plans that stall a nested read lock.
type nestingPlanner struct {
	results int            // of the other plans
	made    int            // plans
	tries   map[string]int // by world.Nesting.Lines
}

// follow returns a plan that stalls the least tried nested read lock of an execution, if one is due.
//
// A nested read lock can be harmless, because another mutex keeps the writers out. So after the first few, these plans add at most
// an eighth to the others, and the tries of each lock grow only as the square root of that number.
func (p *nestingPlanner) follow(executed plan.Plan, r *world.Result) (made plan.Plan, isDue bool) {
	const first, share = 4, 8
	p.results++
	candidates := slices.DeleteFunc(slices.Clone(r.Nestings), func(n world.Nesting) bool {
		tries := p.tries[n.Lines]
		return n.Stall == plan.Step{} || tries*tries > p.results
	})
	if len(candidates) == 0 || p.made >= first+p.results/share {
		return made, false
	}
	chosen := slices.MinFunc(candidates, func(a, b world.Nesting) int { return p.tries[a.Lines] - p.tries[b.Lines] })
	p.tries[chosen.Lines]++
	p.made++
	return withStall(executed, chosen), true
}

// withStall returns a plan with the stall of one of its nested read locks.
func withStall(executed plan.Plan, n world.Nesting) plan.Plan {
	made := executed.Clone()
	made.Focus = 0
	// A later crash would end the deadlock before a check can notice it.
	made.Steps = slices.DeleteFunc(made.Steps, func(s plan.Step) bool { return s.Kind != plan.Action && s.At > n.WriterAt })
	made.Steps = append(made.Steps, n.Stall)
	sortSteps(made.Steps)
	return made
}

// tryRemoval is try for a change that can move a nested read lock away from its stall. If the violation goes away, an execution
// without the stall shows where the lock is now.
func (s *shrinker) tryRemoval(remove func(*plan.Plan)) {
	if s.try(remove) || s.work <= 0 || !s.clock.allows() {
		return
	}
	rest := s.best.Clone()
	remove(&rest)
	i := slices.IndexFunc(rest.Steps, func(step plan.Step) bool { return step.AtNested })
	if i < 0 || rest.Equal(s.best) {
		return
	}
	rest.Steps = slices.Delete(rest.Steps, i, i+1)
	for _, n := range s.execute(rest).Nestings {
		if n.Lines == s.result.Stalled && n.Stall != (plan.Step{}) {
			s.try(func(p *plan.Plan) { *p = withStall(rest, n) })
		}
	}
}
