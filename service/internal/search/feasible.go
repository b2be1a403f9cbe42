package search

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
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
	changes changes
	sets    map[string]*possible // by the IDs of the values from which they are reachable
	steps   map[feasibleStep]*possible
}

type feasibleStep struct {
	before *possible
	edge   *history.Node
}

// after returns what is possible for the fake of an edge's call after the edge, and whether the edge is
// possible at all.
func (f *feasibility) after(before *possible, e *history.Node) (after *possible, feasible bool) {
	in := e.Input
	if in.Answer == nil && in.Data == nil || e.Failure != nil {
		return before, true
	}
	after = f.steps[feasibleStep{before, e}]
	if after == nil {
		sources := []history.Change{{Before: in.Data, After: e.Effect.Data}}
		if in.Answer != nil {
			sources = f.table.Sources(in.Answer)
		}
		after = f.from(before, sources)
		f.steps[feasibleStep{before, e}] = after
	}
	feasible = len(after.values) > 0
	if slices.ContainsFunc(e.Parent.Calls, func(o process.Open) bool { return o.Call != in.Call && o.Fake == in.Call.Fake }) {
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
			key = appendNumbers(key, c.After.ID)
			starts = append(starts, c.After)
		}
	}
	if f.sets[string(key)] == nil {
		set := &possible{map[*fake.Data]bool{}}
		for _, d := range f.changes.reachable(starts...) {
			set.values[d] = true
		}
		f.sets[string(key)] = set
	}
	return f.sets[string(key)]
}
