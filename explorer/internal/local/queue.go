package local

import (
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// Queue is a queue of an ordered network, between two agents. Its contents have numbers; 0 is the
// empty queue.
type Queue struct {
	From, To model.ID
	Contents []Content
}

// Content describes the messages in a queue by the first one and the number of the rest. So its size does not depend
// on their number.
type Content struct {
	Len   uint32 // the number of messages and marks
	Marks uint32 // the number of marks; see Connections
	First uint32 // the next message or mark
	Rest  uint32 // the content without it

	copies uint32 // the number of copies of First at the front
	behind uint32 // the content without them
	broken uint32 // the content up to its last mark
}

// AppendMessages appends the messages and marks of a content, the next one first.
func (q *Queue) AppendMessages(to stateset.Network, content uint32) stateset.Network {
	for content != 0 {
		c := &q.Contents[content]
		to = append(to, stateset.CopiesOf(c.First, int(c.copies)))
		content = c.behind
	}
	return to
}

// Messages returns the messages of a content, the next one first, and repeats copies.
func (q *Queue) Messages(content uint32) []uint32 { return q.AppendMessages(nil, content).List(nil) }

// ends contains the sender and receiver of a queue.
type ends struct{ from, to model.ID }

func (t *Table) queueBetween(e ends) int {
	if q, known := t.queues[e]; known {
		return q
	}
	q := len(t.Queues)
	t.queues[e] = q
	t.Queues = append(t.Queues, Queue{From: e.from, To: e.to, Contents: []Content{{}}})
	return q
}

// Pushed returns the content of a message's queue after appending it, if it is known.
func (t *Table) Pushed(content, message uint32) (uint32, bool) { return t.pushed.get(content, message) }

// Push returns the content after appending a message. It also learns what appending the message to
// the rest of the content gives: the search can skip the order of moves in which the receiver takes
// a message first, but needs all moves to judge infinite runs.
func (t *Table) Push(queue int, content, message uint32) uint32 {
	q := &t.Queues[queue]
	if n, known := t.Pushed(content, message); known {
		return n
	}
	// Each content is the result of only one call: that for its last message and the content before it. So this one is new.
	pushed := Content{Len: 1, First: message, copies: 1}
	if content != 0 {
		old := q.Contents[content]
		pushed = q.prepended(old.First, t.Push(queue, old.Rest, message))
	}
	n := uint32(len(q.Contents))
	pushed.Marks, pushed.broken = q.Contents[content].Marks, q.Contents[content].broken
	if t.IsSignal(message) {
		pushed.Marks, pushed.broken = pushed.Marks+1, n
	}
	q.Contents = append(q.Contents, pushed)
	t.pushed.add(content, message, n)
	t.Results++
	t.Contents++
	t.Log.addPushed(t, queue, content, message)
	return n
}

// prepended returns the content that has a message in front of another content, which is not empty.
func (q *Queue) prepended(message, rest uint32) Content {
	r := &q.Contents[rest]
	if r.First == message {
		return Content{Len: r.Len + 1, First: message, Rest: rest, copies: r.copies + 1, behind: r.behind}
	}
	return Content{Len: r.Len + 1, First: message, Rest: rest, copies: 1, behind: rest}
}
