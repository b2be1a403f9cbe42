package global

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/model"
)

// Environment applies the rules of local.Environment to the unpacked states of a system.
type Environment struct{ System }

// EnvironmentOf returns the environment of a system. If the system has none, it has no cuts and no moves.
func EnvironmentOf(s System) Environment { return Environment{s} }

// slots returns the part of a state that belongs to the environment.
func (s Environment) slots(f State) []uint32 {
	return s.withSlots(f.Extra)[len(s.Budgets):s.ObserverAt()]
}

// withSlots adds the zeros that can be missing at the end of extra components, up to the last slot.
func (s Environment) withSlots(extra []uint32) []uint32 {
	if missing := s.ObserverAt() - len(extra); missing > 0 {
		return slices.Concat(extra, make([]uint32, missing))
	}
	return extra
}

// ActiveCuts returns the cuts of a state that have not healed.
func (s Environment) ActiveCuts(f State) []model.Cut {
	if s.Env == nil {
		return nil
	}
	return s.Env.ActiveCuts(s.slots(f))
}

// wires returns the parts of a state that connections read.
func (s Environment) wires(f State) local.Wires {
	return local.Wires{Slots: s.slots(f), States: f.Agents, Contents: f.Extra[min(len(f.Extra), s.QueuesAt()):]}
}

// IsSevered reports whether the link of a message is cut in a state.
func (s Environment) IsSevered(f State, m uint32) bool {
	return s.Env != nil && s.Env.Severs(s.slots(f), s.Messages[m].From, s.Messages[m].To)
}

// LoseSevered removes the messages on cut links, unless the network retransmits them, or they are on
// a connection.
func (s Environment) LoseSevered(f *State) {
	if !s.Env.Loses {
		return
	}
	for i, q := range s.Queues {
		if at := s.QueuesAt() + i; at < len(f.Extra) && !s.Connections.HasQueue(i) && s.Env.Severs(s.slots(*f), q.From, q.To) {
			f.Extra[at] = 0
		}
	}
	f.Net = f.Net.Without(func(m uint32) bool { return s.IsSevered(*f, m) })
}

// TimersHeldBack returns the expiries that would change something in a state in which timers and the
// clock wait for a message. A countdown is among them even if it is not due yet. In any other state,
// it returns nil.
func (s Environment) TimersHeldBack(f State) (held []Move) {
	possible, err := s.MovesInto(nil, f)
	if err != nil || !s.timersWait(f, possible) {
		return nil
	}
	for a, state := range f.Agents {
		unmet := s.exhausted(f)
		own, _ := s.OwnMoves(a, state, unmet) // a handler that fails has no expiry
		for _, tr := range own {
			isTimer := tr.Kind == model.Act && tr.Needs&s.Env.Timer != 0
			if isTimer && tr.Needs&unmet == 0 && !tr.IsIdle(state) {
				held = append(held, Move{Agent: a, Message: -1, Transition: tr})
			}
		}
	}
	return held
}

// timersWait reports whether timers expire last, and one of the moves of a state is a delivery that
// leads to another state, or a message waits behind a break.
func (s Environment) timersWait(f State, moves []Move) bool {
	if !s.Model.TimersLast {
		return false
	}
	return s.HoldsTimers(f) || slices.ContainsFunc(moves, func(m Move) bool {
		return m.Arrives() && (m.Next != f.Agents[m.Agent] || !s.After(f, m).Equal(f))
	})
}

// appendOwn completes the moves of a state, given those with a message.
func (s Environment) appendOwn(list []Move, f State) ([]Move, error) {
	list, err := s.possible(f, list)
	if err != nil {
		return nil, err
	}
	busy := s.timersWait(f, list)
	for a, state := range f.Agents {
		unmet := s.Env.Unmet(s.exhausted(f), s.slots(f), a, busy)
		own, err := s.OwnMoves(a, state, unmet)
		if err != nil {
			return nil, err
		}
		for _, tr := range own {
			if tr.Needs&unmet == 0 {
				list = append(list, Move{Agent: a, Message: -1, Transition: tr})
			}
		}
	}
	return s.possible(f, append(list, s.GlobalMoves(f, busy)...))
}

