package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// With a clock, an automaton can have far too many paths, which differ only in when their inputs come.
// Whether a process remembers these times is then probed, like whether it reads the clock at all
// (probe.go), and the verdict says so. The shape of a path is its inputs without times and without
// repeated turns of loops; with a fine clock, also without arguments and answers, which can contain times.
// The probes still run
//
//   - every shape that leads to a class, with every edge of that class, and
//   - for each input of each shape: every age that it can have, by rungs, and several of its answers.

// The limits of plans, in edges.
const (
	maxPlan      = 3_000_000 // beyond it, merging does not pay
	maxTimedPlan = 10_000    // beyond it, times are probed
	maxPlanDepth = 20_000    // the automaton has a cycle
)

// planned is an edge of a plan. A plan is a tree of paths, in depth-first order.
type planned struct {
	edge  *history.Node
	depth int
}

// planner selects the paths of an automaton that must be run.
type planner struct {
	*classes
	limit   int
	samples bool
	plan    []planned
	inputs  []*history.Node // the edges of the current path, without those in which only time passes

	feasibility *feasibility
	possible    []*possible // for each fake, after the current path

	shapes   map[shapeStep]int
	visited  map[visit]bool
	coverage map[int][]coverage // of each input of a shape
}

// shapeStep is a shape with one more input. Unless the planner samples, a shape is the whole history.
type shapeStep struct {
	shape  int
	input  process.Input
	method string
}

type visit struct {
	shape, level int
	retries      int // each has needed a fault
	class        *history.Node
}

// coverage is what has been planned for an input of a shape.
type coverage struct {
	ages    uint64
	answers []process.Input
}

// plan returns the paths that verify must run, or nil if they are too many.
func (c *classes) plan(changes changes) []planned {
	f := &feasibility{c.rules.Table, changes, map[string]*possible{}, map[feasibleStep]*possible{}}
	try := func(limit int, samples bool) []planned {
		p := planner{classes: c, limit: limit, samples: samples, shapes: map[shapeStep]int{}, visited: map[visit]bool{}, coverage: map[int][]coverage{}}
		p.feasibility = f
		p.possible = make([]*possible, len(c.rules.Table.Host.Fakes))
		fits := p.add(c.rules.Table.Roots, visit{}, 0)
		if !fits {
			return nil
		}
		return p.plan
	}
	if c.rules.Clock == rules.NoClock || !c.probes || !c.enabled {
		return try(maxPlan, false)
	}
	if plan := try(maxTimedPlan, false); plan != nil {
		return plan
	}
	return try(maxPlan/3, true)
}

// add plans the paths that continue with one of some edges. It reports whether they are within the limits.
func (p *planner) add(edges []*history.Node, from visit, depth int) (fits bool) {
	for _, e := range edges {
		next := from
		if e.Input.Retry {
			next.retries++
		}
		next.class, next.level = p.follow(e, max(from.level, next.retries))
		if next.class == nil {
			continue
		}
		fake, after, feasible := p.narrow(e)
		if !feasible {
			continue
		}
		if p.enabled && (len(p.plan) == p.limit || depth == maxPlanDepth) {
			return false
		}
		p.plan = append(p.plan, planned{e, depth})
		inputs, before := len(p.inputs), p.possible[fake]
		p.possible[fake] = after
		isNew := len(next.class.Children) > 0 && p.enter(e, &next)
		fits = !isNew || p.add(next.class.Children, next, depth+1)
		p.inputs = p.inputs[:inputs]
		p.possible[fake] = before
		if !fits {
			return false
		}
	}
	return true
}

// narrow returns what is possible for a fake after an edge. A sample must not lose a shape because the one
// path that stands for it is infeasible.
func (p *planner) narrow(e *history.Node) (fake int, after *possible, feasible bool) {
	if e.Input.Call == nil || p.samples || !p.enabled {
		return 0, p.possible[0], true
	}
	fake = e.Input.Call.Fake
	after, feasible = p.feasibility.after(p.possible[fake], e)
	return fake, after, feasible
}

// enter adds an edge to the shape of a visit, and reports whether the path must be continued.
func (p *planner) enter(e *history.Node, v *visit) bool {
	if p.rules.Clock == rules.NoClock || !p.enabled {
		return true
	}
	if !e.Quiet && !(p.samples && p.isAnotherTurn(e)) { // a process cannot tell where the clock has stopped while it slept
		step := p.stepOf(e)
		step.shape = v.shape
		if p.shapes[step] == 0 {
			p.shapes[step] = len(p.shapes) + 1
		}
		v.shape = p.shapes[step]
		p.inputs = append(p.inputs, e)
	}
	isNew := !p.visited[*v]
	p.visited[*v] = true
	covers := p.samples && p.cover(v.shape, e.Now)
	return isNew || covers
}

// isAnotherTurn reports whether an edge repeats an input that has come after a wake-up: in the
// background, or in the same attempt.
func (p *planner) isAnotherTurn(e *history.Node) bool {
	step := p.stepOf(e)
	ofJob := e.Input.Call != nil && e.Input.Call.Job != process.Background
	woke, repeats := false, false
	for _, earlier := range p.inputs {
		woke = woke || earlier.Input.Kind == process.Pass
		if earlier.Input.Kind == process.Begin {
			repeats = repeats && !ofJob
		} else if woke && p.stepOf(earlier) == step {
			repeats = true
		}
	}
	return repeats
}

func (p *planner) stepOf(e *history.Node) shapeStep {
	in := e.Input
	in.Time = e.Now
	if !p.samples {
		return shapeStep{input: in}
	}
	in.Time = 0
	if p.rules.Clock != rules.FineClock || in.Call == nil {
		return shapeStep{input: in}
	}
	return shapeStep{input: process.Input{Kind: in.Kind, Job: in.Call.Job, Life: in.Call.Fake}, method: in.Call.Method}
}

// cover records the ages and answers of the current path, and reports whether any is new for its shape.
func (p *planner) cover(shape int, now time.Duration) (isNew bool) {
	const answers = 4
	if p.coverage[shape] == nil {
		p.coverage[shape] = make([]coverage, len(p.inputs))
	}
	all := p.coverage[shape]
	for i, e := range p.inputs {
		c := &all[i]
		rung, _ := slices.BinarySearch(p.rules.Ladder, now-e.Now)
		age := uint64(1)
		if now > e.Now {
			age = 2 << min(rung, 62)
		}
		isNew = isNew || c.ages&age == 0
		c.ages |= age
		if e.Input.Call != nil && len(c.answers) < answers && !slices.Contains(c.answers, e.Input) {
			c.answers = append(c.answers, e.Input)
			isNew = true
		}
	}
	return isNew
}
