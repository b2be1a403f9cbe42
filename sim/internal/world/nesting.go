package world

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// This file finds the nested read locks that a writer follows, and stalls a goroutine at one.

// Nesting is a kernel.Nesting whose mutex has later had a writer.
type Nesting struct {
	Lines    string        // such as "a.go:3 and again at a.go:7"
	Stall    plan.Step     // added to the plan, it stalls this lock; zero if no stall can last until the writer comes
	WriterAt time.Duration // in the plan

	at time.Duration // in the plan
}

// nestingCount tells the nested read locks of a node apart.
type nestingCount struct {
	at    time.Duration // of the last
	from  time.Duration // a time after the earlier ones
	count int           // those since then
}

// maxNested bounds the memory for mutexes that never get a writer.
const maxNested = 10_000

// Nests implements kernel.Host.
func (h host) Nests(p *kernel.Process, nested kernel.Nesting) {
	n := h.nodes[p.Machine]
	if n.isSpared(plan.Stall) {
		return
	}
	now := h.planTime()
	found := Nesting{Lines: nested.First + " and again at " + nested.Second, at: now}
	if h.phase == inPlan && n.ID > 0 && now <= h.test.Duration {
		found.Stall = n.nestings.next(now)
		found.Stall.Node = n.ID
		found.Stall.For = h.test.Duration / 2
	}
	if len(h.nested) >= maxNested {
		clear(h.nested)
	}
	// Only the last one at these lines is kept, because it needs the shortest stall.
	others := slices.DeleteFunc(h.nested[nested.Mutex], func(other Nesting) bool { return other.Lines == found.Lines })
	h.nested[nested.Mutex] = append(others, found)

	h.stallIfDue(n, nested, found.Lines)
}

// stallIfDue counts down the first stall that waits for a nested read lock of a node.
func (e *execution) stallIfDue(n *Node, nested kernel.Nesting, lines string) {
	i := slices.IndexFunc(e.armed, func(f armedFault) bool { return f.AtNested && f.Node == n.ID })
	if i < 0 {
		return
	}
	e.armed[i].After--
	s := e.armed[i].Step
	if s.After > 0 {
		return
	}
	e.armed = slices.Delete(e.armed, i, i+1)
	e.Stalled = lines
	e.fault(n, s, e.stack())
	e.kernel.AwaitWriter(nested, s.For)
	e.tellEnd(n.ID, spanOf(s))
}

// next counts a nested read lock, and returns a stall that waits for it. The stall begins to wait well before the lock,
// which comes a little earlier when shrinking removes other steps.
func (c *nestingCount) next(now time.Duration) plan.Step {
	if c.count > 0 && now > c.at {
		c.from = (c.at + now + 1) / 2
		c.count = 0
	}
	c.at = now
	c.count++
	return plan.Step{At: c.from, Kind: plan.Stall, After: c.count, AtNested: true}
}

// WriteLocks implements kernel.Host. The result keeps one Nesting for each pair of lines.
func (h host) WriteLocks(m kernel.MutexID) {
	for _, found := range h.nested[m] {
		found.WriterAt = h.planTime()
		if found.WriterAt-found.at >= found.Stall.For {
			found.Stall = plan.Step{}
		}
		i := slices.IndexFunc(h.Nestings, func(other Nesting) bool { return other.Lines == found.Lines })
		switch {
		case i < 0:
			h.Nestings = append(h.Nestings, found)
		case h.priority(found) > h.priority(h.Nestings[i]):
			h.Nestings[i] = found
		}
	}
	delete(h.nested, m)
}

// priority is random, because another mutex can keep writers out at some of the times. It uses no stream, so it changes no execution.
func (e *execution) priority(n Nesting) uint64 {
	if n.Stall == (plan.Step{}) {
		return 0
	}
	return kernel.Mix(e.plan.Seed+uint64(n.at), uint64(n.Stall.After))
}
