package fair

import "slices"

// Stopping is a graph whose fair runs are those of another in which some moves are made only finitely often.
//
// It has two copies of each state. A run begins in the first copy, which has all moves. An additional weak class is always enabled there, and
// served only by the move to the second copy, so every fair run gets there. In the second copy, the moves that must stop lead to a last
// state, in which the goal of every property is met. Their classes stay enabled, so a run that has to make one is no violation.
type Stopping struct {
	Graph
	stops func(from uint32, move int) bool
	class []int32
}

// NewStopping returns the graph in which the moves for which stops returns true are made only finitely often. It receives the index of
// a move among those of its state. The result has more than twice the states.
func NewStopping(g Graph, stops func(from uint32, move int) bool) Stopping {
	return Stopping{g, stops, []int32{int32(len(g.Classes()))}}
}

func (s Stopping) last() uint32 { return 2 * uint32(s.Graph.States()) }

// States implements Graph. The copies of state i are 2i and 2i+1.
func (s Stopping) States() int { return int(s.last()) + 1 }

// Starts implements Graph.
func (s Stopping) Starts() (starts []uint32) {
	for _, i := range s.Graph.Starts() {
		starts = append(starts, 2*i)
	}
	return starts
}

// Classes implements Graph.
func (s Stopping) Classes() []bool { return slices.Concat(s.Graph.Classes(), []bool{false}) }

// Expanded implements Graph.
func (s Stopping) Expanded(i uint32) bool { return i == s.last() || s.Graph.Expanded(i/2) }

// Moves implements Graph.
func (s Stopping) Moves(i uint32, moves []Move) []Move {
	if i == s.last() {
		return moves
	}
	first := len(moves)
	moves = s.Graph.Moves(i/2, moves)
	isSecond := i%2 == 1
	for n := range moves[first:] {
		m := &moves[first+n]
		m.To = 2*m.To + i%2
		if isSecond && m.Postponed == nil && s.stops(i/2, n) {
			m.To = s.last()
		}
	}
	if !isSecond {
		moves = append(moves, Move{To: i + 1, Classes: s.class})
	}
	return moves
}

// Lift returns a condition on the states of s for one on those of the original graph. inLast is its result in the last state.
func (s Stopping) Lift(condition func(i uint32) bool, inLast bool) func(i uint32) bool {
	return func(i uint32) bool {
		if i == s.last() {
			return inLast
		}
		return condition(i / 2)
	}
}

// Lower converts a lasso of s to one of the original graph.
func (s Stopping) Lower(l Lasso) Lasso {
	lowered := Lasso{Start: l.Start / 2}
	at := l.Start
	for n, step := range l.Prefix {
		if step.To%2 == at%2 {
			lowered.Prefix = append(lowered.Prefix, Step{step.Move, step.To / 2})
		}
		if n < l.Due {
			lowered.Due = len(lowered.Prefix)
		}
		at = step.To
	}
	for _, step := range l.Loop {
		lowered.Loop = append(lowered.Loop, Step{step.Move, step.To / 2})
	}
	return lowered
}
