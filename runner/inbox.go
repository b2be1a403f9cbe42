package runner

import (
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// event is a step that waits for the loop. Its cause is a message from another agent, or a client's
// request.
type event struct {
	step tracelog.Step // has no move if it is a request for the status

	// done is called by the loop when the step is durable, or with ErrDisabled or ErrBusy. It is nil for
	// messages of agents.
	done func(err error)

	// After latest, a request is refused with ErrBusy, because its answer would come too late. Zero means never.
	latest time.Time
}

func (e event) isOverdue() bool { return !e.latest.IsZero() && time.Now().After(e.latest) }

func (e event) size() int {
	switch {
	case e.step.Message != nil:
		return len(e.step.Message.Body)
	case e.step.Value != nil:
		return len(*e.step.Value)
	}
	return 0
}

// maxRequests is the maximum length of the queue of requests.
const maxRequests = 1024

// inbox contains the events that wait for the loop. Each sender has its own queue, so that many
// messages from one do not delay the others. It is safe for concurrent use.
type inbox struct {
	mu      sync.Mutex
	senders []sender // index i-1 is agent i; the last is for all clients
	turn    int      // the next queue to read

	wake chan struct{} // has a token if there are new events
}

type sender struct {
	queue[event]
	incarnation, number int // of the last packet
}

func newInbox(sys *model.System) *inbox {
	return &inbox{senders: make([]sender, len(sys.Agents)+1), wake: make(chan struct{}, 1)}
}

// receive adds the messages of a packet, unless a newer packet has arrived. Messages of the agent
// to itself have number 0, and are always accepted. A node that has lost its disk can use an
// incarnation again, but the numbers of its packets always grow. dropped counts the messages that are lost.
func (b *inbox) receive(from model.ID, incarnation, number int, events ...event) (isNew bool, dropped int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := &b.senders[from-1]
	if number > 0 && incarnation <= s.incarnation && number <= s.number {
		if number < s.number {
			dropped = len(events)
		}
		return false, dropped
	}
	s.incarnation, s.number = incarnation, number
	for _, e := range events {
		s.insert(len(s.waiting), e)
		dropped += s.trim()
	}
	wake(b.wake)
	return true, dropped
}

// clear removes the messages of a sender.
func (b *inbox) clear(from model.ID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.senders[from-1].queue = queue[event]{}
}

// request adds a client's request. It returns false if the queue is full, or too slow for the request.
func (b *inbox) request(e event) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	clients := &b.senders[len(b.senders)-1]
	if len(clients.waiting) >= maxRequests || clients.bytes > maxWaitingBytes {
		return false
	}
	if !e.latest.IsZero() && len(clients.waiting) > 0 && clients.waiting[0].isOverdue() {
		return false
	}
	clients.insert(len(clients.waiting), e)
	wake(b.wake)
	return true
}

// pop removes the next event that the agent accepts, taking the senders in turn. On an ordered
// network, a message that is not accepted delays the messages behind it. Clients are not ordered.
func (b *inbox) pop(ordered bool, accepts func(*tracelog.Step) bool) (e event, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for range b.senders {
		s := &b.senders[b.turn]
		b.turn = (b.turn + 1) % len(b.senders)
		for i := range s.waiting {
			if accepts(&s.waiting[i].step) {
				return s.take(i), true
			}
			if ordered && s != &b.senders[len(b.senders)-1] {
				break
			}
		}
	}
	return event{}, false
}
