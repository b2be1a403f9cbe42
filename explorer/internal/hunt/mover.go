package hunt

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// mover computes the moves of a state without a halted agent. The result of a method is valid until the next call.
type mover struct {
	s     *search.Search
	judge *judge

	// Buffers.
	moves    []global.Move
	messages []uint32
	next     global.State
}

// allMoves returns the moves that lead to another state, and whether there is no move at all.
func (x *mover) allMoves(f *global.State) (moves []global.Move, isTerminal bool, err error) {
	x.moves, err = x.s.Sys.AllMoves(x.moves, *f)
	if err != nil {
		return nil, false, err
	}
	x.s.Charge(search.Source, len(x.moves)+1)
	x.moves = slices.DeleteFunc(x.moves, func(m global.Move) bool { return !x.isAssumed(f, m) })
	isTerminal = len(x.moves) == 0
	return slices.DeleteFunc(x.moves, func(m global.Move) bool { return !x.leaves(f, m) }), isTerminal, nil
}

// isEnd reports whether only faults are among the result of allMoves.
func isEnd(moves []global.Move) bool {
	return !slices.ContainsFunc(moves, func(m global.Move) bool { return !m.Fault })
}

// source is a set of moves that are computed together: those with a message, the own moves of an agent, or the moves of the
// environment.
type source struct {
	message int // or -1
	agent   int // for own moves; otherwise -1
}

var environment = source{-1, -1}

func sourceOf(m global.Move) source {
	switch {
	case m.Message >= 0:
		return source{m.Message, -1}
	case m.Kind.Global():
		return environment
	}
	return source{-1, m.Agent}
}

// appendSources appends the sources of the moves of a state: first the messages.
func (x *mover) appendSources(list []source, f *global.State) []source {
	x.messages = x.s.Sys.Deliverable(x.messages, *f)
	for _, m := range x.messages {
		list = append(list, source{int(m), -1})
	}
	for a := range f.Agents {
		list = append(list, source{-1, a})
	}
	if x.s.Sys.Env != nil {
		list = append(list, environment)
	}
	return list
}

// movesOf returns those moves of a source that keep selects, and that lead to another state. It calls only their handlers.
func (x *mover) movesOf(f *global.State, from source, keep func(global.Move) bool) ([]global.Move, error) {
	x.s.Charge(search.Source, 1)
	isBusy := false
	var err error
	if from.message < 0 && x.s.Sys.Model.TimersLast {
		isBusy, err = x.isBusy(f)
	}
	switch {
	case err != nil:
	case from.message >= 0:
		x.moves, err = x.s.Sys.AppendMovesWith(x.moves[:0], *f, uint32(from.message))
	case from == environment:
		x.moves, err = x.s.Sys.AppendGlobalMoves(x.moves[:0], *f, isBusy)
	default:
		x.moves, err = x.s.Sys.AppendOwnMoves(x.moves[:0], *f, from.agent, isBusy)
	}
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(x.moves, func(m global.Move) bool { return !keep(m) || !x.leaves(f, m) || !x.isAssumed(f, m) }), nil
}

// isBusy reports whether the arrival of a message leads to another state, so that timers which expire last must wait.
func (x *mover) isBusy(f *global.State) (bool, error) {
	x.messages = x.s.Sys.Deliverable(x.messages, *f)
	for _, message := range x.messages {
		moves, err := x.movesOf(f, source{int(message), -1}, func(m global.Move) bool { return m.Arrives() })
		if err != nil || len(moves) > 0 {
			return true, err
		}
	}
	return global.EnvironmentOf(x.s.Sys).HoldsTimers(*f), nil
}

// isAtEnd reports whether only faults lead to other states.
func (x *mover) isAtEnd(f *global.State) (bool, error) {
	for _, from := range x.appendSources(nil, f) {
		moves, err := x.movesOf(f, from, isNoFault)
		if err != nil || len(moves) > 0 {
			return false, err
		}
	}
	return true, nil
}

func isNoFault(m global.Move) bool { return !m.Fault }

func (x *mover) leaves(f *global.State, m global.Move) bool { return x.s.Sys.Leaves(*f, m, &x.next) }

// isAssumed reports whether the assumptions of the system permit a move.
func (x *mover) isAssumed(f *global.State, m global.Move) bool {
	if !m.IsAssumed() || !x.s.Checker.HasAssumptions() {
		return true
	}
	x.s.Charge(search.Number, f.Size())
	x.next.Set(*f)
	x.s.Sys.Make(&x.next, m)
	return x.judge.isAssumed(m.Kind, &x.next)
}
