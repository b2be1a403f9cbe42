package refine

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/values/canonical"
)

// States are compared by their content, so an error that the system makes equals one that the specification makes. But two sentinel
// errors can have the same content, too. The functions in this file panic if a start or a move is allowed only for that reason.

const confusedSentinels = engine.Misuse("its specification and its mapping have different sentinel errors with the same text, " +
	"and model.Refines compares errors by their content: give them different texts, or use the same one")

// Mapped contains the result of the mapping for a state of the system, and its result for a copy of that state.
type Mapped [2]State

func (m Mapped) values() canonical.Twice { return canonical.Twice{m[0].value, m[1].value} }

// HasErrors reports whether a state contains an error. If not, it needs neither ConfirmStart nor ConfirmStep.
func (m *Machine) HasErrors(s State) bool { return m.codec.HasErrors(s.value) }

// ConfirmStart is for a state that CheckStart has accepted.
func (m *Machine) ConfirmStart(state Mapped) {
	if !slices.ContainsFunc(m.starts, func(start State) bool { return m.isSame(Mapped{start, start}, state) }) {
		panic(confusedSentinels)
	}
}

// ConfirmStep is for states that CheckStep has accepted.
func (m *Machine) ConfirmStep(before, after Mapped) {
	if m.isSame(before, after) {
		return
	}
	// The order of the steps can differ between two calls. Of all pairs, one is the same step twice, and shows all its sentinels.
	repeated := m.successorsLike(before[1], after[0])
	for _, next := range m.successorsLike(before[0], after[0]) {
		if !slices.ContainsFunc(repeated, func(again State) bool { return !m.isSame(Mapped{next, again}, after) }) {
			return
		}
	}
	panic(confusedSentinels)
}

func (m *Machine) isSame(a, b Mapped) bool {
	return a[0].Equal(b[0]) && !m.codec.DifferInSentinels(a.values(), b.values())
}

// successorsLike returns the successors of a state that have the content of another, with their errors.
func (m *Machine) successorsLike(from, like State) (successors []State) {
	state, _ := m.argument(from)
	m.next(state, func(_ string, next any) {
		if to := m.Encode(next); to.Equal(like) {
			to.value, _ = m.argument(to) // user code can reuse the value for its next step
			successors = append(successors, to)
		}
	})
	return successors
}
