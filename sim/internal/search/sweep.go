package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// A sweep executes a small plan, and then that plan with one more fault at each point that follows one of its actions. It finds the
// bugs whose window is one line wide. TestAShortWriteOverwritesWholeBlocks fails without sweeps.

// maxSweep is the most plans of a sweep. Beyond it, they are a sample.
const maxSweep = 100

func (p *planner) canSweep() bool {
	return len(p.shape.Actions) > 0 && slices.ContainsFunc(p.faults, plan.Kind.IsLocal)
}

// sweepBase returns a plan with a few actions, and often with a fault just before the last.
func (p *planner) sweepBase() plan.Plan {
	d := p.search.Duration
	focus := p.round(d/4 + time.Duration(p.Int64N(int64(d/2)+1)))
	node := pick(p, plan.Busiest, plan.Busiest, 1+p.IntN(p.shape.Nodes))
	action := func(at time.Duration) plan.Step {
		return plan.Step{At: at, Kind: plan.Action, Node: node, Name: pick(p, p.shape.Actions...).Name}
	}
	steps := []plan.Step{action(focus)}
	for range p.IntN(3) {
		steps = append(steps, action(focus+pick[time.Duration](p, -1, 1)*p.span(10_000, 5)))
	}
	if p.IntN(3) > 0 {
		s := p.fault(pick(p, p.faults...))
		s.At, s.Node = focus-p.span(20_000, 20), node
		steps = append(steps, s)
	}
	base := plan.Plan{Seed: p.Uint64() >> 32, Steps: append(steps, p.losses()...), Focus: focus}
	if p.IntN(2) == 0 {
		base.Noise = p.noise()
	}
	return p.finish(base)
}

// sweep adds the plans that follow from a base in which each node has had so many points.
func (p *planner) sweep(base plan.Plan, points []int) {
	first := slices.IndexFunc(base.Steps, func(s plan.Step) bool { return s.At >= base.Focus })
	if first < 0 { // the limit of the action has removed it
		return
	}
	var all [][]plan.Step
	for node := 1; node < len(points); node++ {
		for point := 1; point <= points[node]; point++ {
			all = append(all, p.faultsAt(plan.Step{At: base.Focus, Node: node, After: point})...)
		}
	}
	p.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, extra := range all[:min(len(all), maxSweep)] {
		longer := base.Clone()
		longer.Focus = 0
		longer.Steps = slices.Insert(longer.Steps, first, extra...)
		sortSteps(longer.Steps)
		p.swept = append(p.swept, longer)
	}
	p.sweeps++
}

// faultsAt returns what can happen at a point: each local fault, and a crash that is followed by a second fault.
func (p *planner) faultsAt(s plan.Step) (all [][]plan.Step) {
	for _, kind := range p.faults {
		if !kind.IsLocal() {
			continue
		}
		s.Kind, s.For = kind, p.span(pick[int64](p, 4, 1000), 2)
		all = append(all, append([]plan.Step{p.detail(s)}, p.aftermath(s)...))
		if kind == plan.Crash {
			all = append(all, []plan.Step{s, p.again(s)})
		}
	}
	return all
}
