package stepper

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file applies the rules of package tcp to a State.

// end is an agent's end of its connection to a peer.
type end struct{ agent, peer model.ID }

func receiverOf(m call.Envelope) end { return end{m.To, m.From} }

// endsOf returns the ends of all connections, or nil if the states of the system need none.
func endsOf(sys *model.System) (ends []end) {
	if !call.HasEnds(sys) {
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

// hasEnd reports whether the rules of connections apply to a message.
func (e *environment) hasEnd(m call.Envelope) bool { return e.ends != nil && m.From != m.To }

// Connections is only for caulk's engine.
// It returns the number of messages in flight from a peer to an agent, on each connection from the
// one that the agent uses to the latest. All but the latest are broken.
func (st State) Connections(agent, peer model.ID) []int {
	e := end{agent, peer}
	counts := make([]int, st.behind[e]+1)
	for _, m := range st.network {
		if receiverOf(m.Envelope) == e {
			counts[m.marks]++
		}
	}
	return counts
}

func (s *Stepper) sidesOf(st State, e end) tcp.Sides {
	process := func(id model.ID) tcp.Process {
		return tcp.Process{Runs: call.Runs(st.Local(id)), Listens: s.call.Listens(id, st.Local(id))}
	}
	isCut := s.env.severs(st, e.agent, e.peer) || s.env.severs(st, e.peer, e.agent)
	return tcp.Sides{Own: process(e.agent), Peer: process(e.peer), IsCut: isCut}
}

func (s *Stepper) stateOf(st State, e end) tcp.End {
	counts := st.Connections(e.agent, e.peer)
	return tcp.End{Sides: s.sidesOf(st, e), Behind: st.behind[e], HasNext: counts[0] > 0, HasLatest: counts[len(counts)-1] > 0}
}

// signals returns the envelopes that stand for the connections of a state in its moves.
func (s *Stepper) signals(st State) (all []call.Envelope) {
	for _, e := range s.env.ends {
		state := s.stateOf(st, e)
		for signal := range connection.Signal(connection.Signals) {
			if s.env.tcp.Has(state, signal) {
				all = append(all, s.call.Signal(e.peer, e.agent, signal))
			}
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

// isBlocked reports whether a message has no moves of a kind, because of a cut or a break. A signal
// has none unless the state has it.
func (s *Stepper) isBlocked(st State, k model.MoveKind, m call.Envelope) bool {
	if !s.env.hasEnd(m) {
		return s.env.severs(st, m.From, m.To)
	}
	e, isSignal := s.stateOf(st, receiverOf(m)), s.call.IsSignal(m.Body)
	isThere := e.HasNext
	if isSignal {
		isThere = s.env.tcp.Has(e, s.call.Body(m.Body).(connection.Signal))
	}
	isWatched := model.Notice.Concerns(s.sys, m.From) || model.Notice.Concerns(s.sys, m.To)
	return !isThere || !e.Permits(k, isSignal, isWatched)
}

// holdsTimers reports whether timers that expire last wait for a message behind a break.
func (s *Stepper) holdsTimers(st State) bool {
	return slices.ContainsFunc(s.env.ends, func(e end) bool { return s.stateOf(st, e).HoldsTimers(s.sys.Node(e.agent).CanRefuse()) })
}

// withBreaks applies a move to the connections of the next state, which has none of its messages yet.
func (s *Stepper) withBreaks(next State, m model.Move) State {
	if s.env.ends == nil || !tcp.CanChange(m.Kind) {
		return next
	}
	behind := map[end]int{}
	maps.Copy(behind, next.behind)
	next.behind, next.network = behind, slices.Clone(next.network)
	move := tcp.MoveOf(s.env.cuts, m)
	for _, e := range s.env.ends {
		s.env.tcp.Apply(tcp.ChangeOf(move, e.agent, e.peer), s.sidesOf(next, e), inbox{&next, e})
	}
	maps.DeleteFunc(behind, func(_ end, marks int) bool { return marks == 0 })
	return next
}

// withSent returns the network of a state with those messages of a step that are not lost at once.
func (s *Stepper) withSent(st State, id model.ID, step call.Outcome) []posted {
	sent := post(st.network, id, step)
	sent = slices.DeleteFunc(sent, func(m posted) bool {
		isCutOff := !s.sys.Network.Retransmits() && s.env.severs(st, m.From, m.To)
		own := end{id, m.To}
		return isCutOff || s.env.hasEnd(m.Envelope) && !s.sidesOf(st, own).CanSend(st.behind[own])
	})
	for i, m := range sent {
		sent[i].marks = st.behind[receiverOf(m.Envelope)]
	}
	return inOrder(s.sys.Network, slices.Concat(st.network, sent))
}

// inbox implements tcp.Inbox. It modifies the network and the marks of its state.
type inbox struct {
	st *State
	end
}

func (in inbox) Behind() int { return in.st.behind[in.end] }
func (in inbox) Mark()       { in.st.behind[in.end]++ }
func (in inbox) Drain()      { in.lose(0) }
func (in inbox) Sever()      { in.lose(in.Behind()) }

func (in inbox) Clear() {
	for in.Behind() > 0 {
		in.Leave()
	}
	in.Drain()
}

func (in inbox) Leave() {
	in.Drain()
	in.st.behind[in.end]--
	for i, m := range in.st.network {
		if receiverOf(m.Envelope) == in.end {
			in.st.network[i].marks--
		}
	}
}

// lose removes the messages that are behind a number of marks.
func (in inbox) lose(marks int) {
	in.st.network = slices.DeleteFunc(in.st.network, func(m posted) bool { return receiverOf(m.Envelope) == in.end && m.marks == marks })
}
