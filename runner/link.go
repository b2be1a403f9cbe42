package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
)

const (
	minPause   = 20 * time.Millisecond // after an error of the transport; doubles with each further error
	maxPause   = time.Second
	drainTime  = 200 * time.Millisecond // a stopped node sends waiting messages for at most this time
	packetSize = 1 << 20                // the maximum size of a packet with several messages
)

// link queues the messages to one agent until the transport accepts them. It also injects the
// faults, so that they work with every transport.
type link struct {
	n    *Node
	to   model.ID
	wake chan struct{}

	mu             sync.Mutex
	faults         injector
	queue[message] // sorted by due
	dropped        int
	busy           bool // the transport is sending a packet
	failing        bool // the last call of Send returned an error
	connected      bool // see PeerStatus
}

// message is a message to an agent or a client.
type message struct {
	seq, index int // the step that sent it, and its index in that step
	to         model.ID
	body       []byte
	due        time.Time // the link does not send it earlier
}

func (m message) size() int { return len(m.body) }

func newLink(n *Node, to model.ID) *link {
	return &link{n: n, to: to, faults: newInjector(&n.c, to), wake: make(chan struct{}, 1)}
}

// deliver queues a message. Call notify afterwards.
func (l *link) deliver(m message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m.due = range l.faults.copies(time.Now()) {
		at := len(l.waiting)
		for at > 0 && m.due.Before(l.waiting[at-1].due) { // only if messages can overtake each other
			at--
		}
		l.insert(at, m)
	}
	l.dropped += l.trim()
}

// notify starts the transmission of queued messages. It never blocks.
func (l *link) notify() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.waiting) > 0 {
		wake(l.wake)
	}
}

// run sends one packet after another, and repeats each until the transport accepts it.
func (l *link) run(ctx context.Context) {
	prefix := appendNumbers(l.n.identity(packetFormat, l.to).prefix(), int(l.n.c.Self), l.n.incarnation)
	greetAfter := minPause
	// Numbers start with the time, because an agent without a disk restarts with incarnation 0.
	for number := int(time.Now().UnixNano()); ctx.Err() == nil; number++ {
		empty := appendNumbers(slices.Clip(prefix), number)
		packet, wait := l.next(empty)
		if packet == nil {
			if l.needsGreeting() {
				l.greet(ctx, empty)
				wait = min(wait, greetAfter)
				greetAfter = min(2*greetAfter, maxPause)
			}
			sleep(ctx, wait, l.wake)
			continue
		}
		pause := minPause
		for ctx.Err() == nil && !l.sent(l.n.transport.Send(ctx, l.to, packet)) {
			sleep(ctx, pause, nil)
			pause = min(2*pause, maxPause)
		}
	}
}

// needsGreeting reports whether the agent has an address at which it has not answered. A Transport of
// the user gets only packets with messages.
func (l *link) needsGreeting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.connected && l.n.c.Peers[l.to] != ""
}

// greet sends a packet without messages, so that the status and the log of an idle node show
// whether the other one runs, and accepts this one.
func (l *link) greet(ctx context.Context, empty []byte) {
	err := l.n.transport.Send(ctx, l.to, empty)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.connected = err == nil
}

// next appends the messages that are due to a packet. If there are none, it returns nil and the
// time to wait.
func (l *link) next(packet []byte) ([]byte, time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, wait := time.Now(), time.Hour // or until notify
	for len(l.waiting) > 0 && (!l.busy || len(packet)+len(l.waiting[0].body) < packetSize) {
		if wait = l.waiting[0].due.Sub(now); wait > 0 {
			break
		}
		packet, l.busy = appendMessage(packet, l.take(0)), true
	}
	if !l.busy {
		return nil, wait
	}
	return packet, 0
}

// sent records the result of sending a packet, and reports whether to continue with the next one.
func (l *link) sent(err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failing = err != nil
	l.connected = err == nil && (l.n.c.Transport != nil || l.n.c.Peers[l.to] != "")
	if l.failing && l.n.c.System.Network == model.TCP { // with the connection, all messages are lost
		l.waiting, l.bytes, l.busy = nil, 0, false
		return true
	}
	l.busy = l.failing
	return !l.failing
}

// sleep waits for a duration, or until ctx or wake ends it.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	case <-wake:
	}
}

// drain waits for a short time until all queued messages are sent.
func (n *Node) drain() {
	ctx, cancel := context.WithTimeout(n.killed, drainTime)
	defer cancel()
	for ctx.Err() == nil && slices.ContainsFunc(n.links, (*link).isSending) {
		sleep(ctx, time.Millisecond, nil)
	}
}

func (l *link) isSending() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return (l.busy || len(l.waiting) > 0) && !l.failing
}
