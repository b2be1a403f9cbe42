package link

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/delivery"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/timers"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// The times and sizes of a link.
const (
	minPause   = 20 * time.Millisecond // after an error of the transport; doubles with each further error
	MaxPause   = roster.DisputeTime / 3
	drainTime  = 200 * time.Millisecond // a stopped node sends waiting messages for at most this time
	greetTime  = 500 * time.Millisecond // a new process waits for at most this time for what its peers know of it
	outageTime = 3 * time.Second        // a peer that cannot be reached for longer is named in the log
	packetSize = 1 << 20                // the maximum size of a packet with several messages

	maxNumbers  = 4 * binary.MaxVarintLen64 // what a packet needs for a message, besides its body
	maxOverhead = 16 << 10                  // and for its head
)

// link queues the messages to one agent until the transport accepts them.
type link struct {
	n        *Net
	to       model.ID
	codec    wire.Codec
	wake     chan struct{}
	greeted  chan struct{}             // is closed after the first attempt
	triedAt  atomic.Pointer[time.Time] // when that began
	owesBeat atomic.Bool

	heardAt atomic.Int64 // the time of the last packet of the peer

	// Only run uses these.
	sentAt         time.Time // when the last attempt began
	unreachedSince time.Time // the first of the attempts that have failed in a row
	isReported     bool      // the log has them
	usedConnection breaks.Number
	connectedAt    time.Time     // when the link began to use that connection
	grace          time.Duration // see showGap

	mu                  sync.Mutex
	queue[wire.Message]                     // sorted by due
	answers             queue[wire.Message] // to clients; they are apart, so that they displace no messages
	pending             *packet             // until the transport has accepted it
	numbers             delivery.Sender
	position            breaks.Position // of the next message of the agent
	dropped             int
	heard               peerVersion
	entrance            delivery.Entrance
	echo                int // the question in the last packet that Node.Receive has had of the peer
	owesGreeting        bool
	failing             bool // the last call of Send returned an error
	connected           bool // see PeerStatus
}

func newLink(n *Net, to model.ID) *link {
	return &link{
		n: n, to: to, codec: wire.NewCodec(n.identity(to), n.c.Dialect),
		wake: make(chan struct{}, 1), greeted: make(chan struct{}),
	}
}

// deliver queues a message. Call notify afterwards.
func (l *link) deliver(m wire.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	m.Position = l.place(m)
	dropped := l.enqueue(m)
	if dropped > 0 {
		l.dropped += dropped
		l.n.reportDrop("messages to agent %d are dropped: too many wait for it", l.to)
	}
}

func (l *link) enqueue(m wire.Message) (dropped int) {
	if l.n.NoticesLosses(l.to) {
		return l.addOn(m.Position.Connection, m)
	}
	at := len(l.waiting)
	for at > 0 && m.Due.Before(l.waiting[at-1].Due) { // only if messages can overtake each other
		at--
	}
	l.insert(at, m)
	return l.trim()
}

// place returns the position of the agent's next message. The caller holds the lock.
func (l *link) place(m wire.Message) breaks.Position {
	at := l.position.On(m.Position.Connection)
	l.position = at.Next()
	return at
}

// skip leaves a gap in the place of a message.
func (l *link) skip(m wire.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.place(m)
	l.beatNow()
}

// deliverAnswer queues a message to a client that can wait at the peer. Call notify afterwards.
func (l *link) deliverAnswer(m wire.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answers.insert(len(l.answers.waiting), wire.Message{To: m.To, Body: m.Body, Request: m.Request})
	l.n.DropAnswers(l.answers.trim(), "too many wait for another node")
}

// clear removes the queued messages.
func (l *link) clear() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dropped += l.unsent()
	l.queue, l.pending, l.numbers = queue[wire.Message]{}, nil, delivery.Sender{Number: l.numbers.Number}
}

// unsent returns the number of messages that the transport has not accepted yet. The caller holds the lock.
func (l *link) unsent() int {
	if l.pending == nil {
		return len(l.waiting)
	}
	return len(l.waiting) + len(l.pending.messages)
}

func (l *link) hasMessages() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.unsent() > 0
}

// notify starts the transmission of queued messages. It never blocks.
func (l *link) notify() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.waiting)+len(l.answers.waiting) > 0 {
		timers.Wake(l.wake)
	}
}

