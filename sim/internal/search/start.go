package search

import (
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
	return len(p.ends()) > 0 && p.asked/startEvery < triesPerChange*p.changes
}

// interruptedStart returns a plan with random actions, in which the nodes end at one of the changes that they make to their disks
// without being asked. All end at the same change, because the others would repair a single node.
func (p *planner) interruptedStart() plan.Plan {
	made := p.random()
	made.Steps = slices.DeleteFunc(made.Steps, func(s plan.Step) bool { return s.Kind != plan.Action })
	end := plan.Step{Kind: pick(p, p.ends()...), Node: plan.All, After: 1 + p.IntN(p.changes), AtDisk: true, For: p.span(1000, 10)}
	made.Steps = append(made.Steps, p.detail(end))
	return p.finish(made)
}
