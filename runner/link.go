package runner

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
)

const (
	minPause   = 20 * time.Millisecond // after an error of the transport; doubles with each further error
	maxPause   = time.Second
	drainTime  = 200 * time.Millisecond // a stopped node sends waiting messages for at most this time
	greetTime  = 500 * time.Millisecond // a new process waits for at most this time for what its peers know of it
	outageTime = 3 * time.Second        // a peer that cannot be reached for longer is named in the log
	packetSize = 1 << 20                // the maximum size of a packet with several messages
)

// link queues the messages to one agent until the transport accepts them. It also injects the
// faults, so that they work with every transport.
type link struct {
	n       *Node
	to      model.ID
	prefix  []byte // the identity of the receiver
	wake    chan struct{}
	greeted chan struct{} // is closed after the first attempt

	// Only run uses these.
	unreachedSince time.Time // the first of the attempts that have failed in a row
	isReported     bool      // the log has them

	mu             sync.Mutex
	faults         injector
	queue[message]                // sorted by due
	answers        queue[message] // to clients; they are apart, so that they displace no messages
	dropped        int
	owesGreeting   bool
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
	request    int       // of an answer: the hash of the only request that can take it; 0: any
}

func (m message) size() int { return len(m.body) }

func newLink(n *Node, to model.ID) *link {
	return &link{
		n: n, to: to, prefix: n.identity(packetFormat, to).prefix(), faults: newInjector(&n.c, to),
		wake: make(chan struct{}, 1), greeted: make(chan struct{}),
	}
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
	if dropped := l.trim(); dropped > 0 {
		l.dropped += dropped
		l.n.logDrop("messages to agent %d are dropped: too many wait for it", l.to)
	}
}

// deliverAnswer queues a message to a client that can wait at the peer. Call notify afterwards.
func (l *link) deliverAnswer(m message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answers.insert(len(l.answers.waiting), message{index: int(m.to), body: m.body, request: m.request})
	l.n.dropAnswers(l.answers.trim(), "too many wait for another node")
}

// clear removes the queued messages.
func (l *link) clear() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dropped += len(l.waiting)
	l.queue = queue[message]{}
}

// notify starts the transmission of queued messages. It never blocks.
func (l *link) notify() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.waiting)+len(l.answers.waiting) > 0 {
		wake(l.wake)
	}
}

// run sends one packet after another, and repeats each until the transport accepts it.
func (l *link) run(ctx context.Context) {
	greeted := sync.OnceFunc(func() { close(l.greeted) })
	greetAfter := minPause
	// Numbers start with the time, because an agent without a disk restarts with incarnation 0.
	for number := int(time.Now().UnixNano()); ctx.Err() == nil; number++ {
		p, wait := l.next(number)
		if p.isEmpty() {
			if l.needsGreeting() {
				l.greet(ctx, p.text)
				wait = min(wait, greetAfter)
				greetAfter = min(2*greetAfter, maxPause)
			}
			greeted()
			sleep(ctx, wait, l.wake)
			continue
		}
		pause := minPause
		for ctx.Err() == nil && !l.sent(&p, l.send(ctx, p.text)) {
			sleep(ctx, pause, nil)
			pause = min(2*pause, maxPause)
		}
	}
}

// send passes a packet to the transport, and logs each outage of the peer's address that is longer than a restart.
func (l *link) send(ctx context.Context, packet []byte) error {
	began := time.Now()
	err := l.n.transport.Send(ctx, l.to, packet)
	address := l.n.c.Peers[l.to]
	failure, isUnreached := errors.AsType[*url.Error](err)
	switch {
	case address == "", ctx.Err() != nil:
	case !isUnreached:
		if l.isReported {
			l.n.log.printf("agent %d at %s can be reached again", l.to, address)
		}
		l.unreachedSince, l.isReported = time.Time{}, false
	case l.unreachedSince.IsZero():
		l.unreachedSince = began
	case !l.isReported && time.Since(l.unreachedSince) > outageTime:
		l.n.log.printf("agent %d cannot be reached at %s: %.200v; start it, or give this node its new address", l.to, address, failure.Err)
		l.isReported = true
	}
	return err
}

