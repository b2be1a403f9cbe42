package local

import "github.com/caulk-go/caulk/internal/call"

// These functions assign numbers to values that no handler has returned. The Log does not record them.

// InternState returns the number of an encoded state of an agent.
func InternState(t *Table, agent int, bytes string) (uint32, error) {
	return t.state(agent, &call.Outcome{Next: bytes}, hashOf(bytes))
}

// InternMessage returns the number of a message.
func InternMessage(t *Table, e call.Envelope) (uint32, error) {
	if m, known := t.messages[e]; known {
		return m, nil
	}
	return t.learn(e)
}

// Intern returns the number of an encoded state.
func (o *Observer) Intern(bytes string) uint32 { return o.numberOf(bytes) }
