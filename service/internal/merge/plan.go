package merge

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// A process can learn two things without anyone seeing it: the time, and through the function of a call, all data
// of a fake. Paths that differ only in these can be far too many. Random walks then stand in for them, and the verdict
// says so. A difference that a walk finds keeps the histories apart, so the search is exact there.

// The limits of plans, in edges.
const (
	maxPlan      = 2_000_000 // beyond it, merging does not pay
	smallPlan    = 50_000    // up to it, all paths are run, even if walks could do
	walksPlan    = 30_000    // of all walks together
	maxPlanDepth = 20_000    // the automaton has a cycle
)

// planned is an edge of a plan. A plan is a forest of paths, in depth-first order.
type planned struct {
	edge  *history.Node
	depth int
}

// planner selects the paths of an automaton that must be run.
type planner struct {
	*Classes
	limit       int
	poll        func() error
	plan        []planned
	feasibility *feasibility
	inputs      map[noticed]int // numbers the sequences of inputs that a process can notice
	visited     map[visit]bool
}

// visit is where a path is.
type visit struct {
	class   *history.Node
	level   int
	retries int // each has needed a fault
	inputs  int
}

// noticed is a sequence of inputs with one more.
type noticed struct {
	before int
	input  process.Input
}

// knowledge is what the answers on a path tell about the data.
type knowledge struct {
	joint *possible   // for all fakes together
	fakes []*possible // for each
}

// plan returns the paths that verify must run, or nil if they are too many, or if poll returns an error.
func (c *Classes) plan(f *feasibility, poll func() error) []planned {
	p := planner{Classes: c, limit: maxPlan, poll: poll, feasibility: f, inputs: map[noticed]int{}, visited: map[visit]bool{}}
	canWalk := c.probes && c.enabled && (c.rules.Clock != bounds.NoClock || c.hasFunctions())
	isAlone := c.probes && len(c.rules.Jobs) == 1 && c.rules.Clock == bounds.NoClock
	if canWalk || isAlone {
		p.limit = smallPlan
	}
	start := knowledge{fakes: make([]*possible, len(c.rules.Table.Host.Fakes))}
	fits := p.add(c.rules.Table.Roots, visit{}, start, 0)
	switch {
	case fits:
		return p.plan
	case !canWalk || isAlone || p.limit >= 0: // a single job has hardly more states than real histories; or there is a cycle
		return nil
	}
	c.Walked = true
	return p.walks(start)
}

// hasFunctions reports whether the function of some call has seen data.
func (c *Classes) hasFunctions() bool {
	return slices.ContainsFunc(c.edges, func(e edge) bool { return e.to != nil && e.to.Input.Kind == process.Effect })
}

// step returns where an edge leads, unless no execution has used it from there.
func (p *planner) step(e *history.Node, from visit, k knowledge) (next visit, after knowledge, isPossible bool) {
	next = from
	if e.Input.Retry {
		next.retries++
	}
	next.class, next.level = p.follow(e, max(from.level, next.retries))
	if next.class == nil || e.Input.Call == nil || !p.enabled {
		return next, k, next.class != nil
	}
	fake := e.Input.Call.Fake
	after.fakes = slices.Clone(k.fakes)
	after.fakes[fake], isPossible = p.feasibility.after(k.fakes[fake], e, false)
	if isPossible && p.feasibility.changes.joint.areFew() {
		after.joint, isPossible = p.feasibility.after(k.joint, e, true)
	}
	return next, after, isPossible
}

// add plans all paths that continue with one of some edges. It reports whether they are within the limits.
func (p *planner) add(edges []*history.Node, from visit, k knowledge, depth int) (fits bool) {
	for _, e := range edges {
		next, after, isPossible := p.step(e, from, k)
		if !isPossible {
			continue
		}
		p.limit--
		if p.mustEnd(depth) {
			return false
		}
		p.plan = append(p.plan, planned{e, depth})
		if !p.isNew(e, &next) {
			continue
		}
		if !p.add(next.class.Children, next, after, depth+1) {
			return false
		}
	}
	return true
}

// isNew reports whether a path is the first with its inputs. A process cannot tell where the clock has stopped while it slept.
func (p *planner) isNew(e *history.Node, v *visit) bool {
	if p.rules.Clock == bounds.NoClock || !p.enabled {
		return true
	}
	if !e.Quiet {
		key := noticed{v.inputs, e.Input}
		key.input.Time = e.Now
		if p.inputs[key] == 0 {
			p.inputs[key] = len(p.inputs) + 1
		}
		v.inputs = p.inputs[key]
	}
	isKnown := p.visited[*v]
	p.visited[*v] = true
	return !isKnown
}

// mustEnd reports whether a plan that has reached a depth is beyond a limit.
func (p *planner) mustEnd(depth int) bool {
	const pollEvery = 64
	if p.limit%pollEvery == 0 {
		if err := p.poll(); err != nil {
			return true
		}
	}
	return p.enabled && (p.limit < 0 || depth == maxPlanDepth)
}

// walks returns random paths, always the same, or nil if one has no end.
func (p *planner) walks(start knowledge) (plan []planned) {
	rng := rand.New(rand.NewPCG(1, 1))
	taken := map[*history.Node]float64{}
	for len(plan) < walksPlan {
		if err := p.poll(); err != nil {
			return nil
		}
		edges, at, k := p.rules.Table.Roots, visit{}, start
		for depth := 0; ; depth++ {
			e := p.choose(edges, at, k, taken, rng)
			if e == nil {
				break
			}
			if depth == maxPlanDepth {
				return nil
			}
			taken[e]++
			plan = append(plan, planned{e, depth})
			at, k, _ = p.step(e, at, k)
			edges = at.class.Children
		}
	}
	return plan
}

// choose returns the next edge of a walk, or nil. It prefers edges that walks have rarely taken.
func (p *planner) choose(edges []*history.Node, at visit, k knowledge, taken map[*history.Node]float64, rng *rand.Rand) (chosen *history.Node) {
	const faultOdds = 30 // otherwise, all faults would come early
	total := 0.0
	for _, e := range edges {
		next, _, isPossible := p.step(e, at, k)
		if !isPossible {
			continue
		}
		weight := 1 / (1 + taken[e])
		if next.level > at.level {
			weight /= faultOdds
		}
		total += weight
		if rng.Float64()*total < weight {
			chosen = e
		}
	}
	return chosen
}
