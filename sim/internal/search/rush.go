package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// In most of a random plan, a cluster only sends heartbeats, and has long stored all that it was asked to. A rush is a few actions
// in quick succession on one node, and then the end of its process, while their work is still in its batches and buffers.

func (p *planner) canRush() bool {
	return len(p.shape.Actions) > 0 && slices.ContainsFunc(p.faults, plan.Kind.Restarts)
}

// rushes returns a plan with a few rushes, and time for an election before each.
func (p *planner) rushes() plan.Plan {
	const rounds = 4
	ends := slices.DeleteFunc(slices.Clone(p.faults), func(k plan.Kind) bool { return !k.Restarts() })
	var steps []plan.Step
	for round := range time.Duration(rounds) {
		at := p.round(p.search.Duration*(round+1)/(rounds+1)) + p.span(1000, 20)
		node := 1 + p.IntN(p.shape.Nodes)
		for range 2 + p.IntN(4) {
			steps = append(steps, plan.Step{At: at, Kind: plan.Action, Node: node, Name: pick(p, p.shape.Actions...).Name})
			at += p.span(5000, 200)
		}
		end := p.fault(pick(p, ends...))
		end.At, end.Node, end.For = at, node, p.span(1000, 20)
		steps = append(steps, end)
	}
	return p.finish(plan.Plan{Seed: p.Uint64() >> 32, Noise: p.noise(), Steps: append(steps, p.losses()...)})
}
