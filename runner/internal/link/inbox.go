package link

import (
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Event is a step that waits for the loop. Its cause is a message from another agent, or a client's
// request.
type Event struct {
	Step   tracelog.Step // has no move if it is a request for the status
	origin origin

	// Done is called by the loop when the step is durable, or with ErrDisabled or ErrBusy. It is nil for
	// messages of agents.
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

	hasArrival bool          // a message of a peer has arrived since takeArrival
	held       chan struct{} // while the storage has a seal; it is closed when that is removed
}

type sender struct {
	queue[Event]
	lastPacket
	isHeld bool // messages have arrived under a seal
}

// lastPacket is what a node remembers of the packets of a peer.
type lastPacket struct {
	Incarnation int  `json:"incarnation"`
	Number      int  `json:"number"`
	IsUncertain bool `json:"uncertain,omitempty"` // an earlier run can have received later packets
}

func newInbox(sys *model.System) *Inbox {
	return &Inbox{senders: make([]sender, len(sys.Agents)+1), Wake: make(chan struct{}, 1)}
}

// receipt says what has become of a packet.
type receipt struct {
	isNew      bool // it is neither a repetition nor late
	isDoubtful bool // an earlier run can have had it, so its messages are dropped
	hasGap     bool // an earlier packet with messages has not arrived
	dropped    int  // messages that are lost
}

// receive adds the messages of a packet, unless a newer packet has arrived. A node that has lost its disk can use an
// incarnation again, but the numbers of its packets always grow.
func (b *Inbox) receive(h arrival, events ...Event) (r receipt) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := &b.senders[h.From-1]
	if h.Incarnation <= s.Incarnation && h.Number <= s.Number {
		if h.Number < s.Number && !h.Link.IsKnown { // otherwise it is a late copy, or has left a gap
			r.dropped = len(events)
		}
		return r
	}
	isFirstSinceLoss := s.IsUncertain && s.Number == 0
	r = receipt{isNew: true, hasGap: h.Link.Previous > s.Number && !isFirstSinceLoss}
	// The sender has finished all earlier packets before it addresses this run.
	s.lastPacket = lastPacket{h.Incarnation, h.Number, s.IsUncertain && !h.isToThisRun}
	if s.IsUncertain && h.mayBeSeen {
		r.isDoubtful, r.dropped = true, len(events)
		return r
	}
	if len(events) > 0 {
		b.hasArrival, s.isHeld = true, b.held != nil
	}
	r.dropped = b.add(s, events)
	return r
}

// add appends events to a queue, and returns how many it has dropped to make room. The caller holds the lock.
func (b *Inbox) add(s *sender, events []Event) (dropped int) {
	for _, e := range events {
		s.insert(len(s.waiting), e)
		dropped += s.trim()
	}
	timers.Wake(b.Wake)
	return dropped
}

// loopBack adds a message of the agent to itself.
func (b *Inbox) loopBack(e Event) (dropped int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.add(&b.senders[e.Step.Message.From-1], []Event{e})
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
}

// sealed returns the messages of a peer, and its last packet.
func (b *Inbox) sealed(from model.ID) sealedSender {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := sealedSender{lastPacket: b.senders[from-1].lastPacket}
	for _, e := range b.senders[from-1].waiting {
		s.Waiting = append(s.Waiting, sealedMessage{*e.Step.Message.Ref, e.Step.Message.Body})
	}
	return s
}

// restore is the inverse of sealed.
func (b *Inbox) restore(from model.ID, last lastPacket, events []Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.senders[from-1].lastPacket = last
	b.hasArrival = b.hasArrival || len(events) > 0
	b.add(&b.senders[from-1], events)
}

// takeArrival reports whether a message of a peer has arrived since its last call.
func (b *Inbox) takeArrival() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	hasArrival := b.hasArrival
	b.hasArrival = false
	return hasArrival
}

// holdIfEmpty holds back the confirmations of packets until release, unless it already does, or a message of an agent waits.
func (b *Inbox) holdIfEmpty() (isHeld bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	hasMessages := func(s sender) bool { return len(s.waiting) > 0 }
	if b.held != nil || slices.ContainsFunc(b.senders[:len(b.senders)-1], hasMessages) {
		return false
	}
	b.held = make(chan struct{})
	return true
}

func (b *Inbox) release() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.held != nil {
		close(b.held)
	}
	b.held = nil
	for i := range b.senders {
		b.senders[i].isHeld = false
	}
}

// holding returns a channel that is closed when the packets of a peer may be confirmed, or nil if they may be now.
func (b *Inbox) holding(from model.ID) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.senders[from-1].isHeld {
		return nil
	}
	return b.held
}

// Request adds a client's request. It returns false if the queue is full, or too slow for the request.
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
	}
	return Event{}, false
}
