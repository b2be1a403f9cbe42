package local

import (
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/tcp"
)

// Inboxes changes the queues of connections. It is a buffer, so each goroutine needs its own.
type Inboxes struct {
	Wires

	// IsReadOnly keeps it from adding contents to the table.
	IsReadOnly bool

	c         *Connections
	end       *End // that the methods of tcp.Inbox change
	isUnknown bool
}

// Apply changes the wires as a move does, after it has taken its message and before it sends any.
// The cuts and the local states must be those after the move. It returns false if the table is read
// only, and lacks a content.
func (in *Inboxes) Apply(c *Connections, m Move) (ok bool) {
	in.c, in.isUnknown = c, false
	move := c.MoveOf(m)
	for i := range c.Ends {
		in.end = &c.Ends[i]
		agent, peer := in.end.IDs()
		if change := tcp.ChangeOf(move, agent, peer); change != (tcp.Change{}) {
			c.Rules.Apply(change, c.sidesOf(in.end, &in.Wires), in)
		}
	}
	return !in.isUnknown
}

func (in *Inboxes) content() *Content {
	return &in.c.table.Queues[in.end.in].Contents[in.Contents[in.end.in]]
}

// Behind implements tcp.Inbox.
func (in *Inboxes) Behind() int { return in.c.behind(in.end, &in.Wires) }

// Mark implements tcp.Inbox.
func (in *Inboxes) Mark() {
	e, t := in.end, in.c.table
	if e.Slot != NoSlot {
		in.Slots[e.Slot] = 1
		return
	}
	content, mark := in.Contents[e.in], e.signals[connection.Leave]
	marked, isKnown := t.Pushed(content, mark)
	switch {
	case isKnown:
		in.Contents[e.in] = marked
	case in.IsReadOnly:
		in.isUnknown = true
	default:
		in.Contents[e.in] = t.Push(e.in, content, mark)
	}
}

// Clear implements tcp.Inbox.
func (in *Inboxes) Clear() {
	in.Contents[in.end.in] = 0
	if in.end.Slot != NoSlot {
		in.Slots[in.end.Slot] = 0
	}
}

// Leave implements tcp.Inbox.
func (in *Inboxes) Leave() {
	if in.end.Slot != NoSlot {
		in.Slots[in.end.Slot] = 0
		return
	}
	in.Drain()
	in.Contents[in.end.in] = in.content().Rest
}

// Drain implements tcp.Inbox.
func (in *Inboxes) Drain() {
	for c := in.content(); c.Len > 0 && !in.c.table.IsSignal(c.First); c = in.content() {
		in.Contents[in.end.in] = c.behind
	}
}

// Sever implements tcp.Inbox.
func (in *Inboxes) Sever() { in.Contents[in.end.in] = in.content().broken }
