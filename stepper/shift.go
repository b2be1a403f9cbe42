package stepper

import (
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Shifted returns a state in which an amount is added to each model.Counter, except in the states of agents that have
// crashed for good. least is the least of these counters before that, or math.MaxInt if there are none.
func Shifted(s *Stepper, st State, by int) (shifted State, least int) {
	least = call.NoCounter
	shifted = MapCounters(s, st, func(counter int) int {
		least = min(least, counter)
		return counter + by
	})
	return shifted, least
}

// MapCounters is Shifted with a function that returns the new value of each counter. It must never reverse the order of two counters.
func MapCounters(s *Stepper, st State, f func(counter int) int) State {
	shifter := call.ShifterOf(s.call)
	st = st.withoutOriginals()
	st.locals = slices.Clone(st.locals)
	for i, local := range st.locals {
		if id := model.ID(i + 1); !s.Local(st, id).Crashed {
			st.locals[i] = shifter.Local(id, local, f)
		}
	}
	for i, m := range st.network {
		st.network[i].Body = shifter.Body(m.Body, f)
	}
	st.network = inOrder(s.sys.Network, st.network)
	if s.sys.Observer != nil {
		st.memory = shifter.Memory(st.memory, f)
	}
	return st
}
