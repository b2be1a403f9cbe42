package tcp

import (
	"slices"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Move is the part of a model.Move that matters to connections.
type Move struct {
	Kind     model.MoveKind
	From, To model.ID
	Signal   connection.Signal // of a Reconnect
	Cut      *model.Cut        // of a partition or a healing
}

// MoveOf converts a move of a system with some cuts.
func MoveOf(cuts []model.Cut, m model.Move) Move {
	move := Move{Kind: m.Kind, From: m.From, To: m.To}
	move.Signal, _ = m.Body.(connection.Signal)
	if m.Kind == model.Partition || m.Kind == model.Heal {
		move.Cut = &cuts[slices.IndexFunc(cuts, func(c model.Cut) bool { return c.String() == m.Action })]
	}
	return move
}

// CanChange reports whether moves of a kind can have a Change other than the zero one.
func CanChange(k model.MoveKind) bool {
	return k.Fault() || k == model.Recover || k == model.Notice || k == model.Reconnect
}

// Change is what a move does to one end, apart from taking and sending messages.
type Change struct {
	leaves, drains bool // see Inbox

	breaks   bool // if one of the two agents listens
	isForced bool // it breaks the connection even if neither listens
	isFirst  bool // this end is the first to notice the break
	isNew    bool // the process at this end is replaced
	severs   bool // a cut loses the messages to this end
}

// ChangeOf returns what a move does to an agent's end of its connection to a peer.
func ChangeOf(m Move, agent, peer model.ID) Change {
	isToEnd := m.To == agent && m.From == peer
	fate := m.Kind.Fate(model.TCP)
	switch {
	case m.Cut != nil:
		severs := m.Cut.Severs(peer, agent)
		return Change{breaks: severs || m.Cut.Severs(agent, peer), severs: severs && m.Kind == model.Partition}
	case m.Kind == model.Notice:
		return Change{leaves: isToEnd}
	case m.Kind == model.Reconnect:
		return Change{leaves: isToEnd && m.Signal != connection.Drain, drains: isToEnd && m.Signal != connection.Leave}
	case fate == engine.BreaksAll, m.Kind == model.Recover:
		isOwn := m.To == agent
		breaks := isOwn || m.To == peer
		return Change{breaks: breaks, isForced: breaks && fate == engine.BreaksAll, isFirst: isOwn, isNew: isOwn}
	case fate == engine.Breaks, m.Kind == model.Drop:
		breaks := isToEnd || m.From == agent && m.To == peer
		return Change{breaks: breaks, isForced: breaks && fate == engine.Breaks, isFirst: isToEnd}
	}
	return Change{}
}

// CanBreak reports whether the change breaks the connection if one of its agents listens.
func (c Change) CanBreak() bool { return c.breaks }

// Inbox is the queue of an end.
type Inbox interface {
	Behind() int // returns the number of marks
	Mark()       // appends a mark
	Clear()      // removes all messages and marks
	Leave()      // removes the first mark, and the messages before it
	Drain()      // removes the messages before the first mark
	Sever()      // removes the messages behind the last mark
}

// Apply changes an inbox. The sides are those after the move. It reports whether the limit has made the end give up a connection.
func (r Rules) Apply(c Change, s Sides, in Inbox) (givesUp bool) {
	if c.leaves {
		in.Leave()
	}
	if c.drains {
		in.Drain()
	}
	breaks := c.isForced || c.breaks && (s.Own.Listens || s.Peer.Listens)
	switch {
	case !breaks && c.severs:
		in.Sever()
	case !breaks:
	case c.isFirst || !s.Own.Runs || r.Limit == 0:
		// Losing its messages at once takes no run away: the break can as well happen after the
		// last message that the first end receives.
		in.Clear()
		if s.Own.Listens && !(c.isNew && s.Reaches()) {
			in.Mark()
		}
	case in.Behind() < r.Limit:
		in.Mark()
	default: // the end gives up its oldest connection; a listener must still be told of that
		in.Leave()
		in.Mark()
		if s.Own.Listens {
			in.Drain()
		}
		return true
	}
	return false
}
