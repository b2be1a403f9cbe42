package stepper

import (
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// AsPlainGo returns a Stepper whose handlers, observer and properties get values as the last handler has returned them. Those of s get
// copies, which have lost whether a slice or map was nil, the sign of a zero, the location of a time, the capacity of a slice, and that
// slices shared an array. A write to a nil map is still no panic, and each slice of a message has an array of its own.
//
// Equal messages on a bag or a set can differ in these things. Each then has its own moves, which Choice.Body tells apart.
//
// The two can take each other's states, but must not be used concurrently. States that differ only in what a copy loses are Equal.
func (s *Stepper) AsPlainGo() *Stepper {
	plain := *s
	plain.plain = call.PlainOf(s.call)
	return &plain
}

// IsPlainGo reports whether the Stepper is a result of AsPlainGo.
func (s *Stepper) IsPlainGo() bool { return s.plain != nil }

// originals contains the values of a State as user code has returned them; its messages have their own. A Stepper that makes copies
// leaves them all nil. Nil stands for a copy.
type originals struct {
	states []any // by agent
	memory any
}

// withState returns the originals after a step of an agent.
func (o originals) withState(s *Stepper, id model.ID, step call.Outcome) originals {
	if step.Originals == nil {
		return originals{}
	}
	states := make([]any, len(s.sys.Agents))
	copy(states, o.states)
	states[id-1] = step.Originals.State
	return originals{states, o.memory}
}

func (s *Stepper) originalState(st State, id model.ID) any {
	if st.originals.states == nil || st.originals.states[id-1] == nil {
		return s.Local(st, id).State
	}
	return st.originals.states[id-1]
}

func (s *Stepper) originalMemory(st State) any {
	if st.originals.memory == nil {
		return s.Memory(st)
	}
	return st.originals.memory
}

func (s *Stepper) originalBody(m posted) any {
	if m.original == nil {
		return s.call.Body(m.Body)
	}
	return m.original
}

// originalInFlight returns the body of the first such message in flight, or nil if m is nil.
func (s *Stepper) originalInFlight(st State, m *call.Envelope) any {
	if m == nil {
		return nil
	}
	if s.call.IsSignal(m.Body) {
		return s.call.Body(m.Body)
	}
	return s.originalBody(st.network[st.indexOf(*m)])
}

// withoutOriginals returns the state as a Stepper that makes copies has it.
func (st State) withoutOriginals() State {
	st.originals, st.network = originals{}, slices.Clone(st.network)
	for i := range st.network {
		st.network[i].original, st.network[i].merged = nil, nil
	}
	return st
}

// plainView is View with the originals.
func (s *Stepper) plainView(st State) View {
	v := s.viewOfCopies(st)
	v.Local = func(id model.ID) model.Local { return call.WithState(st.Local(id), s.originalState(st, id)) }
	v.Memory = func() any { return s.originalMemory(st) }
	v.Network = func() (messages []model.Message[any]) {
		for _, m := range slices.SortedStableFunc(slices.Values(st.network), compareSenders) {
			messages = append(messages, model.Message[any]{From: m.From, To: m.To, Body: s.originalBody(m)})
		}
		return messages
	}
	return v
}
