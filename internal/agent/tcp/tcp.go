// Package tcp has the rules of model.Break, for one end of a connection. The stepper and all
// searches apply them to their own forms of a state. The reference explorer in the tests of package
// explorer has its own, and checks them.
//
// The inbox of an end is a queue of messages with a mark for each break that the end has not noticed.
// The end receives only the messages before the first mark, and its peer sends behind the last.
package tcp

import (
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
)

// Rules are the parts of a system on which the rules depend.
type Rules struct {
	Limit          int  // of the marks of an end; see model.System.Behind
	IsBinding      bool // the faults can exceed that limit
	TimersLast     bool
	HasDisconnects bool
}

// RulesOf returns the rules of a system.
func RulesOf(sys *model.System) Rules {
	limit, isBinding := sys.Behind()
	return Rules{Limit: limit, IsBinding: isBinding, TimersLast: sys.TimersLast, HasDisconnects: sys.Budgets[model.Disconnects] > 0}
}

// Process describes the agent at an end.
type Process struct {
	Runs    bool // it has neither crashed nor gone down
	Listens bool // it runs, and has the method Disconnected
}

// Sides describes a connection from one of its ends, without the messages.
type Sides struct {
	Own, Peer Process
	IsCut     bool // in either direction
}

// Reaches reports whether the two ends can make a new connection.
func (s Sides) Reaches() bool { return s.Peer.Runs && !s.IsCut }

// CanSend reports whether what an end sends travels on the latest connection. behind is the number
// of its marks. A cut can still lose the message.
func (s Sides) CanSend(behind int) bool { return behind == 0 && (!s.Own.Listens || s.Reaches()) }

// End is the whole state of an end, as far as its moves depend on it.
type End struct {
	Sides
	Behind    int  // the number of marks
	HasNext   bool // a message is before the first mark
	HasLatest bool // a message is behind the last mark
}

// Has reports whether an end has moves with a signal.
func (r Rules) Has(e End, s connection.Signal) bool { return r.Signals(e)>>s&1 != 0 }

// Signals returns a mask with a bit for each signal that an end Has.
func (r Rules) Signals(e End) (mask uint8) {
	add := func(s connection.Signal, has bool) {
		if has {
			mask |= 1 << s
		}
	}
	add(connection.Idle, !e.HasLatest && r.canBreak(e))
	if e.Behind > 0 {
		add(connection.Notice, e.Own.Listens)
		add(connection.Held, e.Own.Listens && e.HasLatest)
		add(connection.Leave, !e.Own.Listens)
		add(connection.Skip, e.Own.Listens && e.Behind > 1)
		add(connection.Drain, r.TimersLast && e.HasNext)
	}
	return mask
}

// BreaksAnyIdle reports whether an end without the method Disconnected can have the signal Idle. Such
// a break matters even if no message is in flight, because one end can lose what it sends while the
// other already uses the next connection.
func (r Rules) BreaksAnyIdle() bool { return r.Limit > 0 && r.HasDisconnects }

// canBreak reports whether an end can be the first to notice a disconnect of the latest connection.
func (r Rules) canBreak(e End) bool {
	if e.Own.Listens { // with the limit 0, a waiting notice already stands for any number of breaks
		return e.Reaches() && (e.Behind == 0 || r.Limit > 0)
	}
	isUp := e.Own.Runs && e.Peer.Runs && !(e.IsCut && e.Peer.Listens)
	return r.BreaksAnyIdle() && isUp && e.Behind == 0 // a late end loses nothing by reconnecting first
}

// HoldsTimers reports whether timers that expire last wait for a message that the end cannot receive
// yet. They wait for no notice. If the agent can refuse messages, nothing says that it will take this
// one after its notice.
func (e End) HoldsTimers(canRefuse bool) bool {
	return e.Behind > 0 && e.HasLatest && !(e.Own.Listens && canRefuse)
}

// Permits reports whether an end can have a move of a kind with its next message, or with a signal
// that it Has. Only the latest connection can break. isWatched says that a version of one of the
// two agents has the method Disconnected, so that a drop can break it.
func (e End) Permits(k model.MoveKind, isSignal, isWatched bool) bool {
	breaks := k == model.Disconnect || k == model.Drop && isWatched
	return !breaks || isSignal || e.Behind == 0
}

// CanForbid reports whether Permits can be false for a kind.
func CanForbid(k model.MoveKind) bool { return k == model.Disconnect || k == model.Drop }

// IsFair reports whether every fair run has the moves with a signal, unless they are faults. The
// others only lose messages.
func IsFair(s connection.Signal) bool { return s == connection.Notice || s == connection.Leave }
