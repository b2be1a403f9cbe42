package link

import (
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/delivery"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Event is a step that waits for the loop. Its cause is a message from another agent, or a client's
// request.
type Event struct {
	Step       tracelog.Step // has no move if it is a request for the status
	origin     origin
	connection *breaks.Number // of its message; nil unless an end has the method Disconnected

	hasLostField bool // the conversion of its message has skipped an optional field

	// Done is called by the loop when the step is durable, or with ErrDisabled or ErrBusy. It is
	// nil for messages of agents that nodes run, which alone reset timers.
	Done func(err error)

	// After latest, a request is refused with ErrBusy, because its answer would come too late. Zero means never.
	Latest time.Time
}

// IsOverdue reports whether the time Latest has passed.
func (e Event) IsOverdue() bool { return !e.Latest.IsZero() && time.Now().After(e.Latest) }

// Size returns the size of the message or value.
func (e Event) Size() int {
	switch {
	case e.Step.Message != nil:
		return len(e.Step.Message.Body)
	case e.Step.Value != nil:
		return len(*e.Step.Value)
	}
	return 0
}

// maxRequests is the maximum length of the queue of requests.
const maxRequests = 1024

// Inbox contains the events that wait for the loop. Each sender has its own queue, so that many
// messages from one do not delay the others. It is safe for concurrent use.
type Inbox struct {
	mu      sync.Mutex
	senders []sender // index i-1 is agent i; the last is for all clients
	turn    int      // the next queue to read

	Wake chan struct{} // has a token if there are new events

	seal delivery.Seal // is here because it must change together with the queues
	held chan struct{} // is closed when the stored seal is removed; nil if no packet waits for that
}

type sender struct {
	queue[Event]
	delivery.Receiver

	onDrained func() // Pop calls it once, when the agent takes nothing more from the queue; or nil
}

func newInbox(sys *model.System) *Inbox {
	return &Inbox{senders: make([]sender, len(sys.Agents)+1), Wake: make(chan struct{}, 1)}
}

// receipt says what has become of a packet.
type receipt struct {
	from        model.ID
	fate        delivery.Fate
	hasGap      bool
	isUncertain bool            // see delivery.Receiver
	displaced   int             // older messages that were dropped to make room
	held        <-chan struct{} // is closed when the packet may be confirmed; nil: it may be now
}

// receive adds the messages of a packet, if package delivery says so. The caller holds the lock.
func (b *Inbox) receive(from model.ID, p delivery.Packet, run delivery.Run, events ...Event) receipt {
	s, r := &b.senders[from-1], receipt{from: from}
	s.Receiver, r.fate, r.hasGap = s.Receive(p, run)
	r.isUncertain = s.IsUncertain
	if len(events) == 0 {
		return r
	}
	b.seal = b.seal.Arrive()
	if b.seal.MayBeStored && b.held == nil {
		b.held = make(chan struct{})
	}
	r.held = b.held
	if r.fate == delivery.Taken || r.fate == delivery.Believed {
		r.displaced = s.add(events...)
	}
	timers.Wake(b.Wake)
	return r
}

// add appends events to a queue, and returns how many it has dropped to make room.
func (s *sender) add(events ...Event) (dropped int) {
	for _, e := range events {
		s.insert(len(s.waiting), e)
		dropped += s.trim()
	}
	return dropped
}

// add adds a message that comes in no packet: from the agent itself, or from a stand-in.
func (b *Inbox) add(e Event) (dropped int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.addLocked(e)
}

func (b *Inbox) addLocked(e Event) (dropped int) {
	timers.Wake(b.Wake)
	return b.senders[e.Step.Message.From-1].add(e)
}

// clear removes the messages of a sender.
func (b *Inbox) clear(from model.ID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.senders[from-1].queue = queue[Event]{}
}

// Forget records that an earlier run can have received any packets.
func (b *Inbox) Forget() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range b.senders {
		b.senders[i].IsUncertain = true
	}
	b.seal = b.seal.Arrive() // a stored seal has the former numbers, so it must go
}

// Request adds a client's request. It returns false if the queue is full, or too slow for the
// request.
func (b *Inbox) Request(e Event) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	clients := &b.senders[len(b.senders)-1]
	if len(clients.waiting) >= maxRequests || clients.bytes > maxWaitingBytes {
		return false
	}
	if !e.Latest.IsZero() && len(clients.waiting) > 0 && clients.waiting[0].IsOverdue() {
		return false
	}
	clients.insert(len(clients.waiting), e)
	timers.Wake(b.Wake)
	return true
}

// Pop removes the next event that the agent accepts, taking the senders in turn. On an ordered
// network, a message that is not accepted delays the messages behind it. Clients are not ordered.
func (b *Inbox) Pop(ordered bool, accepts func(*Event) bool) (e Event, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for range b.senders {
		s := &b.senders[b.turn]
		b.turn = (b.turn + 1) % len(b.senders)
		for i := range s.waiting {
			if accepts(&s.waiting[i]) {
				return s.take(i), true
			}
			if ordered && s != &b.senders[len(b.senders)-1] {
				break
			}
		}
		if s.onDrained != nil {
			s.onDrained()
			s.onDrained = nil
		}
	}
	return Event{}, false
}
