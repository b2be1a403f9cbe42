package link

import (
	"slices"

	"github.com/caulk-go/caulk/runner/internal/breaks"
)

// The maximum length of a queue from or to one agent, in messages and bytes.
const (
	maxWaiting      = 4096
	maxWaitingBytes = 16 << 20
)

// queue contains the messages that wait for the agent, or for the transport.
type queue[T interface{ Size() int }] struct {
	waiting []T
	bytes   int

	// throughLarge is the number of messages up to and including the newest large one, or 0 if none
	// is large. Without it, trim would read all of a full queue for each new message.
	throughLarge int

	// Only addOn uses these.
	connection breaks.Number // of the last message
	added      int           // the messages of that connection, also those that have left
	hasGap     bool          // one of them was dropped
}

func isLarge(size int) bool { return size > maxWaitingBytes/2 }

func (q *queue[T]) insert(i int, m T) {
	q.waiting = slices.Insert(q.waiting, i, m)
	q.bytes += m.Size()
	switch {
	case i < q.throughLarge:
		q.throughLarge++
	case isLarge(m.Size()):
		q.throughLarge = i + 1
	}
}

func (q *queue[T]) take(i int) T {
	m := q.waiting[i]
	copy(q.waiting[1:], q.waiting[:i])
	clear(q.waiting[:1])
	q.waiting, q.bytes = q.waiting[1:], q.bytes-m.Size()
	if i < q.throughLarge {
		q.throughLarge--
	}
	// If m was the newest large message, an earlier one takes its place.
	for q.throughLarge > 0 && !isLarge(q.waiting[q.throughLarge-1].Size()) {
		q.throughLarge--
	}
	return m
}

// isTooLong does not count the size of the newest large message: under load, a snapshot would
// otherwise never get through.
func (q *queue[T]) isTooLong() bool {
	limit := maxWaitingBytes
	if q.throughLarge > 0 {
		limit += q.waiting[q.throughLarge-1].Size()
	}
	return len(q.waiting) > maxWaiting || q.bytes > limit
}

// trim drops the oldest messages while the queue is too long. The newest large message remains.
func (q *queue[T]) trim() (dropped int) {
	for ; q.isTooLong(); dropped++ {
		if q.throughLarge == 1 {
			q.take(1)
		} else {
			q.take(0)
		}
	}
	return dropped
}

// addOn appends a message of a connection that a loss breaks. Nothing arrives after a gap, so a
// full queue keeps the oldest messages of the connection, and drops all later ones.
func (q *queue[T]) addOn(connection breaks.Number, m T) (dropped int) {
	if connection != q.connection {
		q.connection, q.added, q.hasGap = connection, 0, false
	}
	if q.hasGap {
		return 1
	}
	q.insert(len(q.waiting), m)
	q.added++
	for ; q.isTooLong() && len(q.waiting) > q.added; dropped++ {
		q.take(0) // it is of an earlier connection
	}
	if q.isTooLong() {
		q.take(len(q.waiting) - 1)
		q.hasGap = true
		dropped++
	}
	return dropped
}

// isAtGap reports whether all messages before a gap have left.
func (q *queue[T]) isAtGap() bool { return q.hasGap && len(q.waiting) == 0 }
