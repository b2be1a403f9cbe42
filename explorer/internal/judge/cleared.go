package judge

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// clearedPairs knows for which pairs of local states all parts hold, if the agents have few states. Many agents have
// many pairs, each of which would cost a lookup in every state. With this table, each agent costs one.
//
// Each local state has a bit, and the set of the local states with which it has been in a system state without doubts.
// A part reads at most two agents. So if all local states of a system state are in the sets of all, it has no doubts.
type clearedPairs struct {
	agents  []clearedAgent // those at the sites
	bits    int            // the number of bits in use
	version int            // of the parts
	isFull  bool           // there are more local states than bits, so the table is not used
}

type clearedAgent struct {
	field  stateset.Field
	states []clearedState
}

// clearedState is zero for a local state that the table does not know.
type clearedState struct{ bit, with localSet }

// localSet is a set of local states. It is a struct, because the compiler keeps no arrays in registers.
type localSet struct{ low, high uint64 }

// setBits is the size of a localSet. Its first bit stands for no local state, and every system state has it. So a state is
// not cleared even if the table knows none of its local states.
const setBits = 128

func newClearedPairs(parts *property.Parts, fields []stateset.Field) clearedPairs {
	isRead := make([]bool, len(fields))
	for i := range parts.States {
		isRead[parts.States[i].A] = true
		isRead[parts.States[i].B] = true
	}
	c := clearedPairs{bits: 1, version: parts.Version}
	for a, field := range fields {
		if isRead[a] {
			c.agents = append(c.agents, clearedAgent{field: field})
		}
	}
	return c
}

// clears reports whether a state is known to have no doubts.
func (c *clearedPairs) clears(k stateset.Key) bool {
	present, common := localSet{low: 1}, localSet{^uint64(0), ^uint64(0)}
	for i := range c.agents {
		a := &c.agents[i]
		n := k.Get(a.field)
		if uint(n) >= uint(len(a.states)) {
			return false
		}
		s := &a.states[n]
		present = localSet{present.low | s.bit.low, present.high | s.bit.high}
		common = localSet{common.low & s.with.low, common.high & s.with.high}
	}
	return present.low&^common.low|present.high&^common.high == 0
}

// add records that a state has no doubts.
func (c *clearedPairs) add(k stateset.Key) {
	present := localSet{low: 1}
	for i := range c.agents {
		bit, ok := c.bitOf(&c.agents[i], int(k.Get(c.agents[i].field)))
		if !ok {
			c.isFull = true
			return
		}
		present = localSet{present.low | bit.low, present.high | bit.high}
	}
	for _, a := range c.agents {
		s := &a.states[k.Get(a.field)]
		s.with = localSet{s.with.low | present.low, s.with.high | present.high}
	}
}

// bitOf returns the bit of a local state, and assigns one if necessary. ok is false if there are too many local states.
func (c *clearedPairs) bitOf(a *clearedAgent, state int) (bit localSet, ok bool) {
	if state >= setBits {
		return localSet{}, false
	}
	for len(a.states) <= state {
		a.states = append(a.states, clearedState{})
	}
	s := &a.states[state]
	switch {
	case s.bit != localSet{}:
		return s.bit, true
	case c.bits == setBits:
		return localSet{}, false
	case c.bits < 64:
		s.bit.low = 1 << c.bits
	default:
		s.bit.high = 1 << (c.bits - 64)
	}
	c.bits++
	return s.bit, true
}
