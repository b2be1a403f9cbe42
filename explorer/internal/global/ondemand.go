package global

import (
	"iter"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
)

// This file has the steps of a search with local.Connections.OnDemand. In any other search, a step is a move.

// Step is a move, with the state in which it is made: that of the search, or one to which leaves of its agent lead.
type Step struct {
	Move
	From State
}

// Steps returns those of a state. It includes steps with leaves that they do not need, which package packed leaves out.
func (s System) Steps(buffer []Step, f State) ([]Step, error) {
	steps := buffer[:0]
	add := func(from State, isWanted func(Move) bool) error {
		moves, err := s.Moves(from)
		for _, m := range moves {
			isPostponed := s.Connections.IsOnDemand() && s.Connections.IsSilentLeave(m.Kind, m.Message)
			if isWanted(m) && !isPostponed {
				steps = append(steps, Step{m, from})
			}
		}
		return err
	}
	if err := add(f, func(Move) bool { return true }); err != nil {
		return nil, err
	}
	for ends, from := range s.AfterLeaves(f) {
		if err := add(from, func(m Move) bool { return m.Agent == ends[0].Agent }); err != nil {
			return nil, err
		}
	}
	return steps, nil
}

// MovesOfSteps is MovesInto for a caller that does not need the states after the moves.
func (s System) MovesOfSteps(buffer []Move, f State) ([]Move, error) {
	moves, err := s.MovesInto(buffer, f)
	for ends, from := range s.AfterLeaves(f) {
		if err != nil {
			break
		}
		var more []Move
		more, err = s.Moves(from)
		moves = append(moves, slices.DeleteFunc(more, func(m Move) bool { return m.Agent != ends[0].Agent })...)
	}
	return moves, err
}

// AfterStep returns the state that the search stores for a step.
func (s System) AfterStep(step Step) State {
	next := s.After(step.From, step.Move)
	s.ForgetEmpty(&next)
	return next
}

// ForgetEmpty removes the empty connections that the search forgets.
func (s System) ForgetEmpty(f *State) {
	if !s.Connections.IsOnDemand() {
		return
	}
	for q := range s.Connections.Ends {
		push := func(content, message uint32) (uint32, bool) { return s.Push(q, content, message), true }
		if content := f.Component(s.QueuesAt() + q); content != 0 {
			f.Extra[s.QueuesAt()+q], _ = s.Connections.WithoutEmpty(q, content, push)
		}
	}
}

// AfterLeaves yields each state to which one or more leaves of one agent lead, with the end of each leave. Fewer leaves come first.
func (s System) AfterLeaves(f State) iter.Seq2[[]*local.End, State] {
	type left struct {
		ends  []*local.End
		last  int // the index of the last end; one order of the leaves is enough
		state State
	}
	return func(yield func([]*local.End, State) bool) {
		if !s.Connections.IsOnDemand() || s.Halted(f) {
			return
		}
		for queue := []left{{state: f}}; len(queue) > 0; queue = queue[1:] {
			from := queue[0]
			for i := from.last; i < len(s.Connections.Ends); i++ {
				e := &s.Connections.Ends[i]
				content := from.state.Component(s.QueuesAt() + e.Queue())
				isOfOther := from.ends != nil && from.ends[0].Agent != e.Agent
				if !e.IsSilent || isOfOther || s.Queues[e.Queue()].Contents[content].Marks == 0 {
					continue
				}
				next := left{append(slices.Clip(from.ends), e), i, from.state.Clone()}
				next.state.Extra[s.QueuesAt()+e.Queue()] = s.Connections.AfterLeave(e, content)
				if !yield(next.ends, next.state) {
					return
				}
				queue = append(queue, next)
			}
		}
	}
}

// WithLeaves returns a move, after the fewest leaves with which it is possible in a state, and leads to one that fits.
// If fits is nil, the move needs no result. ok is false if there are no such leaves.
func (s System) WithLeaves(f State, m Move, fits func(next State) bool) (moves []Move, ok bool) {
	isRight := func(from State) bool {
		isPossible := m.Message < 0 || slices.Contains(s.Deliverable(nil, from), uint32(m.Message)) && EnvironmentOf(s).permits(from, m)
		return isPossible && (fits == nil || fits(s.AfterStep(Step{m, from})))
	}
	if isRight(f) {
		return []Move{m}, true
	}
	for ends, from := range s.AfterLeaves(f) {
		if ends[0].Agent != m.Agent || !isRight(from) {
			continue
		}
		for _, e := range ends {
			leave, _ := s.Receive(m.Agent, f.Agents[m.Agent], e.LeaveOf()) // it calls no handler
			moves = append(moves, Move{Agent: m.Agent, Message: int(e.LeaveOf()), Transition: leave[0]})
		}
		return append(moves, m), true
	}
	return nil, false
}

// Before returns a path with the leaves that a further move needs, but without that move.
func (s System) Before(p Path, m Move) Path {
	if !s.Connections.IsOnDemand() {
		return p
	}
	if moves, ok := s.WithLeaves(s.End(p), m, nil); ok {
		p.Moves = slices.Concat(p.Moves, moves[:len(moves)-1])
	}
	return p
}
