package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// random returns a plan with only some kinds of faults and actions, because one kind can hide the bugs of another: Groce and
// others, "Swarm Testing", ISSTA 2012. Its steps come in bursts, since most bugs need one thing shortly after another.
func (p *planner) random() plan.Plan {
	d := drafter{planner: p, aim: p.IntN(4)}
	kinds := slices.DeleteFunc(slices.Clone(p.faults), func(plan.Kind) bool { return p.IntN(2) == 0 })
	var steps []plan.Step
	for i := 1 + p.IntN(12); i > 0 && len(kinds) > 0; i-- {
		steps = append(steps, p.fault(pick(p, kinds...)))
	}
	always := p.IntN(max(len(p.shape.Actions), 1))
	for i, a := range p.shape.Actions {
		if i != always && p.IntN(3) == 0 {
			continue
		}
		for range 1 + p.IntN(a.Times) {
			steps = append(steps, plan.Step{Kind: plan.Action, Name: a.Name})
		}
	}
	p.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, s := range steps {
		d.place(s)
	}
	return p.finish(plan.Plan{Seed: p.Uint64() >> 32, Noise: p.noise(), Steps: append(d.steps, p.losses()...)})
}

func (p *planner) noise() plan.Noise {
	d := p.search.Duration
	return p.optionalNoise(plan.Noise{
		Shuffle: p.IntN(4) > 0,
		Preempt: pick(p, 0, 3, 20, 100),
		Jitter:  pick(p, 0, 2*time.Millisecond, min(d/500, 20*time.Millisecond)),
		Lag:     pick(p, 0, min(d/1000, 10*time.Millisecond)),
		Splits:  p.IntN(4) == 0,
		Drift:   pick(p, 0, 0, p.search.Drift),
	})
}

// fault returns a fault that has no time and no node yet.
func (p *planner) fault(kind plan.Kind) plan.Step {
	s := plan.Step{Kind: kind, For: p.span(pick[int64](p, 10, 1000), 2)}
	others := p.shape.Nodes - 1
	switch {
	case kind == plan.Partition:
		for range p.IntN(p.shape.Nodes / 2) { // the smaller side
			s.Peers |= 1 << p.IntN(others)
		}
	case !kind.IsLocal():
		s.Peers = pick[uint64](p, 1<<p.IntN(others), 1<<others-1)
	case p.IntN(3) == 0:
		s.After, s.AtDisk = int(p.spread(1, 16)), true
	case kind == plan.Stall || p.IntN(2) == 0:
		s.After = int(p.spread(1, 128))
	}
	if kind.Restarts() && p.search.Lost > 0 {
		s.IsFinal = p.IntN(4) == 0
	}
	if kind == plan.Reset {
		s.For = 0
	}
	return p.detail(s)
}

// losses returns, for half of the plans, the end of nodes after the other faults. That shows what only these nodes have stored.
func (p *planner) losses() (steps []plan.Step) {
	i := slices.IndexFunc(p.faults, plan.Kind.Restarts)
	if p.search.Lost == 0 || i < 0 || p.IntN(2) == 0 {
		return nil
	}
	for range min(p.search.Lost, p.shape.Nodes) {
		steps = append(steps, plan.Step{At: p.search.Duration, Kind: p.faults[i], Node: 1 + p.IntN(p.shape.Nodes), IsFinal: true})
	}
	return steps
}

// again returns a fault that ends a node once more, while it recovers from another or soon after. What a node finds on its disk
// after a crash need not be durable, and its repairs are rarely tested.
func (p *planner) again(first plan.Step) plan.Step {
	s := first
	s.For = p.span(1000, 2)
	if slices.Contains(p.faults, plan.Power) && p.IntN(4) > 0 {
		s.Kind = plan.Power
	}
	if s.Node == plan.Busiest {
		s.Node = plan.Previous
	}
	if p.IntN(2) == 0 {
		s.After += int(p.spread(1, 32))
		return s
	}
	s.At += first.For + p.span(1000, 5)
	return s.AtOnce()
}

// drafter gives steps their times and nodes.
type drafter struct {
	*planner
	aim   int // of three steps, so many go to the busiest node
	steps []plan.Step
}

func (d *drafter) place(s plan.Step) {
	duration := d.search.Duration
	s.At, s.Node = d.round(time.Duration(d.Int64N(int64(duration)))), d.node()
	if len(d.steps) > 0 && d.IntN(2) == 0 {
		other := pick(d.planner, d.steps...)
		s.At = other.At + pick(d.planner, 0, other.For)
		if d.IntN(4) > 0 {
			s.At += pick[time.Duration](d.planner, -1, 1, 1) * d.span(20_000, 20)
		}
		s.At = min(max(s.At, d.round(0)), duration)
		if d.IntN(2) == 0 && other.Node != plan.All {
			s.Node = other.Node
		}
	}
	if (s.After > 0 || s.Kind.IsOfDisk()) && d.IntN(12) == 0 { // in the first start, which often creates files
		s.At = 0
	}
	if s.Kind.Restarts() && d.IntN(6) == 0 {
		s.Node = plan.All
	}
	d.steps = append(d.steps, s)
	d.steps = append(d.steps, d.aftermath(s)...)
	if s.Kind.Restarts() && d.IntN(4) == 0 {
		d.steps = append(d.steps, d.again(s))
	}
}

func (d *drafter) node() int {
	if d.IntN(3) < d.aim {
		return pick(d.planner, plan.Busiest, plan.Busiest, plan.Busiest, plan.Previous)
	}
	return 1 + d.IntN(d.shape.Nodes)
}
