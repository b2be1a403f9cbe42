// Package fair checks properties of infinite runs on a finite graph: does something good happen on
// every fair run, either eventually or after each state that requires it? If not, the result
// contains a run on which it never happens, as a prefix and a loop.
//
// # Runs
//
// A run starts in a start state, and makes moves or stays where it is, for ever. A move serves any
// number of fairness classes. A class is enabled in a state if one of its moves serves the class,
// wherever it leads. A run is fair if it serves infinitely often every weak class that is always
// enabled from some point on, and every strong class that is enabled infinitely often.
//
// As in TLA+, a run can always stay: this is a loop of one state in which no class is served. So a
// run can stay for ever in a state in which no class is enabled: it has no moves, or its moves have
// no class. Faults never have to happen, and neither do own actions that are not declared fair: a
// counter with such an action does not eventually reach one.
//
// # Why components suffice
//
// Let U be the states that do not satisfy the property. A run that violates the property visits
// only states of U from some point on. Let S be the states that it visits infinitely often, F(S)
// the weak classes enabled in every state of S, G(S) the strong classes enabled in any state of S,
// and T(S) the classes served by a move from S to S. All moves made infinitely often are within S.
// So the run can be fair only if F(S) ⊆ T(S) and G(S) ⊆ T(S).
//
// S is strongly connected within U, or a single state. So it is contained in a strongly connected
// component C of the graph restricted to U. A class that is enabled in all states of C is enabled
// in all states of S, and a move from S to S is a move from C to C:
//
//	F(C) ⊆ F(S) ⊆ T(S) ⊆ T(C)
//
// So if F(C) ⊈ T(C), no fair run stays in C. If only a strong class in G(C) is not in T(C), it is
// not in T(S) either, so it is not enabled in any state of S. Without the states in which it is
// enabled, C splits into smaller components. S is contained in one of them, and the same argument
// applies to it. Conversely, if F(C) ∪ G(C) ⊆ T(C), the run that repeats all states and moves of C
// for ever is fair. If C is a single state without moves to itself, F(C) and G(C) are empty, and the run
// that stays there is fair. Hence the property is violated if and only if a run can reach such a component while the
// property is due.
//
// Without strong classes, the same inclusions show that a component violates the property if it has
// a state in which no class is enabled; no other state needs to be checked. With strong classes,
// each division of a component removes at least one state, and one strong class is not enabled in
// the rest. So no state is checked more often than there are strong classes, and hardly any more
// than twice.
//
// # Postponed classes
//
// A state can postpone a weak class: it is not enabled there, but only waits for its turn, like a timer that
// lets messages go first. A run must then also serve each weak class that is always enabled or postponed from
// some point on, and enabled infinitely often. Let H(S) be these classes. If one in H(C) is not in T(C), it is
// enabled or postponed in every state of S, and not in T(S). So it is not enabled in any state of S, and C
// is divided as for a strong class.
//
// # States that are not expanded
//
// The moves of such states are unknown. No loop contains them, and the property does not hold if a
// run can reach one while the property is due. Violations found elsewhere are still valid.
package fair

import (
	"context"
	"slices"
)

// MaxStates is the maximum number of states of a graph.
const MaxStates = 1<<31 - 3

// Move is an edge of the graph.
type Move struct {
	To      uint32  // the state itself only if the move is a choice, or changes something that the graph leaves out
	Classes []int32 // the classes that the move serves; empty for moves that never have to happen, such as faults

	// Postponed contains classes that the state postpones. An element with this field is no move: To is the state
	// itself, and Classes is empty.
	Postponed []int32
}

// Graph is the graph to check. Its methods must be deterministic. They are called from one
// goroutine.
//
// Every state must be reachable from a start state, possibly through states that are not expanded.
// A state is expanded if all its moves and their targets are known.
type Graph interface {
	States() int      // the number of states, at most MaxStates; they are numbered from 0
	Starts() []uint32 // in a fixed order
	Classes() []bool  // reports for each class whether it is strong
	Expanded(i uint32) bool

	// Moves appends the moves of an expanded state to a slice, in a fixed order. A halted state has
	// none.
	Moves(i uint32, moves []Move) []Move
}

// Verdict is the result for a property.
type Verdict int

// The verdicts.
const (
	Holds     Verdict = iota // on every fair run
	Violated                 // with a Lasso
	Undecided                // there is no known violation, but a state that was not expanded could lead to one
)

func (v Verdict) String() string { return [...]string{"holds", "violated", "undecided"}[v] }

// Result is a verdict, with a run if it is Violated.
type Result struct {
	Verdict Verdict
	Lasso   Lasso
}

// Lasso is a fair run that violates the property.
//
// The prefix is a shortest path to a violating component. If there are several, it is the first
// that a breadth-first search finds in the order of the starts and moves, so it does not depend on
// the numbers of the states.
//
// The loop starts and ends in the last state of the prefix. It is fair: each class is served in it,
// or is not enabled in some of its states; a strong class is then not enabled in any. If it is
// empty, the run stays. The loop is short, but not always the shortest.
type Lasso struct {
	Start  uint32
	Prefix []Step
	Loop   []Step

	// Due is the number of steps of the prefix after which the property becomes due; 0 for
	// Eventually.
	Due int
}

// Step is a move of a run.
type Step struct {
	Move int    // the index in the moves of the previous state
	To   uint32 // the next state
}

// Eventually checks whether every fair run visits a state for which met returns true. The start
// counts. met is called once for each state.
//
// The moves of a state are computed once, a second time if its component has several states, more
// often if strong classes divide the component, and again on the path to a violation. If memory is
// short, they are computed once more for each successor. The check needs about 5 bytes for each
// state, or 30 if nearly all states are on one path. To find the path to a violation, it needs 20,
// and LeadsTo 40.
//
// The error is that of the context.
func Eventually(ctx context.Context, g Graph, met func(i uint32) bool) (Result, error) {
	return newCheck(ctx, g, nil, met).run()
}

// LeadsTo checks whether every fair run that visits a state for which from returns true, visits one
// for which met returns true at the same time or later. from is called at most twice for each
// state, and met once. For the rest, see Eventually.
//
// If a state is not expanded, the property does not hold, because later states could be from
// states.
func LeadsTo(ctx context.Context, g Graph, from, met func(i uint32) bool) (Result, error) {
	return newCheck(ctx, g, from, met).run()
}

// EventuallyAlways checks whether holds returns true for all states of every fair run from some
// point on.
func EventuallyAlways(ctx context.Context, g Graph, holds func(i uint32) bool) (Result, error) {
	p := persistence{g, holds, []int32{int32(len(g.Classes()))}}
	return Eventually(ctx, p, func(i uint32) bool { return i == p.end() })
}

// persistence is a graph with an additional weak class. It is enabled where the property holds, and
// served only by moves to an additional final state. So a run that never reaches the final state is
// fair if it was fair before, and the property is violated infinitely often.
type persistence struct {
	Graph
	holds func(i uint32) bool
	class []int32
}

func (p persistence) end() uint32     { return uint32(p.Graph.States()) }
func (p persistence) States() int     { return p.Graph.States() + 1 }
func (p persistence) Classes() []bool { return slices.Concat(p.Graph.Classes(), []bool{false}) }

func (p persistence) Moves(i uint32, moves []Move) []Move {
	moves = p.Graph.Moves(i, moves)
	if p.holds(i) {
		moves = append(moves, Move{To: p.end(), Classes: p.class})
	}
	return moves
}
