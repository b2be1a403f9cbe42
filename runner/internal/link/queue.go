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
}

func (q *queue[T]) insert(i int, m T) {
	q.waiting = slices.Insert(q.waiting, i, m)
	q.bytes += m.Size()
}

func (q *queue[T]) take(i int) T {
	m := q.waiting[i]
	copy(q.waiting[1:], q.waiting[:i])
	clear(q.waiting[:1])
	q.waiting, q.bytes = q.waiting[1:], q.bytes-m.Size()
	return m
}

// trim drops the oldest messages while the queue is too long. The newest large message remains, and
// its size does not count: under load, a snapshot would otherwise never get through.
func (q *queue[T]) trim() (dropped int) {
	if len(q.waiting) <= maxWaiting && q.bytes <= maxWaitingBytes {
		return 0
	}
	large, limit := -1, maxWaitingBytes
	for i, m := range q.waiting {
		if m.Size() > maxWaitingBytes/2 {
			large, limit = i, maxWaitingBytes+m.Size()
		}
	}
	for ; len(q.waiting) > maxWaiting || q.bytes > limit; dropped++ {
		if large == 0 {
			q.take(1)
		} else {
			q.take(0)
			large--
		}
	}
	return dropped
}
