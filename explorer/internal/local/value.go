package local

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// Value returns the decoded state of an agent, which all readers share.
func (t *Table) Value(agent int, state uint32) any {
	s := &t.Agents[agent].States[state]
	if s.value != nil {
		return s.value
	}
	value := t.Caller.Local(model.ID(agent+1), s.Bytes).State
	if !t.isFork {
		s.value = value
	}
	return value
}

// ObserverValue is Value for the observer. If the system has none, it panics; a property that calls it then fails.
func (t *Table) ObserverValue(state uint32) any {
	if o := t.Observer; t.isFork && o != nil && o.values[state] == nil {
		return t.Caller.Memory(o.States[state])
	}
	return t.Observer.Value(state)
}

// DecodeAll decodes all states of some agents, and perhaps of the observer, on several goroutines. A fork shares only the values that are decoded.
func (t *Table) DecodeAll(agents []bool, observer bool, goroutines int) {
	const share = 64
	for a, isWanted := range agents {
		if !isWanted {
			continue
		}
		from, to := t.Agents[a].decoded, len(t.Agents[a].States)
		t.Agents[a].decoded = to
		stateset.Divide((to-from+share-1)/share, goroutines, func(_, n int) {
			for s := from + n*share; s < min(to, from+(n+1)*share); s++ {
				t.Value(a, uint32(s))
			}
		})
	}
	for o := t.Observer; observer && o != nil && o.decoded < len(o.States); o.decoded++ {
		o.Value(uint32(o.decoded))
	}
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
