package merge

import (
	"cmp"
	"iter"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Changes contains, for each value of a fake's data, the values that have followed it directly.
type Changes struct {
	next  map[*fake.Data][]*fake.Data
	joint jointData
}

// NewChanges returns an empty set of changes.
func NewChanges() *Changes {
	return &Changes{map[*fake.Data][]*fake.Data{}, jointData{known: map[string]*fake.Data{}}}
}

// Add records a change of the data of all fakes.
func (c *Changes) Add(before, after []*fake.Data) {
	for i, from := range before {
		c.add(from, after[i])
	}
	if len(c.joint.all) < maxJointValues {
		c.add(c.joint.of(before), c.joint.of(after))
	}
}

func (c *Changes) add(from, to *fake.Data) {
	if to != from && !slices.Contains(c.next[from], to) {
		c.next[from] = append(c.next[from], to)
	}
}

// Walk yields some data, and all that is known to follow it, breadth first. Most callers stop after a few values.
func (c *Changes) Walk(from ...*fake.Data) iter.Seq[*fake.Data] {
	return func(yield func(*fake.Data) bool) {
		all := slices.Clone(from)
		seen := map[*fake.Data]bool{}
		for _, d := range from {
			seen[d] = true
		}
		for i := 0; i < len(all) && yield(all[i]); i++ {
			for _, next := range c.next[all[i]] {
				if !seen[next] {
					seen[next] = true
					all = append(all, next)
				}
			}
		}
	}
}

// jointData treats the data of all fakes together as that of one more fake, as long as it has few values. A service
// then gets no answers that contradict each other across fakes, at which correct code can rightly panic.
type jointData struct {
	known map[string]*fake.Data
	all   []*fake.Data // the Value of each is a []*fake.Data
}

func (j *jointData) areFew() bool { return len(j.all) > 0 && len(j.all) < maxJointValues }

const maxJointValues = 300

func jointKey(data []*fake.Data) string {
	key := make([]byte, 0, 32)
	for _, d := range data {
		key = value.AppendNumbers(key, d.ID)
	}
	return string(key)
}

func (j *jointData) of(data []*fake.Data) *fake.Data {
	key := jointKey(data)
	if j.known[key] == nil {
		j.known[key] = &fake.Data{ID: -1 - len(j.all), Value: data}
		j.all = append(j.all, j.known[key])
	}
	return j.known[key]
}

// lift returns the changes of the joint data that some changes of one fake can be. If the joint value after one is unknown, no
// execution has continued there, and the joint value before it stands in.
func (j *jointData) lift(index int, changes []history.Change) (lifted []history.Change) {
	for _, joint := range j.all {
		data := joint.Value.([]*fake.Data)
		for _, c := range changes {
			if data[index] == c.Before {
				after := slices.Clone(data)
				after[index] = c.After
				lifted = append(lifted, history.Change{Before: joint, After: cmp.Or(j.known[jointKey(after)], joint)})
			}
		}
	}
	return lifted
}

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
// possible at all. If joint is set, the sets contain joint data.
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
			sources = f.changes.joint.lift(in.Call.Fake, sources)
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
