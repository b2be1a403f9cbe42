package search

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// A node creates its files only once, in a tiny part of an execution, and must be able to start again from each half-made state.
// TestACrashLateInTheFirstStart fails without these plans.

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
	fault := plan.Step{Kind: pick(p, p.interruptions()...), Node: plan.All, After: p.nextChange(), AtDisk: true, For: p.span(1000, 10)}
	made.Steps = append(append(made.Steps, p.detail(fault)), p.aftermath(fault)...)
	return p.finish(made)
}

// nextChange returns the number of a change. Two of three plans go through those of the node's function, in a random order without
// repeats. The third takes any, because a start can go on in the background.
func (p *planner) nextChange() int {
	turn := p.asked / startEvery
	if turn%3 == 2 {
		return 1 + p.IntN(p.calm.Changes)
	}
	order := rand.New(rand.NewPCG(p.search.Seed, 1)).Perm(cmp.Or(p.calm.ChangesAtStart, p.calm.Changes))
	return 1 + order[(turn-turn/3)%len(order)]
}
