package local

import (
	"encoding/binary"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Queue is a queue of an ordered network, between two agents. Its contents have numbers; 0 is the
// empty queue.
type Queue struct {
	From, To model.ID
	Contents []Content

	numbers map[string]uint32
}

// Content contains the messages in a queue, the next one first.
type Content struct {
	Messages []uint32
	Rest     uint32 // the content without the first message
}

// ends contains the sender and receiver of a queue.
type ends struct{ from, to model.ID }

func (t *Table) queueBetween(e ends) int {
	if q, known := t.queues[e]; known {
		return q
	}
	q := len(t.Queues)
	t.queues[e] = q
	t.Queues = append(t.Queues, Queue{From: e.from, To: e.to, numbers: map[string]uint32{"": 0}, Contents: []Content{{}}})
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
	if content != 0 {
		t.Push(queue, q.Contents[content].Rest, message)
	}
	n := q.numberOf(append(slices.Clone(q.Contents[content].Messages), message))
	t.pushed.add(content, message, n)
	t.Results++
	t.Log.addPushed(t, queue, content, message)
	return n
}

// numberOf returns the number of a content. It also assigns numbers to all suffixes.
func (q *Queue) numberOf(messages []uint32) uint32 {
	var key []byte
	for _, m := range messages {
		key = binary.AppendUvarint(key, uint64(m))
	}
	if n, known := q.numbers[string(key)]; known {
		return n
	}
	rest := q.numberOf(messages[1:])
	n := uint32(len(q.Contents))
	q.numbers[string(key)] = n
	q.Contents = append(q.Contents, Content{Messages: messages, Rest: rest})
	return n
}
