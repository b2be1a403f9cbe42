package search

import (
	"slices"

	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// shrinker makes a plan simpler for as long as it violates the same property. It removes steps as in Zeller and Hildebrandt,
// "Simplifying and Isolating Failure-Inducing Input", 2002.
type shrinker struct {
	test   Executor
	best   plan.Plan
	result *world.Result
	work   int64 // that is left
	clock  *timer
}

func shrink(test Executor, p plan.Plan, result *world.Result, clock *timer) plan.Plan {
	const tries = 300 // that a plan of forty steps needs, however slow its executions are
	s := &shrinker{test: test, best: p, result: result, clock: clock, work: min(max(tries*result.Work, WorkPerEffort), 3*WorkPerEffort)}
	s.best.Focus = 0
	for {
		before := s.best
		s.try(func(p *plan.Plan) {
			p.Steps = slices.DeleteFunc(p.Steps, func(step plan.Step) bool { return step.At > s.result.Simulated })
		})
		s.removeNoise()
		s.removeSteps()
		s.simplifySteps()
		s.removeWaits()
		if s.best.Equal(before) {
			s.removePowerFailure()
		}
		if s.best.Equal(before) {
			break
		}
	}
	if !s.result.WasStuck {
		s.work = WorkPerEffort
		s.removeLosses()
	}
	return s.best
}

// removePowerFailure removes one of several power failures, with other seeds. What a disk loses is random, so an earlier
// failure can matter only because it has used up some random numbers.
func (s *shrinker) removePowerFailure() {
	const seeds = 16
	var failures []int
	for i, step := range s.best.Steps {
		if step.Kind == plan.Power {
			failures = append(failures, i)
		}
	}
	if len(failures) < 2 {
		return
	}
	for seed := range uint64(seeds) {
		for _, i := range failures {
			isRemoved := s.try(func(p *plan.Plan) {
				p.Steps = slices.Delete(p.Steps, i, i+1)
				p.Seed += 1 + seed
			})
			if isRemoved {
				return
			}
		}
	}
}

// removeLosses lets power failures keep every file that the violation does not depend on. It comes last, because the names of
// files can depend on all steps.
func (s *shrinker) removeLosses() {
	losses := s.result.Losses
	if len(losses) == 0 || s.try(func(p *plan.Plan) { p.OnlyLoses = []string{"nothing"} }) { // it only matters that peers are not told
		return
	}
	for size := len(losses); size > 1; {
		size = (size + 1) / 2
		for end := len(losses); end > 0; end -= size {
			fewer := slices.Delete(slices.Clone(losses), max(0, end-size), end)
			if len(fewer) > 0 && s.try(func(p *plan.Plan) { p.OnlyLoses = fewer }) {
				losses = fewer
			}
		}
	}
}

// try keeps a change if the violation stays, and reports whether it has.
func (s *shrinker) try(change func(*plan.Plan)) bool {
	p := s.best.Clone()
	change(&p)
	if s.work <= 0 || p.Equal(s.best) || !s.clock.allows() {
		return false
	}
	result := s.execute(p)
	if result.Property != s.result.Property {
		return false
	}
	s.best, s.result = p, result
	return true
}

func (s *shrinker) execute(p plan.Plan) *world.Result {
	result := s.test.Execute(p, world.Options{})
	s.clock.observe(result)
	s.work -= result.Work
	if result.WasStuck {
		s.work = 0
	}
	return result
}

func (s *shrinker) removeNoise() {
	s.tryRemoval(func(p *plan.Plan) { p.Noise = plan.Noise{} })
	s.tryRemoval(func(p *plan.Plan) { p.Drift = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Skew = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Zeros = false })
	s.tryRemoval(func(p *plan.Plan) { p.LostNames = false })
	s.tryRemoval(func(p *plan.Plan) { p.Buffers = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Libraries = false })
	s.tryRemoval(func(p *plan.Plan) { p.Preempt = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Lag = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Jitter = 0 })
	s.tryRemoval(func(p *plan.Plan) { p.Splits = false })
	s.tryRemoval(func(p *plan.Plan) { p.Shuffle = false })
}

// removeSteps goes from the last step to the first: a removal changes nothing before it.
func (s *shrinker) removeSteps() {
	for size := len(s.best.Steps); size > 0; size /= 2 {
		for end := len(s.best.Steps); end > 0; end -= size {
			s.tryRemoval(func(p *plan.Plan) { p.Steps = slices.Delete(p.Steps, max(0, end-size), end) })
		}
	}
}

// removeWaits gives a fault that waits for a point the time of that point instead. The actions that only lead up to its count can then
// be removed. It goes backwards, because a step moves to a later place.
func (s *shrinker) removeWaits() {
	for i, step := range slices.Backward(s.best.Steps) {
		at := s.result.Fired[step.At]
		if step.After == 0 || step.Kind == plan.Stall || at < step.At+world.FocusSpan { // a point that comes at once is worth telling
			continue
		}
		s.try(func(p *plan.Plan) {
			p.Steps[i] = step.AtOnce()
			p.Steps[i].At = at
			sortSteps(p.Steps)
		})
	}
}

func (s *shrinker) simplifySteps() {
	for i, step := range s.best.Steps {
		if step.After > 0 && step.Kind != plan.Stall {
			s.try(func(p *plan.Plan) { p.Steps[i] = p.Steps[i].AtOnce() })
		}
		s.try(func(p *plan.Plan) { p.Steps[i].IsFinal = false })
		s.simplifyOptional(i)
		if step.Kind == plan.Power {
			s.try(func(p *plan.Plan) { p.Steps[i].Kind, p.Steps[i].LosesAll = plan.Crash, false })
		}
		if s.best.Steps[i].Kind == plan.Power { // what it loses then no longer depends on the other steps
			s.try(func(p *plan.Plan) { p.Steps[i].LosesAll = true })
		}
		for id := 1; step.Node == plan.All && id <= s.result.Shape.Nodes; id++ {
			if s.try(func(p *plan.Plan) { p.Steps[i].Node = id }) {
				break
			}
		}
	}
}
