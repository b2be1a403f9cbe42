package global

import (
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Labels computes the labels of states and moves for diagrams and paths.
type Labels struct {
	sys     System
	agents  []map[uint32]string // by agent and state, for agents without a Label method
	moves   map[local.MoveName]string
	between string // the separator of the agents' labels
}

// NewLabels returns the labels of all known states and moves.
func NewLabels(s System) *Labels {
	l := &Labels{sys: s, agents: make([]map[uint32]string, len(s.Agents)), moves: map[local.MoveName]string{}}
	for a := range s.Agents {
		l.agents[a] = map[uint32]string{}
		for i := range s.Agents[a].States {
			if !s.Agents[a].States[i].Named {
				l.between = " "
				break
			}
		}
	}
	return l
}

// Agent returns the label of an agent's state.
func (l *Labels) Agent(a int, state uint32) string {
	s := &l.sys.Agents[a].States[state]
	if s.Named {
		return l.sys.Agents[a].Label(state)
	}
	label, known := l.agents[a][state]
	if !known {
		label, _ = l.sys.Caller.Label(model.ID(a+1), s.Bytes)
		l.agents[a][state] = label
	}
	return label
}

// State returns the label of a system state.
func (l *Labels) State(agents []uint32) string { return string(l.AppendState(nil, agents)) }

// AppendState appends the label of a system state.
func (l *Labels) AppendState(b []byte, agents []uint32) []byte {
	for a, state := range agents {
		if a > 0 {
			b = append(b, l.between...)
		}
		b = append(b, l.Agent(a, state)...)
	}
	return b
}

// Move returns the label of a move. A move without an Effect is a delivery.
func (l *Labels) Move(m Move) string {
	if m.Effect == nil {
		m.Effect = &local.Effect{Kind: model.Deliver}
	}
	key := m.Name()
	label, ok := l.moves[key]
	if !ok {
		label = l.sys.ModelMove(m).Label()
		l.moves[key] = label
	}
	return label
}

// ModelMove converts a move to a model.Move.
func (s System) ModelMove(m Move) model.Move {
	self := model.ID(m.Agent + 1)
	move := model.Move{Kind: m.Kind, Action: m.Action, Choice: m.Choice, From: self, To: self}
	if m.Message >= 0 {
		e := &s.Messages[m.Message]
		move.From, move.To, move.Body = e.From, e.To, s.Caller.Body(e.Body)
	}
	return move
}

// Step converts a move to a step of a path, without the label of the next state.
func (l *Labels) Step(m Move) trace.Step {
	move := l.sys.ModelMove(m)
	step := trace.Step{Move: move.Name(), Label: l.Move(m), From: move.From, To: move.To}
	if c := l.sys.Connections; c != nil && m.CanBreak() {
		step.MaxBehind = c.Rules.Limit
	}
	if m.Message >= l.sys.Signals {
		step.Body = canonical.Format(move.Body)
	}
	return step
}
