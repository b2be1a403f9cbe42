package local

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Value returns the decoded state of an agent, which all readers share.
func (t *Table) Value(agent int, state uint32) any {
	s := &t.Agents[agent].States[state]
	if s.value == nil {
		s.value = t.Caller.Local(model.ID(agent+1), s.Bytes).State
	}
	return s.value
}

// Modified finds a shared value that a reader has changed. If it belongs to the observer, agent is
// the number of agents.
func (t *Table) Modified() (agent int, state uint32, found bool) {
	for a := range t.Agents {
		for n, s := range t.Agents[a].States {
			if s.value != nil && !t.Caller.Same(model.ID(a+1), s.Bytes, s.value) {
				return a, uint32(n), true
			}
		}
	}
	if o := t.Observer; o != nil {
		for n, v := range o.values {
			if v != nil && !t.Caller.SameMemory(o.States[n], v) {
				return len(t.Agents), uint32(n), true
			}
		}
	}
	return 0, 0, false
}

// CompareStates compares two states of an agent by their encodings, so the result does not depend
// on the order of discovery.
func (t *Table) CompareStates(agent int, x, y uint32) int {
	return cmp.Compare(t.Agents[agent].States[x].Bytes, t.Agents[agent].States[y].Bytes)
}

// CompareMessages compares messages by sender, receiver and encoding.
func (t *Table) CompareMessages(x, y uint32) int {
	m, n := &t.Messages[x], &t.Messages[y]
	return cmp.Or(cmp.Compare(m.From, n.From), cmp.Compare(m.To, n.To), cmp.Compare(m.Body, n.Body))
}

// SortMessages sorts messages with CompareMessages.
func (t *Table) SortMessages(list []uint32) { slices.SortFunc(list, t.CompareMessages) }
