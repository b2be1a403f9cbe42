// Package stateset stores system states: vectors of small numbers, packed into machine words, in a
// hash table that preserves the order of discovery. It does not know what the numbers mean.
//
// Each worker of a search adds successors to its own Outbox. Then Set.Insert moves all of them to
// the set, in parallel, in an order that does not depend on the number of workers.
package stateset

import (
	"encoding/binary"
	"slices"
)

// State is an unpacked system state.
type State struct {
	Agents []uint32 // the number of each agent's local state
	Net    Network  // the messages in flight, ascending; empty if they are in queues

	// Extra contains the other components of a state; see package global. Missing components at the
	// end are 0.
	Extra []uint32

	// UnpackNet is nil, except in a state that only a property reads. Net is then missing until it is called, because
	// that takes longer than most properties, and few need it.
	UnpackNet func() `json:"-"`
}

// Clone returns a deep copy of the state.
func (s State) Clone() State {
	return State{Agents: slices.Clone(s.Agents), Net: slices.Clone(s.Net), Extra: slices.Clone(s.Extra)}
}

// Size returns the number of values in the state.
func (s State) Size() int { return len(s.Agents) + len(s.Net) + len(s.Extra) }

// Set makes s a deep copy of t, and reuses the memory of s.
func (s *State) Set(t State) {
	s.Agents = append(s.Agents[:0], t.Agents...)
	s.Net = append(s.Net[:0], t.Net...)
	s.Extra = append(s.Extra[:0], t.Extra...)
}

// Equal reports whether two states are equal.
func (s State) Equal(t State) bool {
	return slices.Equal(s.Agents, t.Agents) && slices.Equal(s.Net, t.Net) && slices.Equal(trim(s.Extra), trim(t.Extra))
}

// Component returns an extra component.
func (s State) Component(i int) uint32 {
	if i < len(s.Extra) {
		return s.Extra[i]
	}
	return 0
}

// SetComponent sets an extra component.
func (s *State) SetComponent(i int, v uint32) {
	for len(s.Extra) <= i {
		s.Extra = append(s.Extra, 0)
	}
	s.Extra[i] = v
}

// Key returns a string that identifies the state.
func (s State) Key() string { return string(s.AppendKey(nil)) }

// AppendKey appends the Key, whose length does not depend on the number of copies of a message.
func (s State) AppendKey(b []byte) []byte {
	b = appendList(b, s.Agents)
	b = binary.AppendUvarint(b, uint64(len(s.Net)))
	for _, c := range s.Net {
		b = binary.AppendUvarint(b, uint64(c.Message()))
		b = binary.AppendUvarint(b, uint64(c.Count()))
	}
	return appendList(b, trim(s.Extra))
}

// Append appends the encoding of the state in a checkpoint, which repeats copies.
func (s State) Append(b []byte) []byte {
	var short [64]uint32 // saves an allocation
	b = appendList(b, s.Agents)
	b = appendList(b, s.Net.List(short[:0]))
	return appendList(b, trim(s.Extra))
}

func appendList(b []byte, list []uint32) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, v := range list {
		b = binary.AppendUvarint(b, uint64(v))
	}
	return b
}

// trim returns the components without zeros at the end.
func trim(extra []uint32) []uint32 {
	for len(extra) > 0 && extra[len(extra)-1] == 0 {
		extra = extra[:len(extra)-1]
	}
	return extra
}
