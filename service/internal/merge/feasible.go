package merge

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Most paths of an automaton contradict themselves: a process reads that a step is done, and later that it
// is not, although no data with the first answer is ever followed by data with the second. No execution of
// the round has such a path, so it need not be verified.

// possible is a set of values that a fake's data can have from now on. nil stands for all values.
type possible struct {
	values map[*fake.Data]bool
}

func (p *possible) has(d *fake.Data) bool { return p == nil || p.values[d] }

// feasibility follows what a process can know of the data.
type feasibility struct {
	table   *history.Table
	changes *Changes
	sets    map[string]*possible // by the IDs of the values from which they are reachable
	steps   map[feasibleStep]*possible
}

type feasibleStep struct {
	before *possible
	edge   *history.Node
	joint  bool
}

func newFeasibility(t *history.Table, c *Changes) *feasibility {
	return &feasibility{t, c, map[string]*possible{}, map[feasibleStep]*possible{}}
}

// after returns what is possible for the fake of an edge's call after the edge, and whether the edge is
// possible at all. If joint is set, the sets contain worlds.
func (f *feasibility) after(before *possible, e *history.Node, joint bool) (after *possible, feasible bool) {
	in := e.Input
	if in.Answer == nil && in.Data == nil || e.Failure != nil {
		return before, true
	}
	after = f.steps[feasibleStep{before, e, joint}]
	if after == nil {
		sources := []history.Change{{Before: in.Data, After: e.Effect.Data}}
		if in.Answer != nil {
			sources = f.table.Sources(in.Answer)
		}
		if joint {
			sources = f.changes.worlds.lift(in.Call.Fake, sources)
		}
		after = f.from(before, sources)
		f.steps[feasibleStep{before, e, joint}] = after
	}
	feasible = len(after.values) > 0
	if slices.ContainsFunc(e.Parent.Calls, func(o process.Open) bool { return o.Call != in.Call && (joint || o.Fake == in.Call.Fake) }) {
		return before, feasible // the other call can have had its effect earlier
	}
	return after, feasible
}

// from returns all values that can follow one of some changes.
func (f *feasibility) from(before *possible, sources []history.Change) *possible {
	var key []byte
	var starts []*fake.Data
	for _, c := range sources {
		if before.has(c.Before) {
			key = value.AppendNumbers(key, c.After.ID)
			starts = append(starts, c.After)
		}
	}
	if f.sets[string(key)] == nil {
		set := &possible{map[*fake.Data]bool{}}
		for d := range f.changes.Walk(starts...) {
			set.values[d] = true
		}
		f.sets[string(key)] = set
	}
	return f.sets[string(key)]
}
