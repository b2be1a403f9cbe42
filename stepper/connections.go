package stepper

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file contains the rules of model.Break.

// end is an agent's end of its connection to a peer.
type end struct{ agent, peer model.ID }

// endsOf returns the ends of all connections, or nil if no agent is told of breaks.
func endsOf(sys *model.System) (ends []end) {
	if !call.HasNotices(sys) {
		return nil
	}
	for _, agent := range sys.Population() {
		for _, peer := range sys.Population() {
			if agent != peer {
				ends = append(ends, end{agent, peer})
			}
		}
	}
	return ends
}

func (s *Stepper) listens(st State, id model.ID) bool { return s.call.Listens(id, st.Local(id)) }

// isUp reports whether an end has a connection on which its agent can send.
func (s *Stepper) isUp(st State, e end) bool { return !st.notices[e] && s.reaches(st, e) }

func (s *Stepper) reaches(st State, e end) bool {
	isCut := s.env.severs(st, e.agent, e.peer) || s.env.severs(st, e.peer, e.agent)
	return !isCut && call.Runs(st.Local(e.peer))
}

// signals returns the envelopes that stand for the connections of a state in its moves.
func (s *Stepper) signals(st State) (all []call.Envelope) {
	for _, e := range s.env.ends {
		hasMessages := slices.ContainsFunc(st.network, func(m posted) bool { return m.From == e.peer && m.To == e.agent })
		if st.notices[e] {
			all = append(all, s.call.Signal(e.peer, e.agent, connection.Notice))
		}
		if st.notices[e] && hasMessages {
			all = append(all, s.call.Signal(e.peer, e.agent, connection.Held))
		}
		if !hasMessages && s.listens(st, e.agent) && s.isUp(st, e) {
			all = append(all, s.call.Signal(e.peer, e.agent, connection.Idle))
		}
	}
	return all
}

// signalMoves returns the moves of a kind with the connections of an agent.
func (s mover) signalMoves(k model.MoveKind, id model.ID) (all []Choice, err error) {
	for _, signal := range s.signals(s.st) {
		if signal.To != id {
			continue
		}
		choices, err := s.agentMoves(k, id, &signal)
		if err != nil {
			return nil, err
		}
		all = append(all, choices...)
	}
	return all, nil
}

// isBlocked reports whether a message has no moves, because of a cut or a notice. A signal has none
// unless the state has it.
func (s *Stepper) isBlocked(st State, m call.Envelope) bool {
	if s.call.IsSignal(m.Body) {
		return !slices.Contains(s.signals(st), m)
	}
	return s.env.severs(st, m.From, m.To) || st.notices[end{m.To, m.From}]
}

// withBreaks applies a move to the connections of the next state, which has none of its messages yet.
func (s *Stepper) withBreaks(next State, m model.Move) State {
	if s.env.ends == nil {
		return next
	}
	notices := map[end]bool{}
	maps.Copy(notices, next.notices)
	next.notices, next.network = notices, slices.Clone(next.network)
	if m.Kind == model.Notice {
		delete(notices, end{m.To, m.From})
	}
	for _, e := range s.env.ends {
		if call.Breaks(s.env.cuts, m, e.agent, e.peer) && s.listens(next, e.agent) {
			notices[e] = true
			next.network = slices.DeleteFunc(next.network, func(p posted) bool {
				return e == end{p.From, p.To} || e == end{p.To, p.From}
			})
		}
	}
	if m.Kind == model.Recover || m.Kind.Fate(model.TCP) == model.BreaksAll {
		maps.DeleteFunc(notices, func(e end, _ bool) bool {
			dialsInVain := s.listens(next, e.agent) && !s.reaches(next, e)
			return e.agent == m.To && !dialsInVain
		})
	}
	return next
}

// loseUnconnected returns the network of a state without what an agent that listens has just sent
// without a connection. The break has lost all its earlier messages to those peers.
func (s *Stepper) loseUnconnected(st State, id model.ID) []posted {
	if !s.listens(st, id) {
		return st.network
	}
	return slices.DeleteFunc(st.network, func(m posted) bool { return m.From == id && !s.isUp(st, end{id, m.To}) })
}
