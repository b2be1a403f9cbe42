package sweep

import (
	"cmp"
	"slices"
)

// A step is silent if it has no effect and keeps the class: it counts a vote, for example. Only a step with an effect can take a message
// from its agent. So a silent step can wait until just before the agent's next loud step, or be left out if none follows. Together they are
// one step that needs the messages of both, and no state of the search has to remember which votes have been counted.

// fusion contains the steps of one agent, by the state before them.
type fusion struct {
	*table
	classOf      []uint32
	silent, loud [][]step

	visits []int // by state, the last call of leads that has visited it
	visit  int
}

// fuse replaces the steps of an agent by such longer ones, from its start states on.
func (t *table) fuse(agent int, isStart []bool) {
	states := len(isStart)
	f := &fusion{table: t, classOf: t.class[agent], silent: make([][]step, states), loud: make([][]step, states), visits: make([]int, states)}
	for _, s := range t.steps[agent] {
		if s.effect == (effect{}) && f.classOf[s.to] == f.classOf[s.from] {
			f.silent[s.from] = append(f.silent[s.from], s)
		} else {
			f.loud[s.from] = append(f.loud[s.from], s)
		}
	}
	var due []uint32
	for state, is := range isStart {
		if is {
			due = append(due, uint32(state))
		}
	}
	isDue := slices.Clone(isStart)
	t.steps[agent] = nil
	for ; len(due) > 0; due = due[1:] {
		for _, s := range f.withoutNeedless(f.stepsFrom(due[0])) {
			t.steps[agent] = append(t.steps[agent], s)
			if !isDue[s.to] {
				isDue[s.to] = true
				due = append(due, s.to)
			}
		}
	}
}

// stepsFrom returns a step for each silent path from a state, and each loud step after it. It skips a path if an earlier one to the
// same state needs no more.
func (f *fusion) stepsFrom(from uint32) (fused []step) {
	paths := []step{{to: from}}
	guardsTo := map[uint32][]list{from: {0}}
	for ; len(paths) > 0; paths = paths[1:] {
		p := paths[0]
		for _, s := range f.silent[p.to] {
			s.needs = f.and(p.needs, s.needs)
			if !slices.ContainsFunc(guardsTo[s.to], func(earlier list) bool { return f.implies(s.needs, earlier) }) {
				guardsTo[s.to] = append(guardsTo[s.to], s.needs)
				paths = append(paths, s)
			}
		}
		for _, s := range f.loud[p.to] {
			s.from, s.needs = from, f.and(p.needs, s.needs)
			fused = append(fused, s)
		}
		f.spend(ofLookup * (1 + len(f.silent[p.to]) + len(f.loud[p.to])))
	}
	return fused
}

// withoutNeedless leaves out a step if another needs no more and does the same, apart from silent steps that can follow it.
func (f *fusion) withoutNeedless(steps []step) (kept []step) {
	slices.SortStableFunc(steps, func(x, y step) int { return cmp.Compare(len(f.items[x.needs]), len(f.items[y.needs])) })
	alike := map[step][]step{}
	for _, s := range steps {
		replaces := func(other step) bool {
			if !f.implies(s.needs, other.needs) {
				return false
			}
			if s.clears { // the silent steps could need a message that is lost by then
				return other.to == s.to
			}
			f.visit++
			return f.leads(other.to, s.to, s.needs)
		}
		key := step{to: f.classOf[s.to], effect: s.effect}
		if !slices.ContainsFunc(alike[key], replaces) {
			alike[key] = append(alike[key], s)
			kept = append(kept, s)
		}
	}
	return kept
}

// leads reports whether silent steps lead from one state to another wherever a guard holds.
func (f *fusion) leads(from, to uint32, guard list) bool {
	f.visits[from] = f.visit
	f.spend(1)
	return from == to || slices.ContainsFunc(f.silent[from], func(s step) bool {
		return f.visits[s.to] != f.visit && f.implies(guard, s.needs) && f.leads(s.to, to, guard)
	})
}
