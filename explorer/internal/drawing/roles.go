package drawing

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

// Roles returns the state machines of the roles, from a pass with at most some work. The search must have Options.Made.
func (s Source) Roles(work int64) (figure.Figure, search.Ending) {
	ending := s.Pass(work, s.addFoundMoves)
	if ending != search.Completed {
		s.addCertainMoves()
	}
	return figure.OfRoles(walk.SettingOf(s.Sys.Model), s.knownAgents()), ending
}

// addFoundMoves adds the moves of the expanded states to Made. The breadth-first search does not record them, to stay fast.
func (s Source) addFoundMoves() {
	if s.Found == nil {
		return
	}
	var moves []global.Move
	s.Found.Expanded(func(f *global.State, _ int, isInconsistent bool) {
		if isInconsistent || s.IsBeyond(f) {
			return
		}
		moves, _ = s.Sys.MovesOfSteps(moves, *f) // after an error, the search has made no move either
		s.SpendOnMoves(f, len(moves))
		for _, m := range moves {
			s.Made.Add(f, m)
		}
	})
}

// addCertainMoves adds the local transitions that nothing can prevent. The search has computed them for a state that it
// expanded, so it has made them. They show what happens far from the start, where a pass that has ended early has not been.
func (s Source) addCertainMoves() {
	at := &global.State{Agents: make([]uint32, len(s.Sys.Agents))}
	for a := range s.Sys.Agents {
		add := func(message int, moves []local.Transition) {
			for _, t := range moves {
				if !t.Fault && t.Spends == 0 && t.Needs == 0 {
					s.Made.Add(at, global.Move{Agent: a, Message: message, Transition: t})
				}
			}
		}
		for i := range s.Sys.Agents[a].States {
			state := &s.Sys.Agents[a].States[i]
			at.Agents[a] = uint32(i)
			add(-1, state.Own)
			state.Received(func(m uint32, moves []local.Transition) { add(int(m), moves) })
		}
	}
}

// knownAgents returns the local states and the moves of the search, with the moves of the violation.
func (s Source) knownAgents() []figure.Agent {
	var kinds []string
	for _, m := range s.Sys.Messages {
		kinds = append(kinds, model.MessageKind(s.Sys.Caller.Body(m.Body)))
	}
	path := s.PathStates()
	agents := make([]figure.Agent, len(s.Sys.Agents))
	for a := range agents {
		states := s.Sys.Agents[a].States
		node := s.Sys.Model.Agents[a]
		agents[a].Role, agents[a].Starts = walk.RoleOf(node), s.startsOf(a)
		agents[a].Local = func(state int) story.Local {
			return walk.LocalOf(node, s.Sys.Caller.Local(model.ID(a+1), states[state].Bytes))
		}
		agents[a].Transitions = func(yield func(figure.Transition) bool) {
			for from, m := range s.Made.Of(a) {
				if !yield(transitionOf(int(from), m, kinds, 0)) {
					return
				}
			}
			for i := range len(path) - 1 {
				m := s.Shown.Moves[i]
				isOwn := m.Agent == a && m.Kind.Handler() != ""
				if isOwn && !yield(transitionOf(int(path[i].Agents[a]), m, kinds, s.NumberOf(i))) {
					return
				}
			}
		}
	}
	return agents
}

// startsOf returns the start states of an agent, with what it sends in each. The messages of a global state can lack their senders.
func (s Source) startsOf(a int) (starts []figure.Transition) {
	sends := map[string][]string{} // by the state
	for i := range s.Sys.Model.AllStarts() {
		o, _ := s.Sys.Caller.Begin(i, model.ID(a+1)) // the search has made the same call
		for _, e := range o.Sent {
			sends[o.Next] = append(sends[o.Next], model.MessageKind(s.Sys.Caller.Body(e.Body)))
		}
	}
	for _, start := range s.Starts {
		state := start.Agents[a]
		starts = append(starts, figure.Transition{To: int(state), Sends: sends[s.Sys.Agents[a].States[state].Bytes]})
	}
	return starts
}

// transitionOf describes a move from a local state. kinds contains the kind of each message.
func transitionOf(state int, m global.Move, kinds []string, step int) figure.Transition {
	message := ""
	if m.Message >= 0 {
		message = kinds[m.Message]
	}
	t := figure.Transition{From: state, To: int(m.Next), Trigger: figure.Trigger(m.Kind, message, m.Action), IsFault: m.Fault, Step: step}
	for _, sent := range m.Sent {
		t.Sends = append(t.Sends, kinds[sent])
	}
	return t
}
