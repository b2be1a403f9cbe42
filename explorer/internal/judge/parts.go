package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// doubtMemo stores the doubts for whole combinations of local states. Many agents have many pairs, each of which costs a lookup in
// every state. But if each agent has few states, so that combinations recur, one lookup can replace them all.
type doubtMemo[K stateset.Words] struct {
	stateset.Memo[K]
	mask    K   // of the agents at the sites
	version int // of the parts; 0 if there is no memo
}

// hasDoubtMemo reports whether doubts are stored in j.doubts. Unless the judge is frozen, it creates or discards that memo.
func (j *Judge[K]) hasDoubtMemo() bool {
	parts := &j.checker.Parts
	switch {
	case !parts.HasFewCombinations():
		return false
	case j.doubts.version == parts.Version:
		return true
	case j.Frozen:
		return false
	}
	reads := global.Reads{Agents: make([]bool, len(j.rel.Codec.Agents))}
	for i := range parts.States {
		reads.Agents[parts.States[i].A], reads.Agents[parts.States[i].B] = true, true
	}
	j.doubts = doubtMemo[K]{stateset.NewMemo[K](), j.rel.MaskOf(&reads), parts.Version}
	return true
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
	if j.hasDoubtMemo() {
		var stored [64]uint8
		j.doubts.GetAll(keys, stored[:])
		for i := range keys {
			doubts[i] = property.Doubts(stored[i])
		}
		return
	}
	var locals [64]property.Locals
	for s := range sites {
		a, b := j.rel.Codec.Agents[sites[s].A], j.rel.Codec.Agents[sites[s].B]
		for i := range keys {
			locals[i] = property.LocalsOf(stateset.Get(&keys[i], a), stateset.Get(&keys[i], b))
		}
		sites[s].RecallAll(locals[:len(keys)], doubts)
	}
}

// doubtsIn returns the properties whose parts do not hold in a state.
func (j *Judge[K]) doubtsIn(k *K) property.Doubts {
	if !j.hasDoubtMemo() {
		return j.doubtsAtSites(k)
	}
	doubts := property.Doubts(j.doubts.Get(k))
	if doubts == 0 && !j.Frozen {
		doubts = j.doubtsAtSites(k)
		j.doubts.Put(k, &j.doubts.mask, uint8(doubts))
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
