package engine

// Misuse is the value of a panic that is no violation, but a mistake in the model; see package call.
type Misuse string

// Misuse returns the cause and the cure.
func (m Misuse) Misuse() string { return string(m) }
