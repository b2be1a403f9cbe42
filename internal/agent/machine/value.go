package machine

import (
	"errors"
	"math/rand/v2"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/patch"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node keeps its state as a value, because to encode and decode it would take most of its time. A handler gets the
// same value as in a search, and model.Agent forbids it to modify what that refers to.

// Advance is Execute for a step that no trace has yet, in a state that is a value. The handler chooses at random.
// It returns the next state in place of Outcome.After.
func (m *Machine) Advance(s *tracelog.Step, before any) (after any, o Outcome, err error) {
	after, o, err = m.execute(s, before, func(_, n int) []int { return rand.Perm(n) })
	if err != nil {
		return nil, o, err
	}
	after, err = m.States[s.Agent-1].Normalize(after)
	return after, o, err
}

// Accepts reports whether an agent accepts the message of a step in a state. It does not call Receive. If the agent's code
// fails, it returns true, and Advance reports the error.
func (m *Machine) Accepts(s *tracelog.Step, state any) bool {
	accepts, err := call.Guard(call.Site{Agent: s.Agent, What: s.Move}, Limit, func() (bool, error) {
		body, err := m.Body.Decode(s.Message.Body)
		if err != nil {
			return false, err
		}
		return m.Sys.Node(s.Agent).Accepts(state, model.Message[any]{From: s.Message.From, To: s.Agent, Body: body}), nil
	})
	return accepts || err != nil
}

// Possible reports whether an own action is possible in a state, by calling its handler. If that
// fails, it returns true, and Advance reports the error.
func (m *Machine) Possible(s *tracelog.Step, state any) bool {
	_, err := call.Guard(call.Site{Agent: s.Agent, What: s.Move}, Limit, func() (result, error) { return m.callChoosing(s, state, choice.InOrder) })
	return !errors.Is(err, ErrDisabled)
}

// AppendState appends the encoding of a state that the machine has returned.
func (m *Machine) AppendState(dst []byte, id model.ID, state any) []byte {
	dst, err := m.States[id-1].Append(dst, state)
	if err != nil {
		panic(err) // the machine returns only plain states
	}
	return dst
}

// Persistent follows the persistent part of an agent's state. It is not safe for concurrent use.
type Persistent struct {
	m       *Machine
	id      model.ID
	tracker *canonical.Tracker
	value   any // as Persist has returned it, so that it shares its memory with the state
}

// Follow begins with an encoded persistent state.
func (m *Machine) Follow(id model.ID, kept []byte) (*Persistent, error) {
	v, err := m.State(id, kept)
	if err != nil {
		return nil, err
	}
	p := &Persistent{m, id, m.States[id-1].Tracker(), v}
	p.tracker.Update(v)
	return p, nil
}

// Update takes the persistent part of a state. It returns the change of its encoding, or nil if there is none.
func (p *Persistent) Update(state any) (*patch.Patch, error) {
	v, err := call.Guard(call.Site{Agent: p.id, What: "Persist"}, Limit, func() (any, error) { return p.m.Sys.Node(p.id).Persist(state), nil })
	if err != nil {
		return nil, err
	}
	normal, err := p.m.States[p.id-1].Normalize(v)
	if err != nil {
		return nil, err
	}
	p.value = v
	return p.tracker.Update(normal), nil
}

// Encode returns the encoding of the persistent state.
func (p *Persistent) Encode() []byte {
	return p.m.AppendState(make([]byte, 0, p.tracker.Size()), p.id, p.value)
}

// SizeOf returns the length of the encoding of the whole state that Update has got last.
func (p *Persistent) SizeOf(state any) int {
	return p.tracker.Size() + p.tracker.SizeDifference(state, p.value)
}
