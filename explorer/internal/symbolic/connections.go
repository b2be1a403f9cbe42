package symbolic

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file translates the rules of local.Connections. Both links of a connection have its whole
// state as flags, and a move changes them alike. So no edit reads another level.
//
// A notice is an inner move. It changes only the flags of its own end, and those decide nothing
// about the inner moves of the peer. All moves that break a connection are outer ones.

// side has the flags of a link that describe one of its two ends.
type side struct {
	untold  uint32 // a notice waits there
	listens uint32 // see call.Caller.Listens
	absent  uint32 // its agent does not run
}

var (
	ofReceiver = side{1 << 29, 1 << 28, 1 << 27}
	ofSender   = side{1 << 26, 1 << 25, 1 << 24}
)

const (
	severedBack     = 1 << 23 // a partition has cut the other link of the connection
	connectionFlags = 1<<30 - severedBack
)

func (d side) other() side {
	if d == ofSender {
		return ofReceiver
	}
	return ofSender
}

// lacksPeer reports whether this end listens, and cannot reach the other.
func (d side) lacksPeer(flags uint32) bool {
	return flags&d.listens != 0 && flags&(severed|severedBack|d.other().absent) != 0
}

// lacksConnection reports whether what this end sends is lost.
func (d side) lacksConnection(flags uint32) bool { return flags&d.untold != 0 || d.lacksPeer(flags) }

func (d side) flagsOf(state *local.State) uint32 {
	switch {
	case state.Listens:
		return d.listens
	case !state.Runs():
		return d.absent
	}
	return 0
}

// connectionsOf returns nil for a system in which Disconnected never runs.
func connectionsOf(sys global.System) *local.Connections {
	if !call.CanNotice(sys.Model) {
		return nil
	}
	return sys.Connections
}

// endOf returns an end of the connection of a link that can be told of breaks, or nil.
func (r routes) endOf(l link) *local.End {
	if r.connections == nil {
		return nil
	}
	from, to := int(l.from-1), int(l.to-1)
	return cmp.Or(r.connections.EndOf(to, from), r.connections.EndOf(from, to))
}

// flagsAtStart returns those of a link.
func (s *saturator) flagsAtStart(f global.State, l link) uint32 {
	if s.routes.endOf(l) == nil {
		return 0
	}
	stateOf := func(id model.ID) *local.State { return &s.Sys.Agents[id-1].States[f.Agents[id-1]] }
	return ofSender.flagsOf(stateOf(l.from)) | ofReceiver.flagsOf(stateOf(l.to))
}

// fillConnection adds to the edit of a link what the move of an agent does to its connection.
func (s *space) fillConnection(e *edit, m local.Move) {
	l, self := s.levels[e.level].link, model.ID(m.Agent+1)
	own, peer := ofReceiver, l.from
	if l.from == self {
		own, peer = ofSender, l.to
	}
	end, isOwn := s.routes.endOf(l), l.from == self || l.to == self
	if end == nil || !isOwn {
		return
	}
	if m.Kind == model.Notice && s.Sys.Messages[m.Message].From == peer {
		e.lowers |= own.untold
	}
	e.breaks = m.CanBreak() && s.Sys.Connections.Breaks(m, end)
	if m.ReplacesProcess() {
		e.renews = own
		e.lowers |= own.listens | own.absent
		e.raises |= own.flagsOf(&s.Sys.Agents[m.Agent].States[m.Next])
	}
}

// afterBreak returns the flags of a link after an edit that breaks its connection.
func (e *edit) afterBreak(flags uint32) (_ uint32, losesAll bool) {
	for _, d := range []side{ofSender, ofReceiver} {
		if flags&d.listens != 0 {
			flags |= d.untold
			losesAll = true
		}
		if d == e.renews && !d.lacksPeer(flags) {
			flags &^= d.untold
		}
	}
	return flags, losesAll
}

// inputs is heads with the signals, for the link at a level.
func (s *saturator) inputs(at int, value uint32) content {
	if value&s.contents.flags&ofReceiver.listens == 0 {
		return s.heads(value)
	}
	l, isEmpty := s.levels[at].link, len(s.contents.on(value)) == 0
	signal := func(which connection.Signal) uint32 { return s.routes.endOf(l).Signal(which) }
	switch isUntold := value&ofReceiver.untold != 0; {
	case isUntold && isEmpty:
		return s.contents.of([]uint32{signal(connection.Notice)})
	case isUntold:
		return s.contents.of([]uint32{signal(connection.Notice), signal(connection.Held)})
	case isEmpty && !ofReceiver.lacksPeer(value):
		return s.contents.of([]uint32{signal(connection.Idle)})
	}
	return s.heads(value)
}

// withoutHeld returns the states for which local.Connections.HoldsMessages is false.
func (s *space) withoutHeld(n node) node {
	if s.routes.connections == nil {
		return n
	}
	for _, end := range s.routes.connections.Ends {
		if held := end.Signal(connection.Held); !s.Sys.Model.Agents[end.Agent].CanRefuse() {
			n = s.blocked(0, n, s.chainOf(edit{level: s.linkLevel[linkOf(s.Sys, held)], needs: int(held)}), false)
		}
	}
	return n
}
