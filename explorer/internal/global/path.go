package global

import "slices"

// Path is a start state with a sequence of moves.
type Path struct {
	Start State
	Moves []Move
}

// End returns the last state of a path.
func (s System) End(p Path) State {
	at := p.Start
	for _, m := range p.Moves {
		at = s.After(at, m)
	}
	return at
}

// MoveWhere returns the last move of an expanded state, in the order of CompareMoves, for which f
// returns true. There must be one.
func (s System) MoveWhere(from State, f func(m Move) bool) Move {
	moves, _ := s.Moves(from) // was called before, without an error
	return slices.MaxFunc(slices.DeleteFunc(moves, func(m Move) bool { return !f(m) }), s.CompareMoves)
}