// GlobalMoves returns the moves of the environment, without regard to budgets. busy reports whether a delivery
// leads to another state.
func (s Environment) GlobalMoves(f State, busy bool) []Move {
	if s.Env == nil {
		return nil
	}
	moves := s.Env.AppendMoves(nil, s.slots(f), busy)
	for i := range moves {
		moves[i].Next = f.Agents[moves[i].Agent]
	}
	return moves
}

// Postponed returns the timers and the tick that are possible in an expanded state as soon as no message can be
// delivered. It calls no user code.
func (s Environment) Postponed(f State) []Move { return s.PostponedInto(nil, f) }

// PostponedInto is like Postponed, but reuses the memory of buffer.
func (s Environment) PostponedInto(buffer []Move, f State) []Move {
	slots, exhausted := s.slots(f), s.exhausted(f)
	moves := slices.DeleteFunc(s.Env.AppendMoves(buffer[:0], slots, false), func(m Move) bool { return m.Fault })
	for i := range moves {
		moves[i].Next = f.Agents[moves[i].Agent]
	}
	for a, state := range f.Agents {
		unmet := s.Env.Unmet(exhausted, slots, a, false)
		for _, tr := range s.Agents[a].States[state].Own {
			if !tr.Fault && tr.Needs&s.Env.Timer != 0 && tr.Needs&unmet == 0 {
				moves = append(moves, Move{Agent: a, Message: -1, Transition: tr})
			}
		}
	}
	return moves
}

// apply changes the slots of a state as a move does, and removes the messages that a partition or
// a break loses.
func (s Environment) apply(f *State, m Move) {
	f.Extra = s.withSlots(f.Extra)
	s.Env.Apply(s.slots(*f), m.Agent, m.Effect)
	if m.Kind == model.Partition {
		s.LoseSevered(f)
	}
	if s.Connections != nil && tcp.CanChange(m.Kind) {
		last := s.QueuesAt() + len(s.Connections.Ends) - 1
		f.SetComponent(last, f.Component(last))
		inboxes := local.Inboxes{Wires: s.wires(*f)}
		inboxes.Apply(s.Connections, m)
	}
}

// permits reports whether the state of its connection allows a move.
func (s Environment) permits(f State, m Move) bool {
	if s.Connections == nil || !tcp.CanForbid(m.Kind) {
		return true
	}
	wires := s.wires(f)
	return s.Connections.Permits(m.Kind, m.Message, &wires)
}

// losesSent reports whether a message is lost as soon as the move to a state sends it.
func (s Environment) losesSent(f State, m uint32) bool {
	isCutOff := s.Env.Loses && s.IsSevered(f, m)
	if isCutOff || s.Connections == nil {
		return isCutOff
	}
	wires := s.wires(f)
	return s.Connections.LosesSent(m, &wires)
}

// HoldsTimers is local.Connections.HoldsTimers for a state of any system.
func (s Environment) HoldsTimers(f State) bool {
	if s.Connections == nil {
		return false
	}
	wires := s.wires(f)
	return s.Connections.HoldsTimers(&wires)
}

// IsBarrier reports whether the environment makes a move depend on the moves of all agents, or these on it.
func (s Environment) IsBarrier(m Move) bool {
	waits := s.Model.TimersLast && m.Needs&s.Env.Timer != 0
	breaks := s.Connections != nil && m.CanBreak()
	return m.Kind.Global() || waits || breaks
}

// exhausted returns the budgets of which nothing is left.
func (s Environment) exhausted(f State) (mask local.Needs) {
	for budget := range s.Budgets {
		if f.Component(budget) == 0 {
			mask |= 1 << budget
		}
	}
	return mask
}
