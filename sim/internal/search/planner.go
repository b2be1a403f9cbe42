package search

import (
	"cmp"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// planner makes the plans of a search. It has five strategies: random.go, rush.go, start.go, sweep.go and guide.go.
type planner struct {
	*rand.Rand
	search *Search
	shape  plan.Shape
	faults []plan.Kind   // that can happen in this shape
	calm   *world.Result // of the execution without faults and actions

	asked  int
	made   int         // by the strategies that are not set aside
	swept  []plan.Plan // are next in the present sweeps
	sweeps int
	guide  guide
}

func newPlanner(s *Search, calm *world.Result) *planner {
	shape := calm.Shape
	p := &planner{Rand: rand.New(rand.NewPCG(s.Seed, 0)), search: s, shape: shape, calm: calm, guide: guide{byHash: map[uint64]*state{}}}
	p.faults = slices.DeleteFunc(slices.Clone(s.Faults), func(k plan.Kind) bool { return shape.Nodes < 2 && !k.IsLocal() })
	p.shape.Actions = slices.DeleteFunc(slices.Clone(shape.Actions), func(a plan.ActionShape) bool { return a.Times == 0 })
	return p
}

// next returns the next plan. A quarter have rushes, an eighth of the early ones interrupt the start, and a quarter of the rest are
// sweeps. If the test marks states, most of the others start from one.
func (p *planner) next() plan.Plan {
	if p.search.Near != nil {
		return p.nearby(*p.search.Near)
	}
	p.asked++
	switch {
	case p.asked%4 == 0 && p.canRush():
		return p.aside().rushes()
	case p.asked%startEvery == 6 && p.canInterruptStart():
		return p.aside().interruptedStart()
	}
	p.made++
	switch {
	case p.made%4 == 0 && len(p.swept) > 0:
		next := p.swept[0]
		p.swept = p.swept[1:]
		return next
	case p.made%16 == 0 && p.canSweep():
		return p.sweepBase()
	case len(p.guide.states) > 0 && p.IntN(3) > 0:
		return p.branch()
	}
	return p.random()
}

// aside returns a planner with its own random numbers, so that a benchmark without one strategy has the same other plans.
func (p *planner) aside() *planner {
	own := *p
	own.Rand = rand.New(rand.NewPCG(p.search.Seed, uint64(p.asked)))
	return &own
}

// ends returns the faults that end a process.
func (p *planner) ends() []plan.Kind {
	return slices.DeleteFunc(slices.Clone(p.faults), func(k plan.Kind) bool { return !k.Restarts() })
}

// learn reads the result of a plan.
func (p *planner) learn(executed plan.Plan, r *world.Result) {
	p.guide.add(executed, r.States)
	if executed.Focus > 0 && !r.Fails() {
		p.sweep(executed, r.Points)
	}
}

// finish sorts the steps of a plan, drops the actions beyond their limits, and gives each of the others an argument of its own.
// The actions that have one keep it, and come first.
func (p *planner) finish(made plan.Plan) plan.Plan {
	sortSteps(made.Steps)
	left := map[string]int{}
	for _, a := range p.shape.Actions {
		left[a.Name] = a.Times
	}
	used := map[int]bool{0: true}
	var kept []plan.Step
	for _, s := range made.Steps {
		if s.Kind == plan.Action {
			left[s.Name]--
			for used[s.Arg] {
				s.Arg = p.IntN(100 + 4*len(made.Steps))
			}
			used[s.Arg] = true
		}
		if s.Kind != plan.Action || left[s.Name] >= 0 {
			kept = append(kept, s)
		}
	}
	made.Steps = kept
	return made
}

func sortSteps(steps []plan.Step) {
	slices.SortStableFunc(steps, func(a, b plan.Step) int { return cmp.Compare(a.At, b.At) })
}

// spread returns a number from low to high, with about the same chance for each order of magnitude. It uses no floating
// point, whose rounding differs between processors.
func (p *planner) spread(low, high int64) int64 {
	low = max(low, 1)
	if high <= low {
		return low
	}
	from := low << p.IntN(bits.Len64(uint64((high-1)/low)))
	return from + p.Int64N(min(from, high-from)+1)
}

// span returns a duration between two fractions of the test's Duration.
func (p *planner) span(lowDivisor, highDivisor int64) time.Duration {
	d := int64(p.search.Duration)
	return p.round(time.Duration(p.spread(d/lowDivisor, d/highDivisor)))
}

// round makes a time easier to read.
func (p *planner) round(d time.Duration) time.Duration {
	unit := max(p.search.Duration/100_000, 1)
	return max(d.Round(unit), unit)
}

func pick[T any](p *planner, options ...T) T { return options[p.IntN(len(options))] }
