package search

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// The limits of plans, in edges.
const (
	maxPlan      = 2_000_000 // beyond it, merging does not pay
	smallPlan    = 10_000    // up to it, all paths are run
	smallSample  = 40_000    // up to it, the times of each shape are varied
	maxPlanDepth = 20_000    // the automaton has a cycle
	maxShape     = 2_000     // the same in a sample, whose memory grows with the square of this
)

// planned is an edge of a plan. A plan is a tree of paths, in depth-first order.
type planned struct {
	edge  *history.Node
	depth int
}

// planner selects the paths of an automaton that must be run.
type planner struct {
	*classes
	limit       int
	poll        func() error
	filter      filter
	plan        []planned
	feasibility *feasibility
	world       *possible   // for all fakes together
	possible    []*possible // for each fake, after the current path
}

// visit is where a path is.
type visit struct {
	class   *history.Node
	level   int
	retries int // each has needed a fault
	shape   int // see shape.go
	outline int
}

// plan returns the paths that verify must run, or nil if they are too many, or if poll returns an error.
func (c *classes) plan(f *feasibility, poll func() error) []planned {
	try := func(limit int, t thoroughness) []planned {
		p := planner{classes: c, limit: limit, poll: poll, filter: newFilter(c.rules, t), feasibility: f}
		p.possible = make([]*possible, max(len(c.rules.Table.Host.Fakes), 1))
		fits := p.add(c.rules.Table.Roots, allEdges, visit{}, 0)
		if !fits {
			return nil
		}
		c.sampled = Sampled{
			Functions: t != allPaths && slices.ContainsFunc(p.plan, func(p planned) bool { return p.edge.Input.Kind == process.Effect }),
			Turns:     p.filter.folds,
			Delays:    t == byOutlines,
		}
		return p.plan
	}
	if !c.probes {
		return try(maxPlan, allPaths)
	}
	all := try(smallPlan, allPaths)
	if all != nil || len(c.rules.Jobs) == 1 && c.rules.Clock == rules.NoClock {
		return all // a single job has hardly more states than real histories, and these are fewer than the paths
	}
	var sample []planned
	if c.rules.Clock == rules.NoClock {
		sample = try(maxPlan/2, byShapes)
		if !c.sampled.Functions { // then it has left nothing out
			return sample
		}
	} else {
		sample = try(smallSample, byShapes)
		if sample == nil {
			sample = try(maxPlan, byOutlines)
		}
	}
	if sample == nil {
		return nil
	}
	all = try(2*len(sample), allPaths)
	if all != nil {
		return all
	}
	return sample
}

// add plans the paths that continue with one of some edges. It reports whether they are within the limits.
func (p *planner) add(edges []*history.Node, which extent, from visit, depth int) (fits bool) {
	var results []result
	for _, e := range edges {
		next := from
		if e.Input.Retry {
			next.retries++
		}
		next.class, next.level = p.follow(e, max(from.level, next.retries))
		if next.class == nil {
			continue
		}
		if which == fewEdges && e.Input.Data != nil {
			if slices.Contains(results, resultOf(e, next.level)) {
				continue
			}
			results = append(results, resultOf(e, next.level))
		}
		fake, after, world, feasible := p.narrow(e)
		if !feasible {
			continue
		}
		p.limit--
		if p.mustEnd(depth) {
			return false
		}
		p.plan = append(p.plan, planned{e, depth})
		inputs, varied := len(p.filter.inputs), len(p.filter.varied)
		before := p.possible[fake]
		worldBefore := p.world
		p.possible[fake], p.world = after, world
		length := len(p.plan)
		further, matters := allEdges, true
		if p.enabled {
			further, matters = p.filter.enter(e, &next)
		}
		fits = further == noEdges || p.add(next.class.Children, further, next, depth+1)
		if !matters && len(p.plan) == length {
			p.plan = p.plan[:length-1]
		}
		p.filter.inputs, p.filter.varied = p.filter.inputs[:inputs], p.filter.varied[:varied]
		p.possible[fake], p.world = before, worldBefore
		if !fits {
			return false
		}
	}
	return true
}

// mustEnd reports whether a plan that has reached a depth is beyond a limit.
func (p *planner) mustEnd(depth int) bool {
	const pollEvery = 64
	if p.limit%pollEvery == 0 {
		if err := p.poll(); err != nil {
			return true
		}
	}
	return p.enabled && (p.limit < 0 || depth == maxPlanDepth || p.filter.samples() && len(p.filter.inputs) > maxShape)
}

// narrow returns what is possible for a fake, and for all, after an edge. It uses only what is a part of the shape, so
// that a sample does not lose a shape because the one path that stands for it is infeasible.
func (p *planner) narrow(e *history.Node) (fake int, after, world *possible, feasible bool) {
	if e.Input.Call == nil || !p.enabled || p.filter.samples() && (p.rules.Clock != rules.NoClock || e.Input.Kind == process.Effect) {
		return 0, p.possible[0], p.world, true
	}
	fake = e.Input.Call.Fake
	after, feasible = p.feasibility.after(p.possible[fake], e, false)
	if feasible && p.feasibility.worlds.areFew() {
		world, feasible = p.feasibility.after(p.world, e, true)
	}
	return fake, after, world, feasible
}
