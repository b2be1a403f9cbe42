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

	GivesUp bool // in the last Apply, the limit has made an end give up a connection

	c         *Connections
	end       *End // that the methods of tcp.Inbox change
	isUnknown bool
}

// Apply changes the wires as a move does, after it has taken its message and before it sends any.
// The cuts and the local states must be those after the move. It returns false if the table is read
// only, and lacks a content.
func (in *Inboxes) Apply(c *Connections, m Move) (ok bool) {
	in.c, in.isUnknown, in.GivesUp = c, false, false
	move := c.MoveOf(m)
	if move.Cut == nil && !m.ReplacesProcess() { // only one connection can change
		in.change(move, c.EndOf(int(move.To-1), int(move.From-1)))
		in.change(move, c.EndOf(int(move.From-1), int(move.To-1)))
		return !in.isUnknown
	}
	for i := range c.Ends {
		in.change(move, &c.Ends[i])
	}
	return !in.isUnknown
}

// change applies a move to an end, which can be nil.
func (in *Inboxes) change(move tcp.Move, e *End) {
	if e == nil {
		return
	}
	in.end = e
	agent, peer := e.IDs()
	if change := tcp.ChangeOf(move, agent, peer); change != (tcp.Change{}) && in.c.Rules.Apply(change, in.c.sidesOf(e, &in.Wires), in) {
		in.GivesUp = true
	}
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
	in.Contents[in.end.in] = in.c.AfterLeave(in.end, in.Contents[in.end.in])
}

// Drain implements tcp.Inbox.
func (in *Inboxes) Drain() { in.Contents[in.end.in] = in.c.drained(in.end, in.Contents[in.end.in]) }

// drained returns the content of an end's queue without the messages before its first mark.
func (c *Connections) drained(e *End, content uint32) uint32 {
	contents := c.table.Queues[e.in].Contents
	for content != 0 && !c.table.IsSignal(contents[content].First) {
		content = contents[content].behind
	}
	return content
}

// AfterLeave returns the content of an end's queue after the end has left its oldest connection.
func (c *Connections) AfterLeave(e *End, content uint32) uint32 {
	return c.table.Queues[e.in].Contents[c.drained(e, content)].Rest
}

// Sever implements tcp.Inbox.
func (in *Inboxes) Sever() { in.Contents[in.end.in] = in.content().broken }
