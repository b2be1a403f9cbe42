package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// usesPairs reports whether j.pairs decides which states have no doubts. Unless the judge is frozen, it renews
// that table if there are new parts.
func (j *Judge[K]) usesPairs() bool {
	parts := &j.checker.Parts
	if j.pairs.version != parts.Version && !j.Frozen {
		j.pairs = newClearedPairs(parts, j.rel.Codec.Agents)
	}
	return j.pairs.version == parts.Version && len(j.pairs.agents) > 0 && !j.pairs.isFull
}

// Doubt sets, for at most 64 states, the properties whose parts do not hold, as far as this is stored.
func (j *Judge[K]) Doubt(keys []K, doubts []property.Doubts) {
	sites := j.checker.Parts.States
	for i := range keys {
		doubts[i] = property.NoDoubts
	}
	if len(sites) == 0 {
		return
	}
	if j.usesPairs() {
		for i := range keys {
			if !j.pairs.clears(stateset.KeyOf(&keys[i])) {
				doubts[i] = 0
			}
		}
		return
	}
	var locals [64]property.Locals
	for s := range sites {
		sites[s].RecallAll(j.localsAt(&sites[s], keys, locals[:0]), doubts)
	}
}

// localsAt appends the local states at a site in several states.
func (j *Judge[K]) localsAt(s *property.Site, keys []K, locals []property.Locals) []property.Locals {
	a, b := j.rel.Codec.Agents[s.A], j.rel.Codec.Agents[s.B]
	for i := range keys {
		locals = append(locals, property.LocalsOf(stateset.Get(&keys[i], a), stateset.Get(&keys[i], b)))
	}
	return locals
}

// doubtsIn returns the properties whose parts do not hold in a state.
func (j *Judge[K]) doubtsIn(k *K) property.Doubts {
	if !j.usesPairs() {
		return j.doubtsAtSites(k)
	}
	if j.pairs.clears(stateset.KeyOf(k)) {
		return property.NoDoubts
	}
	doubts := j.doubtsAtSites(k)
	switch {
	case doubts != property.NoDoubts:
	case j.Frozen:
		return 0 // so that the state comes again when the table can learn from it
	default:
		j.pairs.add(stateset.KeyOf(k))
	}
	return doubts
}

func (j *Judge[K]) doubtsAtSites(k *K) property.Doubts {
	doubts, fields := property.NoDoubts, j.rel.Codec.Agents
	for i := range j.checker.Parts.States {
		s := &j.checker.Parts.States[i]
		doubts = doubts.And(j.doubtsAt(s, stateset.Get(k, fields[s.A]), stateset.Get(k, fields[s.B])))
	}
	return doubts
}

// doubtsAbout is doubtsIn for a move, which changes at most one agent.
func (j *Judge[K]) doubtsAbout(k, next *K) property.Doubts {
	for a, field := range j.rel.Codec.Agents {
		if x, y := stateset.Get(k, field), stateset.Get(next, field); x != y {
			return j.doubtsAt(&j.checker.Parts.Changes[a], x, y)
		}
	}
	return property.NoDoubts
}

func (j *Judge[K]) doubtsAt(s *property.Site, x, y uint32) property.Doubts {
	if doubts := s.Recall(property.LocalsOf(x, y)); doubts != 0 || j.Frozen {
		return doubts
	}
	return j.checker.Parts.Examine(s, x, y)
}
