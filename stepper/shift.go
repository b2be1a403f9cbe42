package stepper

import (
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Shifted returns a state in which an amount is added to each model.Counter, except in the states of agents that have
// crashed for good. least is the least of these counters before that, or math.MaxInt if there are none.
func Shifted(s *Stepper, st State, by int) (shifted State, least int) {
	shifter, least := call.ShifterOf(s.call), call.NoCounter
	noted := func(encoding string, counter int) string {
		least = min(least, counter)
		return encoding
	}
	st.locals, st.network = slices.Clone(st.locals), slices.Clone(st.network)
	for i, local := range st.locals {
		if id := model.ID(i + 1); !s.Local(st, id).Crashed {
			st.locals[i] = noted(shifter.Local(id, local, by))
		}
	}
	for i, m := range st.network {
		st.network[i].Body = noted(shifter.Body(m.Body, by))
	}
	st.network = send(s.sys.Network, st.network, 0, nil) // sorts them again
	if s.sys.Observer != nil {
		st.memory = noted(shifter.Memory(st.memory, by))
	}
	return st, least
}
