package direct

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/tcp"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// This file applies the rules of package tcp to the state of a walk. A link stands for the end of
// its receiver.

// hasEnd reports whether the rules of connections apply to a link.
func (r *rules) hasEnd(l link) bool { return r.hasEnds && l.from != l.to }

// behind returns the number of breaks that the receiver of a link has not noticed.
func (s *state) behind(l link) (marks int) {
	for _, marked := range s.marks {
		if marked.link == l {
			marks++
		}
	}
	return marks
}

// firstMarkOf returns the index of the oldest mark of a link, or -1.
func (s *state) firstMarkOf(l link) int {
	return slices.IndexFunc(s.marks, func(m mark) bool { return m.link == l })
}

// firstBreakOf returns the move that has made that mark, or 0.
func (s *state) firstBreakOf(l link) position {
	if i := s.firstMarkOf(l); i >= 0 {
		return s.marks[i].madeAt
	}
	return 0
}

// lateEnds yields each link with a mark once.
func (s *state) lateEnds(yield func(link) bool) {
	for i, m := range s.marks {
		if s.firstMarkOf(m.link) == i && !yield(m.link) {
			return
		}
	}
}

func (w *Walker) processOf(id model.ID) tcp.Process {
	runs := w.now.runs(id)
	if !runs || !slices.Contains(w.listeners, id) {
		return tcp.Process{Runs: runs}
	}
	a, hasVersions := w.sys.Node(id).Versions().(version.Agent)
	return tcp.Process{Runs: true, Listens: !hasVersions || a.Listens(version.IsOld(w.decoded(w.now.locals[id-1].state)))}
}

func (w *Walker) sidesOf(l link) tcp.Sides {
	return tcp.Sides{Own: w.processOf(l.to), Peer: w.processOf(l.from), IsCut: w.isSevered(l) || w.isSevered(link{l.to, l.from})}
}

func (w *Walker) endOf(l link) tcp.End {
	e := tcp.End{Sides: w.sidesOf(l), Behind: w.now.behind(l)}
	for i := range w.now.network {
		if m := &w.now.network[i]; m.link == l {
			e.HasNext = e.HasNext || m.marks == 0
			e.HasLatest = e.HasLatest || m.marks == e.Behind
		}
	}
	return e
}

// canSend reports whether the sender of a link has a connection for its messages.
func (w *Walker) canSend(l link) bool {
	back := link{l.to, l.from}
	return !w.hasEnd(l) || w.sidesOf(back).CanSend(w.now.behind(back))
}

// permits is tcp.End.Permits for a source of a fault.
func (w *Walker) permits(from source) bool {
	if !w.hasEnd(from.link) || !tcp.CanForbid(from.kind) {
		return true
	}
	isWatched := slices.Contains(w.listeners, from.from) || slices.Contains(w.listeners, from.to)
	return w.endOf(from.link).Permits(from.kind, from.message == noMessage, isWatched)
}

// listLateEnds lists the sources of the moves by which an end goes on after a break.
func (w *Walker) listLateEnds() {
	for l := range w.now.lateEnds {
		e := w.endOf(l)
		for _, signal := range [...]connection.Signal{connection.Notice, connection.Leave, connection.Skip, connection.Drain} {
			from := source{kind: model.Reconnect, signal: signal, link: l, message: noMessage}
			if signal == connection.Notice {
				from.kind = model.Notice
			}
			if w.tcp.Has(e, signal) {
				w.sources = append(w.sources, from)
			}
		}
	}
}

// signalsOf returns the signals that stand for a connection in its faults.
func (w *Walker) signalsOf(l link) []connection.Signal {
	if l.from == l.to {
		return nil
	}
	e := w.endOf(l)
	all := []connection.Signal{connection.Notice, connection.Idle, connection.Held}
	return slices.DeleteFunc(all, func(s connection.Signal) bool { return !w.tcp.Has(e, s) })
}

// holdsTimers reports whether timers that expire last wait for a message behind a break.
func (w *Walker) holdsTimers() bool {
	return slices.ContainsFunc(w.now.marks, func(m mark) bool { return w.endOf(m.link).HoldsTimers(w.sys.Node(m.to).CanRefuse()) })
}

// changeConnections applies a move to the connections.
func (w *Walker) changeConnections(m *model.Move) {
	if !w.hasEnds {
		return
	}
	move := tcp.MoveOf(w.allCuts, *m)
	for _, agent := range w.ids {
		for _, peer := range w.ids {
			if change := tcp.ChangeOf(move, agent, peer); peer != agent && change != (tcp.Change{}) {
				w.tcp.Apply(change, w.sidesOf(link{peer, agent}), inbox{&w.now, link{peer, agent}, position(len(w.Moves))})
			}
		}
	}
}

// inbox implements tcp.Inbox.
type inbox struct {
	s *state
	link
	now position
}

func (in inbox) Behind() int { return in.s.behind(in.link) }
func (in inbox) Mark()       { in.s.marks = append(in.s.marks, mark{in.link, in.now}) }
func (in inbox) Drain()      { in.lose(0) }
func (in inbox) Sever()      { in.lose(in.Behind()) }

func (in inbox) Clear() {
	in.s.lose(func(l link) bool { return l == in.link })
	in.s.marks = slices.DeleteFunc(in.s.marks, func(m mark) bool { return m.link == in.link })
}

func (in inbox) Leave() {
	in.Drain()
	first := in.s.firstMarkOf(in.link)
	in.s.marks = slices.Delete(in.s.marks, first, first+1)
	for i := range in.s.network {
		if m := &in.s.network[i]; m.link == in.link {
			m.marks--
		}
	}
}

// lose removes the messages that are behind a number of marks.
func (in inbox) lose(marks int) {
	in.s.network = slices.DeleteFunc(in.s.network, func(m posted) bool { return m.link == in.link && m.marks == marks })
}
