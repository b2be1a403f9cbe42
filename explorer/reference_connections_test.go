package explorer_test

import (
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// The rules of model.Break in the reference explorer. They share no code with package tcp.

// pairEnd is an agent, and its peer.
type pairEnd = [2]model.ID

func (m moved) isHandled() bool { return m.Move.Kind == model.Deliver || m.Move.Kind == model.Notice }

func (w world) runs(id model.ID) bool { return !w.agents[id-1].Crashed && !w.agents[id-1].Down }

func (w world) listens(s *model.System, id model.ID) bool {
	return model.Notice.Concerns(s, id) && w.runs(id)
}

// mostBehind returns how many broken connections an end can have. It counts no breaks.
func mostBehind(s *model.System) int {
	isEndless := func(b model.Budget, isAllowed bool) bool {
		_, isLimited := s.Budgets[b]
		return isAllowed && !isLimited
	}
	anyListens := slices.ContainsFunc(s.Population(), func(id model.ID) bool { return model.Notice.Concerns(s, id) })
	switch {
	case s.MaxBehind != nil:
		return *s.MaxBehind
	case isEndless(model.Wipes, len(s.Wipe) > 0), isEndless(model.Restarts, len(s.Restart) > 0), isEndless(model.Drops, s.Lossy && anyListens):
		return 2
	}
	return math.MaxInt
}

// mail returns the number of messages to an end: on the connection that it uses, and on the latest.
func (w world) mail(e pairEnd) (own, latest int) {
	for _, m := range w.inFlight {
		if e == (pairEnd{m.To, m.From}) {
			latest++
		}
	}
	own = latest
	for i, count := range w.broken[e] {
		if i == 0 {
			own = count
		}
		latest -= count
	}
	return own, latest
}

func (w world) isLate(e pairEnd) bool { return len(w.broken[e]) > 0 }

func (w world) reaches(s *model.System, e pairEnd) bool {
	return w.runs(e[1]) && !w.isCut(s, model.Message[any]{From: e[0], To: e[1]}) && !w.isCut(s, model.Message[any]{From: e[1], To: e[0]})
}

// canSend reports whether an end has a connection, or cannot tell.
func (w world) canSend(s *model.System, e pairEnd) bool {
	return !w.isLate(e) && (!w.listens(s, e[0]) || w.reaches(s, e))
}

// canLoseIdle reports whether an end without a message can be the first to notice a disconnect.
func (w world) canLoseIdle(s *model.System, e pairEnd) bool {
	switch {
	case mostBehind(s) == 0:
		return w.listens(s, e[0]) && w.canSend(s, e)
	case w.listens(s, e[0]):
		return w.reaches(s, e)
	case w.listens(s, e[1]):
		return w.reaches(s, e) && !w.isLate(e)
	}
	return w.runs(e[1]) && !w.isLate(e)
}

// isBlocked reports whether the first message of a queue, or any other of a bag or set, has no move of a kind.
func (w world) isBlocked(s *model.System, kind model.MoveKind, m model.Message[any]) bool {
	e := pairEnd{m.To, m.From}
	own, _ := w.mail(e)
	switch {
	case !w.isLate(e):
		return w.isCut(s, m)
	case kind == model.Drop:
		return own == 0 || model.Notice.Concerns(s, m.From) || model.Notice.Concerns(s, m.To)
	}
	return own == 0 || kind == model.Disconnect
}

// holdsTimers reports whether a message of the latest connection will arrive after its receiver has noticed a break.
func (w world) holdsTimers(s *model.System) bool {
	for e := range w.broken {
		mayRefuse := w.listens(s, e[0]) && s.Node(e[0]).CanRefuse()
		if _, latest := w.mail(e); latest > 0 && !mayRefuse {
			return true
		}
	}
	return false
}

// connectionMoves makes the moves of a kind with the connections of an agent.
func (w world) connectionMoves(s *model.System, kind model.MoveKind, id model.ID) (all []moved) {
	for _, peer := range s.Population() {
		e, listens := pairEnd{id, peer}, w.listens(s, id)
		if peer == id {
			continue
		}
		own, latest := w.mail(e)
		for signal, isPresent := range []bool{
			connection.Notice: listens && w.isLate(e),
			connection.Idle:   latest == 0 && w.canLoseIdle(s, e),
			connection.Held:   listens && w.isLate(e) && latest > 0,
			connection.Leave:  !listens && w.isLate(e),
			connection.Skip:   listens && len(w.broken[e]) > 1,
			connection.Drain:  s.TimersLast && w.isLate(e) && own > 0,
		} {
			if !isPresent {
				continue
			}
			about := model.Message[any]{From: peer, To: id, Body: connection.Signal(signal)}
			for _, m := range w.outcomes(s, kind, id, &about, w.inFlight) {
				m.by = peer
				all = append(all, m)
			}
		}
	}
	return all
}

// loseFirst loses the first messages to an end.
func (w *world) loseFirst(e pairEnd, count int) {
	w.inFlight = slices.DeleteFunc(slices.Clone(w.inFlight), func(m model.Message[any]) bool {
		if e != (pairEnd{m.To, m.From}) {
			return false
		}
		count--
		return count >= 0
	})
}

// setBroken replaces the broken connections of an end.
func (w *world) setBroken(e pairEnd, counts ...int) {
	broken := map[pairEnd][]int{}
	maps.Copy(broken, w.broken)
	broken[e] = counts
	if len(counts) == 0 {
		delete(broken, e)
	}
	w.broken = broken
}

// abandon loses the messages of the oldest broken connections of an end. If it is yet to be told,
// one empty connection stays in their place.
func (w *world) abandon(e pairEnd, connections int, isUntold bool) {
	rest := w.broken[e][connections:]
	for _, count := range w.broken[e][:connections] {
		w.loseFirst(e, count)
	}
	if isUntold {
		rest = slices.Concat([]int{0}, rest)
	}
	w.setBroken(e, rest...)
}

// reconnect applies the move of an agent to the connections, after it has taken its message.
func (w *world) reconnect(s *model.System, m model.Move) {
	e := pairEnd{m.To, m.From}
	if s.Network != model.TCP {
		return
	}
	if m.Kind.Fate(model.TCP) == engine.Leaves && !connection.IsSignal(m.Body) && w.isLate(e) {
		w.setBroken(e, slices.Concat([]int{w.broken[e][0] - 1}, w.broken[e][1:])...)
	}
	switch {
	case m.Kind == model.Deliver, m.Kind == model.Act, m.Kind == model.Miss:
	case m.Kind == model.Notice, m.Body == any(connection.Leave):
		w.abandon(e, 1, false)
	case m.Body == any(connection.Skip):
		w.abandon(e, 2, true)
	case m.Body == any(connection.Drain):
		w.abandon(e, 1, true)
	case m.Kind == model.Drop, m.Kind == model.Disconnect:
		w.breakPair(s, m.From, m.To, cause{first: m.To, isForced: m.Kind == model.Disconnect})
	default:
		for _, peer := range s.Population() {
			w.breakPair(s, m.To, peer, cause{first: m.To, isForced: m.Kind != model.Recover, isNewProcess: true})
		}
	}
}

// cause describes what breaks a connection.
type cause struct {
	first        model.ID // the agent that notices at once, or 0
	isForced     bool     // it also breaks a connection that no agent listens to
	isNewProcess bool
}

// breakPair breaks the connection of two agents.
func (w *world) breakPair(s *model.System, a, b model.ID, by cause) {
	if a == b || s.Network != model.TCP || !by.isForced && !w.listens(s, a) && !w.listens(s, b) {
		return
	}
	for _, e := range []pairEnd{{a, b}, {b, a}} {
		_, latest := w.mail(e)
		w.setBroken(e, append(slices.Clone(w.broken[e]), latest)...)
		count, listens := len(w.broken[e]), w.listens(s, e[0])
		switch {
		case e[0] == by.first && by.isNewProcess:
			w.abandon(e, count, listens && !w.reaches(s, e))
		case e[0] == by.first, !w.runs(e[0]), mostBehind(s) == 0:
			w.abandon(e, count, listens)
		case count > mostBehind(s) && listens:
			w.abandon(e, 2, true)
			w.hasGivenUp = s.MaxBehind == nil
		case count > mostBehind(s):
			w.abandon(e, 1, false)
			w.hasGivenUp = s.MaxBehind == nil
		}
	}
}
