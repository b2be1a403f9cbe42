package global

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// A walk makes one move of each state, and most of its time would go into calling the handlers for the others. The methods
// in this file compute only some of the moves that AllMoves returns. They append them to a list, and do not consider halted
// agents or assumptions.

// AppendMovesWith appends the moves with a message that is Deliverable.
func (s System) AppendMovesWith(list []Move, f State, message uint32) ([]Move, error) {
	a := int(s.Receivers[message])
	received, err := s.Receive(a, f.Agents[a], message)
	if err != nil {
		return nil, err
	}
	first := len(list)
	for _, tr := range received {
		list = append(list, Move{Agent: a, Message: int(message), Transition: tr})
	}
	return s.possibleFrom(first, f, list)
}

// AppendOwnMoves appends the moves of an agent that need no message. busy reports whether a delivery leads to another state.
// It matters only if timers expire last.
func (s System) AppendOwnMoves(list []Move, f State, agent int, busy bool) ([]Move, error) {
	env := EnvironmentOf(s)
	unmet := env.exhausted(f)
	if s.Env != nil {
		unmet = s.Env.Unmet(unmet, env.slots(f), agent, busy)
	}
	own, err := s.OwnMoves(agent, f.Agents[agent], unmet)
	if err != nil {
		return nil, err
	}
	first := len(list)
	for _, tr := range own {
		if tr.Needs&unmet == 0 {
			list = append(list, Move{Agent: agent, Message: -1, Transition: tr})
		}
	}
	return s.possibleFrom(first, f, list)
}

// AppendGlobalMoves appends the moves of the environment. busy is as for AppendOwnMoves.
func (s System) AppendGlobalMoves(list []Move, f State, busy bool) ([]Move, error) {
	return s.possibleFrom(len(list), f, append(list, EnvironmentOf(s).GlobalMoves(f, busy)...))
}

// possibleFrom applies possible to the end of a list.
func (s System) possibleFrom(first int, f State, list []Move) ([]Move, error) {
	possible, err := s.possible(f, list[first:])
	return list[:first+len(possible)], err
}

// Leaves reports whether a move of f leads to another state. It can overwrite scratch.
func (s System) Leaves(f State, m Move, scratch *State) bool {
	switch {
	case m.Next != f.Agents[m.Agent] || m.Spends != 0:
		return true
	case m.Fate.Takes() && len(m.Sent) == 0:
		return true
	case m.Fate == engine.Stays && s.Model.Network == model.Set && s.Env == nil && !s.Observer.Sees(m.Agent):
		// This is most moves on a set: an old request is answered again.
		return slices.ContainsFunc(m.Sent, func(sent uint32) bool { return f.Net.Count(sent) == 0 })
	}
	scratch.Set(f)
	s.Make(scratch, m)
	return !scratch.Equal(f)
}