// awaitGreetings lets the peers that run say whether this node has lost data, before it answers anybody.
func (n *Node) awaitGreetings() {
	ctx, cancel := context.WithTimeout(n.stopping, greetTime)
	defer cancel()
	for _, l := range n.links {
		if n.c.Peers[l.to] != "" {
			sleep(ctx, greetTime, l.greeted)
		}
	}
}

// mustGreet makes the link send the stamps soon, even if it has no messages.
func (l *link) mustGreet() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.owesGreeting = true
	wake(l.wake)
}

// needsGreeting reports whether the agent has an address at which it has not answered, or disagrees with this node
// about a stamp. A Transport of the user gets a packet without messages only in the second case.
func (l *link) needsGreeting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	isOwed := l.owesGreeting || l.n.roster.isDisputed(l.to)
	if l.n.c.Transport != nil {
		return isOwed
	}
	return l.n.c.Peers[l.to] != "" && (isOwed || !l.connected)
}

// greet sends a packet without messages, so that the status and the log of an idle node show
// whether the other one runs, and accepts this one.
func (l *link) greet(ctx context.Context, empty []byte) {
	err := l.send(ctx, empty)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.connected = err == nil
	l.owesGreeting = l.owesGreeting && err != nil
}

// packet is a packet that the link sends. Its answers come after its messages.
type packet struct {
	text              []byte
	messages, answers int
	answersAt         int // their offset in the text
}

func (p packet) isEmpty() bool { return p.messages+p.answers == 0 }

func (p packet) hasRoom(m message) bool { return p.isEmpty() || len(p.text)+len(m.body) < packetSize }

// next returns a packet with the messages that are due. If there are none, it also returns the time to wait.
func (l *link) next(number int) (p packet, wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	stamps, isOld := l.n.roster.tell(l.to)
	p.text = slices.Clip(l.prefix)
	if !isOld || l.n.c.Transport != nil { // with HTTP, the response shows when the peer is upgraded
		p.text = withField(l.prefix, stampsField, stamps)
	}
	p.text = appendNumbers(p.text, int(l.n.c.Self), l.n.roster.incarnation(), number)
	if l.n.waitError() != nil { // the node takes no part
		l.busy = false
		return p, waitPause
	}
	now, wait := time.Now(), time.Hour // or until notify
	for len(l.waiting) > 0 && p.hasRoom(l.waiting[0]) {
		if left := l.waiting[0].due.Sub(now); left > 0 {
			wait = left
			break
		}
		p.text = appendMessage(p.text, l.take(0))
		p.messages++
	}
	if isOld {
		l.n.dropAnswers(len(l.answers.waiting), "its client can be at a node of an earlier caulk: upgrade that node")
		l.answers = queue[message]{}
	}
	p.answersAt = len(p.text)
	for len(l.answers.waiting) > 0 && p.hasRoom(l.answers.waiting[0]) {
		p.text = appendMessage(p.text, l.answers.take(0))
		p.answers++
	}
	l.busy = !p.isEmpty()
	return p, wait
}

// sent records the result of sending a packet, and reports whether to continue with the next one.
func (l *link) sent(p *packet, err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failing, l.connected, l.busy = err != nil, err == nil, false
	if err == nil {
		return true
	}
	// Answers are sent only once: they soon come too late, and a node of an earlier release refuses them for ever.
	l.n.dropAnswers(p.answers, "the node of its client cannot be reached")
	p.text, p.answers = p.text[:p.answersAt], 0
	switch {
	case errors.Is(err, errLost):
		l.dropped += p.messages
	case l.n.c.System.Network == model.TCP && p.messages > 0:
		l.dropped += p.messages + len(l.waiting)
		l.queue = queue[message]{}
		l.n.logDrop("messages to agent %d are dropped with the connection", l.to)
	default:
		l.busy = p.messages > 0
	}
	return !l.busy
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
	return (l.busy || len(l.waiting)+len(l.answers.waiting) > 0) && !l.failing
}
