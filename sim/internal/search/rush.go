package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// In most of a random plan, a cluster only sends heartbeats, and has long stored all that it was asked to. A rush is a few actions
// in quick succession on one node, and then the end of its process, while their work is still in its batches and buffers.

func (p *planner) canRush() bool {
	return len(p.shape.Actions) > 0 && len(p.ends()) > 0
}

// rushes returns a plan with a few rushes, and time for an election before each.
func (p *planner) rushes() plan.Plan {
	const rounds = 4
	made := plan.Plan{Seed: p.Uint64() >> 32, Noise: p.noise()}
	stalls := slices.Contains(p.faults, plan.Stall) && p.IntN(3) > 0
	if stalls {
		made.Libraries = p.search.IsIsolated
	}
	actions := p.allActions()
	for round := range time.Duration(rounds) {
		at := p.round(p.search.Duration*(round+1)/(rounds+1)) + p.span(1000, 20)
		node := 1 + p.IntN(p.shape.Nodes)
		count := min(2+p.IntN(4), len(actions))
		for _, name := range actions[:count] {
			at += p.span(5000, 200)
			made.Steps = append(made.Steps, plan.Step{At: at, Kind: plan.Action, Node: node, Name: name})
		}
		actions = actions[count:]
		end := p.fault(pick(p, p.ends()...))
		end.At, end.Node, end.For = at+p.span(5000, 200), node, p.span(1000, 20)
		if stalls {
			made.Steps = append(made.Steps, p.stallUntil(end, at)...)
		} else {
			made.Steps = append(made.Steps, end)
		}
	}
	made.Steps = append(made.Steps, p.losses()...)
	return p.finish(made)
}

// allActions returns the name of each action as often as it can happen, in a random order.
func (p *planner) allActions() (names []string) {
	for _, a := range p.shape.Actions {
		names = append(names, slices.Repeat([]string{a.Name}, a.Times)...)
	}
	p.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names
}

// stallUntil stalls a goroutine of some node in its work for an action, and ends the process a little later. Meanwhile, the other goroutines
// can answer the client, or store what is half done. A crash alone stops them all at once, and so never shows that.
func (p *planner) stallUntil(end plan.Step, action time.Duration) []plan.Step {
	stall := plan.Step{At: action, Kind: plan.Stall, Node: 1 + p.IntN(p.shape.Nodes)}
	if p.IntN(3) == 0 {
		stall.After, stall.AtDisk = int(p.spread(1, 2)), true // a write, or its sync
		stall.For = p.span(1000, 100)                         // enough for an answer
	} else {
		stall.After, stall.AtLock = 1+p.IntN(pick(p, 8, 32, 32, 128)), true
		stall.For = p.span(100, 20) // enough for a periodic flush
	}
	end.At, end.Node = stall.At+stall.For, stall.Node
	return []plan.Step{stall, end.AtOnce()}
}