// run sends one packet after another, and repeats each until the transport accepts it.
func (l *link) run(ctx context.Context) {
	greeted := sync.OnceFunc(func() { close(l.greeted) })
	greetAfter, pause := minPause, minPause
	for ctx.Err() == nil {
		l.paceConnections(ctx)
		owesBeat := l.owesBeat.Swap(false) // first, so that the packet has the news
		p, wait := l.next()
		if p.isEmpty() {
			if owesBeat || l.untilBeat() <= 0 {
				l.beginBeat()
				greetAfter = minPause
			}
			if l.needsGreeting() {
				l.greet(ctx, p.text)
				wait = min(wait, greetAfter)
				greetAfter = min(2*greetAfter, MaxPause)
			}
			greeted()
			timers.Sleep(ctx, min(wait, l.untilBeat()), l.wake)
			continue
		}
		isDone := l.sent(p, l.send(ctx, p.text))
		greeted()
		if isDone {
			pause = minPause
			l.showGap(ctx)
			if owesBeat { // a gap can follow the messages of this packet
				l.beatNow()
			}
			continue
		}
		timers.Sleep(ctx, min(pause, l.untilBeat()), nil)
		pause = min(2*pause, MaxPause)
	}
}

// send passes a packet to the transport, and logs each outage of the peer's address that is longer than a restart.
func (l *link) send(ctx context.Context, packet []byte) error {
	began := time.Now()
	l.sentAt = began
	if l.n.NoticesLosses(l.to) && l.n.c.IsCut(l.to) {
		return errCut
	}
	address := l.n.c.Peers[l.to]
	if address != "" || l.n.c.Transport != nil {
		l.triedAt.CompareAndSwap(nil, &began)
	}
	err := l.n.Transport.Send(ctx, l.to, packet)
	failure, isUnreached := errors.AsType[*url.Error](err)
	switch {
	case address == "", ctx.Err() != nil:
	case !isUnreached:
		if l.isReported {
			l.n.c.Log.With("peer", l.to).Printf("agent %d at %s can be reached again", l.to, address)
		}
		l.unreachedSince, l.isReported = time.Time{}, false
	case l.unreachedSince.IsZero():
		l.unreachedSince = began
	case !l.isReported && time.Since(l.unreachedSince) > outageTime:
		l.n.c.Log.With("peer", l.to).Logf(slog.LevelWarn, "agent %d cannot be reached at %s: %.200v; start it, or give this node its new address", l.to, address, failure.Err)
		l.isReported = true
	}
	return err
}

// mustGreet makes the link send the stamps soon, even if it has no messages.
func (l *link) mustGreet() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.owesGreeting = true
	timers.Wake(l.wake)
}

// loadEntrance returns what the node knows now of the address of the peer.
func (l *link) loadEntrance() delivery.Entrance {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entrance
}

// getsHeartbeats reports whether the peer's packets keep arriving, in a system whose nodes expect that.
func (l *link) getsHeartbeats() bool {
	return l.n.connections != nil && time.Since(time.Unix(0, l.heardAt.Load())) < l.n.c.DisconnectAfter
}

// needsGreeting reports whether the agent has an address at which it has not answered, or has to hear the stamps
// or the answer of this node. A Transport of the user gets a packet without messages only in the second case.
func (l *link) needsGreeting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	isOwed := l.owesGreeting || l.n.c.Roster.IsDisputed(l.to)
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

// packet is a packet that the link sends. Its messages have the same incarnation and addressee.
type packet struct {
	messages, answers []wire.Message
	text              []byte // of the last attempt
}

func (p *packet) isEmpty() bool { return len(p.messages)+len(p.answers) == 0 }

// next returns the packet to repeat, or one with the messages that are due. If there are none, it also returns the time to wait.
func (l *link) next() (p *packet, wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p = l.pending
	if p == nil {
		p, wait = l.fill()
	}
	if !p.isEmpty() {
		l.pending = p
	}
	l.numbers = l.numbers.Attempt(int(time.Now().UnixNano()), l.n.c.Roster.RunOf(l.to))
	p.text = l.encode(p)
	return p, wait
}

