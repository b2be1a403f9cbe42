package local

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// IsIdle reports whether no known delivery has an effect on an agent or on the observer. For a system
// without deliveries, it considers the actions of agents instead.
func (t *Table) IsIdle() bool {
	isDelivery := func(_ uint32, tr *Transition) bool { return tr.Kind == model.Deliver }
	return !t.HasEffectiveDelivery() && (t.anyReceived(isDelivery) || !t.hasEffectiveAction())
}

// HasEffectiveDelivery reports whether a known delivery has an effect on an agent or on the observer.
func (t *Table) HasEffectiveDelivery() bool {
	return t.Observer.NoticesDelivery() || t.anyReceived(t.HasEffect)
}

// HasHaltingDelivery reports whether a known delivery halts its receiver.
func (t *Table) HasHaltingDelivery() (found bool) {
	for a := range t.Agents {
		states := t.Agents[a].States
		halts := func(tr Transition) bool { return tr.IsHandled() && !tr.Fails && states[tr.Next].Halted }
		for i := 0; i < len(states) && !found; i++ {
			states[i].Received(func(_ uint32, moves []Transition) { found = found || slices.ContainsFunc(moves, halts) })
		}
	}
	return found
}

func (t *Table) hasEffectiveAction() bool {
	for a := range t.Agents {
		for i := range t.Agents[a].States {
			if slices.ContainsFunc(t.Agents[a].States[i].Own, func(tr Transition) bool { return t.HasEffect(uint32(i), &tr) }) {
				return true
			}
		}
	}
	return false
}

// anyReceived reports whether f returns true for a known move with a message.
func (t *Table) anyReceived(f func(state uint32, tr *Transition) bool) (found bool) {
	for a := range t.Agents {
		for i := 0; i < len(t.Agents[a].States) && !found; i++ {
			t.Agents[a].States[i].Received(func(_ uint32, moves []Transition) {
				found = found || slices.ContainsFunc(moves, func(tr Transition) bool { return f(uint32(i), &tr) })
			})
		}
	}
	return found
}

// HasEffect reports whether a delivery or an action changes the state, sends a message, or starts a countdown again. A
// transition with a budget of 0 never happens.
func (t *Table) HasEffect(state uint32, tr *Transition) bool {
	if tr.Fault || tr.Kind == model.Recover {
		return false
	}
	for i, b := range t.Budgets {
		if tr.Spends>>i&1 != 0 && t.Model.Budgets[b] == 0 {
			return false
		}
	}
	return tr.Next != state || len(tr.Sent) > 0 || tr.Timing.Started != 0
}
