package link

import "slices"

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

// trim drops the oldest messages while the queue is too long. The newest large message remains, and
// its size does not count: under load, a snapshot would otherwise never get through.
func (q *queue[T]) trim() (dropped int) {
	limit := maxWaitingBytes
	if q.throughLarge > 0 {
		limit += q.waiting[q.throughLarge-1].Size()
	}
	for ; len(q.waiting) > maxWaiting || q.bytes > limit; dropped++ {
		if q.throughLarge == 1 {
			q.take(1)
		} else {
			q.take(0)
		}
	}
	return dropped
}