// fill takes what is due from the queues.
func (l *link) fill() (p *packet, wait time.Duration) {
	p = &packet{}
	if len(l.n.c.Roster.Accusers()) > 0 { // the node takes no part
		return p, WaitPause
	}
	size := len(l.n.c.Dialect.Schema) + l.n.sizeOfConnections()
	limit := l.n.roomOfPacket(l.to)
	hasRoom := func(m wire.Message) bool { return p.isEmpty() || size+m.Size() < limit }
	now, wait := time.Now(), time.Hour // or until notify
	isHeld := l.n.connections != nil && l.n.Runs().ends[l.to-1].holdsMessages()
	for !isHeld && len(l.waiting) > 0 && hasRoom(l.waiting[0]) {
		m := l.waiting[0]
		if left := m.Due.Sub(now); left > 0 {
			wait = left
			break
		}
		if !p.isEmpty() && !l.canFollow(p.messages[len(p.messages)-1], m) {
			break
		}
		p.messages = append(p.messages, l.take(0))
		size += m.Size() + maxNumbers
	}
	for len(l.answers.waiting) > 0 && hasRoom(l.answers.waiting[0]) {
		size += l.answers.waiting[0].Size() + maxNumbers
		p.answers = append(p.answers, l.answers.take(0))
	}
	return p, wait
}

// canFollow reports whether b can come after a in one packet.
func (l *link) canFollow(a, b wire.Message) bool {
	hasGap := l.n.connections != nil && b.Position != a.Position.Next()
	return !hasGap && a.Incarnation == b.Incarnation && a.Addressee == b.Addressee
}

// encode returns the text of a packet, with the present stamps.
func (l *link) encode(p *packet) []byte {
	h, incarnation := l.n.ownLinkHead(), l.n.c.Roster.Incarnation()
	s := l.numbers
	h.Previous, h.IsRepeat, h.ToRun, h.RetriedAt = s.Previous, s.IsRepeat, s.ToRun, s.RetriedAt
	if len(p.messages) > 0 {
		h.Addressee, incarnation = p.messages[0].Addressee, p.messages[0].Incarnation
	}
	h.First = l.firstPosition(p)
	h.Question, h.Answer = l.entrance.Question, l.echo
	head := wire.Head{From: l.n.c.Self, Incarnation: incarnation, Number: s.Number, Link: h}
	needsLinkHead := h.Question != 0 || h.Answer != 0 || l.getsHeartbeats()
	if needsLinkHead || !l.n.c.Roster.IsOld(l.to) || l.n.c.Transport != nil { // with HTTP, the response shows when the peer gets a port
		head.Stamps = l.n.c.Roster.Tell(l.to)
	}
	return l.codec.Encode(head, slices.Concat(p.messages, p.answers)...)
}

// firstPosition returns that of the first message that is neither sent nor lost.
func (l *link) firstPosition(p *packet) breaks.Position {
	switch {
	case len(p.messages) > 0:
		return p.messages[0].Position
	case len(l.waiting) > 0:
		return l.waiting[0].Position
	}
	return l.position
}

// sent records the result of sending a packet, and reports whether to continue with the next one.
func (l *link) sent(p *packet, err error) (isDone bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failing, l.connected = err != nil, err == nil
	canBeSmaller := len(p.messages)+len(p.answers) > 1 && !l.numbers.IsRepeat
	if err != nil {
		// Answers are sent only once, because they soon come too late.
		l.n.DropAnswers(len(p.answers), "the node of its client cannot be reached")
		p.answers = nil
	}
	switch {
	case l.pending != p, len(p.messages) == 0: // it was cleared, or had only answers
	case err == nil:
		l.numbers = l.numbers.Accepted()
	case errors.Is(err, errTooLarge) && canBeSmaller:
		// No attempt has arrived, so the messages can go into smaller packets.
		for i, m := range p.messages {
			l.insert(i, m)
		}
		l.numbers = l.numbers.Abandoned()
	case errors.Is(err, errTooLarge):
		l.n.reportDrop("messages to agent %d are dropped: they are too large for it, or for its proxy", l.to)
		fallthrough
	case errors.Is(err, errLost):
		l.dropped += len(p.messages)
		l.numbers = l.numbers.Abandoned()
	default:
		l.numbers = l.numbers.Failed(l.n.claimsUndelivered(err))
		return false
	}
	l.pending = nil
	return true
}

func (l *link) isSending() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return (l.pending != nil || len(l.waiting)+len(l.answers.waiting) > 0) && !l.failing
}

// claimsUndelivered reports whether an error of Transport.Send says that the packet has not
// arrived.
func (n *Net) claimsUndelivered(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	failsToConnect := isOfNetwork && failure.Op == "dial"
	return failsToConnect || errors.Is(err, n.c.ErrStopped)
}
