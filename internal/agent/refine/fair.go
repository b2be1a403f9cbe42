package refine

import "slices"

// As in TLA+, a step that changes nothing counts neither as possible nor as taken.

// IsPossible reports whether a step with a name leads from a state to another.
func (m *Machine) IsPossible(name string, from State) bool {
	return slices.ContainsFunc(m.stepsOf(from), func(s step) bool { return s.name == name && !s.to.Equal(from) })
}

// IsTaken reports whether a step with a name leads from one state to a different one.
func (m *Machine) IsTaken(name string, before, after State) bool {
	return !before.Equal(after) && slices.ContainsFunc(m.stepsOf(before), func(s step) bool { return s.name == name && s.to.Equal(after) })
}
