package runner

import (
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// event is a step that waits for the loop. Its cause is a message from another agent, or a client's
// request.
type event struct {
	step tracelog.Step // has no move if it is a request for the status

	// done is called by the loop when the step is durable, or with ErrDisabled. It is nil for
	// messages of agents.
	done func(err error)
}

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
	dropped int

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
// incarnation again, but the numbers of its packets always grow.
func (b *inbox) receive(from model.ID, incarnation, number int, events ...event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := &b.senders[from-1]
	if number > 0 && incarnation <= s.incarnation && number <= s.number {
		return
	}
	s.incarnation, s.number = incarnation, number
	for _, e := range events {
		s.insert(len(s.waiting), e)
		b.dropped += s.trim()
	}
	wake(b.wake)
}

// request adds a client's request. It returns false if the queue is full.
func (b *inbox) request(e event) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	clients := &b.senders[len(b.senders)-1]
	if len(clients.waiting) >= maxRequests || clients.bytes > maxWaitingBytes {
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

func (b *inbox) lost() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.dropped
}
