package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// A plan counts points, and its random choices follow from times. So after a harmless change of the code, it can miss a bug that
// is still there. The same faults and actions then usually find it again, at a point or with a seed nearby.

// Allows reports whether the search could have made the faults of a plan.
func (s *Search) Allows(p plan.Plan) bool {
	if p.LostNames && !s.LostNames {
		return false
	}
	if p.Buffers > 0 && !s.SmallBuffers {
		return false
	}
	isExcluded := func(step plan.Step) bool { return step.Kind != plan.Action && !slices.Contains(s.Faults, step.Kind) }
	return !slices.ContainsFunc(p.Steps, isExcluded) && p.Drift <= s.Drift && (s.Zeros || !p.Zeros) &&
		(p.Skew == 0 || p.Skew <= s.Skew && slices.Contains(s.Faults, plan.Jump))
}

// nearby returns a variant of a plan. Most variants keep the seed, which decides the random timeouts, and so who leads.
func (p *planner) nearby(kept plan.Plan) plan.Plan {
	made := kept.Clone()
	made.OnlyLoses = nil
	made.OldFormat = "" // the earlier formats have false alarms
	hasPoints := slices.ContainsFunc(made.Steps, func(s plan.Step) bool { return s.After > 0 || s.Skip > 0 })
	for i := range made.Steps {
		s := &made.Steps[i]
		if s.After > 0 && p.IntN(4) > 0 {
			s.After = max(1, p.near(s.After))
		}
		if s.Skip > 0 && p.IntN(2) == 0 {
			s.Skip = max(0, p.near(s.Skip))
		}
	}
	switch way := p.IntN(4); {
	case way == 0:
		made.Seed = p.Uint64() >> 32
	case way == 1 || !hasPoints:
		p.reschedule(&made)
	}
	return made
}

// near returns a count that differs a little, and now and then by as much as itself.
func (p *planner) near(count int) int {
	return count + pick(p, -1, 1, 1)*int(p.spread(1, int64(min(count, 1<<30))+2))
}

// reschedule gives the goroutines of a plan other orders, from some step on.
func (p *planner) reschedule(made *plan.Plan) {
	if made.Preempt > 0 && p.IntN(2) == 0 {
		made.Preempt = max(2, p.near(made.Preempt))
	}
	delay := time.Duration(p.spread(1, int64(time.Millisecond)))
	for i := p.IntN(max(len(made.Steps), 1)); i < len(made.Steps); i++ {
		made.Steps[i].At += delay
	}
}
