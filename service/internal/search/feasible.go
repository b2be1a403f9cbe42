package search

import (
	"cmp"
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
	worlds  *worlds
	sets    map[string]*possible // by the IDs of the values from which they are reachable
	steps   map[feasibleStep]*possible
}

type feasibleStep struct {
	before *possible
	edge   *history.Node
	joint  bool
}

func newFeasibility(t *history.Table, c changes, w *worlds) *feasibility {
	return &feasibility{t, c, w, map[string]*possible{}, map[feasibleStep]*possible{}}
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
			sources = f.worlds.lift(in.Call.Fake, sources)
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

// worlds treats the data of all fakes together as that of one more fake, as long as it has few values. A service
// then gets no answers that contradict each other across fakes, at which correct code can rightly panic.
type worlds struct {
	known map[string]*fake.Data
	all   []*fake.Data // the Value of each is a []*fake.Data
}

func (w *worlds) areFew() bool { return len(w.all) > 0 && len(w.all) < maxWorlds }

const maxWorlds = 300

func worldKey(data []*fake.Data) string {
	key := make([]byte, 0, 32)
	for _, d := range data {
		key = appendNumbers(key, d.ID)
	}
	return string(key)
}

// add records a change of the data.
func (w *worlds) add(c changes, before, after []*fake.Data) {
	if len(w.all) < maxWorlds {
		c.add([]*fake.Data{w.of(before)}, []*fake.Data{w.of(after)})
	}
}

func (w *worlds) of(data []*fake.Data) *fake.Data {
	key := worldKey(data)
	if w.known[key] == nil {
		w.known[key] = &fake.Data{ID: -1 - len(w.all), Value: data}
		w.all = append(w.all, w.known[key])
	}
	return w.known[key]
}

// lift returns the changes of worlds that some changes of one fake can be. If the world after one is unknown, no
// execution has continued there, and the world before it stands in.
func (w *worlds) lift(index int, changes []history.Change) (lifted []history.Change) {
	for _, world := range w.all {
		data := world.Value.([]*fake.Data)
		for _, c := range changes {
			if data[index] == c.Before {
				after := slices.Clone(data)
				after[index] = c.After
				lifted = append(lifted, history.Change{Before: world, After: cmp.Or(w.known[worldKey(after)], world)})
			}
		}
	}
	return lifted
}
