package search

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// A node creates its files only once, in a tiny part of an execution, and must be able to start again from each half-made state.

const (
	startEvery = 8

	// triesPerChange limits these plans, because a start has few states. A power failure has several outcomes at each.
	triesPerChange = 50
)

func (p *planner) canInterruptStart() bool {
	return len(p.interruptions()) > 0 && p.asked/startEvery < triesPerChange*p.calm.Changes
}

func (p *planner) interruptions() []plan.Kind {
	return slices.DeleteFunc(slices.Clone(p.faults), func(k plan.Kind) bool { return k != plan.Crash && k != plan.Power && !k.IsOfDisk() })
}

// interruptedStart returns a plan with random actions, in which the nodes have a fault at one of the changes that they make to their
// disks without being asked. All have it at the same change, because the others would repair a single node.
func (p *planner) interruptedStart() plan.Plan {
	made := p.random()
	made.Steps = slices.DeleteFunc(made.Steps, func(s plan.Step) bool { return s.Kind != plan.Action })
	early := cmp.Or(p.calm.ChangesAtStart, p.calm.Changes)
	changes := pick(p, early, early, p.calm.Changes) // a start can go on in the background
	fault := plan.Step{Kind: pick(p, p.interruptions()...), Node: plan.All, After: 1 + p.IntN(changes), AtDisk: true, For: p.span(1000, 10)}
	made.Steps = append(append(made.Steps, p.detail(fault)), p.aftermath(fault)...)
	return p.finish(made)
}
