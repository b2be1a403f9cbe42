package group

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/sys/deadline"
)

// member is one process in one search. It implements explorer.Group.
//
// Core NATS delivers the messages of a sender in order, but it can lose some if a connection
// breaks. So messages are numbered and acknowledged. If one is missing, or if a member is silent for too
// long, the search ends on all members with a *lostError.
type member struct {
	link  *link
	epoch uint32   // the number of the search
	ids   []string // of all members
	self  int

	ctx context.Context // done when the search ends; its cause is the first error
	end context.CancelCauseFunc

	mu       sync.Mutex
	changed  sync.Cond
	peers    []peer // by member
	patience time.Duration
}

// peer is what a member knows about another.
type peer struct {
	heard   time.Time
	there   bool // it has answered, so messages reach it
	unacked int  // number of messages that it has not acknowledged
	sent    uint32
	next    uint32   // the number of its next message
	parts   [][]byte // of the exchange that is arriving
	arrived [][]byte // complete exchanges, in order: at most two, because nobody can be further ahead
}

// lostError ends a search because a member is lost.
type lostError struct{ text string }

func (e *lostError) Error() string { return e.text }

// The kinds of messages between members.
const (
	ping = iota // asks for an ack; the number is that of the next part, and the data is the ID of the sender
	part        // of the data of an exchange
	last        // part
	ack         // the number is that of the next part, so a later one makes up for one that is lost
	lost        // the search cannot continue; the data is the reason
	fail        // the search fails; the data is the error
)

const (
	patience  = 15 * time.Second // how long a member can be silent
	maxPart   = 256 << 10
	inTransit = 32 << 20 // the number of bytes that can be on their way to a member
)

// newMember joins a search.
func newMember(l *link, epoch uint32, ids []string) *member {
	m := &member{link: l, epoch: epoch, ids: ids, self: slices.Index(ids, l.id), peers: make([]peer, len(ids)), patience: patience}
	m.changed.L = &m.mu
	m.ctx, m.end = context.WithCancelCause(context.Background())
	context.AfterFunc(m.ctx, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.changed.Broadcast()
	})
	for i := range m.peers {
		m.peers[i].heard, m.peers[i].there = time.Now(), i == m.self
	}
	l.member.Store(m)
	go m.watch()
	return m
}

// interruptedError means that the context was cancelled before the search has started.
type interruptedError struct {
	how string // see deadline.Stopped
	err error
}

func (e *interruptedError) Error() string { return e.how + " while waiting for other processes" }
func (e *interruptedError) Unwrap() error { return e.err }

// begin waits until all members have joined.
func (m *member) begin(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { m.end(&interruptedError{deadline.Stopped(ctx), ctx.Err()}) })()
	m.mu.Lock()
	defer m.mu.Unlock()
	for m.ctx.Err() == nil && slices.ContainsFunc(m.peers, func(p peer) bool { return !p.there }) {
		m.changed.Wait()
	}
	return context.Cause(m.ctx)
}

// watch asks the other members regularly whether they are still there, until this one leaves.
func (m *member) watch() {
	for n := 0; m.link.member.Load() == m; n++ {
		m.mu.Lock()
		for i := range m.peers {
			p := &m.peers[i]
			if i != m.self && time.Since(p.heard) > m.patience {
				m.end(&lostError{fmt.Sprintf("process %d does not answer", i+1)})
			}
			if i != m.self && (!p.there || n%10 == 0) {
				m.send(i, ping, p.sent, []byte(m.link.id))
			}
		}
		m.mu.Unlock()
		time.Sleep(100 * time.Millisecond)
	}
}

// hurry gives up sooner on a silent member, because the search should end. Members answer a ping
// each second, also while they compute.
func (m *member) hurry() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.patience = 3 * time.Second
}

// leave ends the participation in the search. If err is not nil, the other members cannot continue.
func (m *member) leave(err error) {
	m.link.member.Store(nil)
	if m.end(err); err == nil {
		return
	}
	m.link.failed.Store(m.epoch)
	kind := byte(fail)
	if _, ok := err.(*lostError); ok {
		kind = lost
	}
	reason := []byte(err.Error())
	reason = reason[:min(len(reason), m.partSize())]
	for i := range m.ids {
		if i != m.self {
			m.send(i, kind, 0, reason)
		}
	}
}

// partSize returns the number of bytes of data that fit into a message.
func (m *member) partSize() int { return max(1, min(maxPart, m.link.maxData()-headerSize)) }

func (m *member) send(to int, kind byte, number uint32, data []byte) {
	if err := m.link.send(m.ids[to], message{m.epoch, uint16(m.self), kind, number, data}.encode()); err != nil {
		m.end(&lostError{err.Error()})
	}
}

// message is a message between members.
type message struct {
	epoch  uint32
	from   uint16
	kind   byte
	number uint32
	data   []byte
}

const headerSize = 11

func (x message) encode() []byte {
	b := make([]byte, 0, headerSize+len(x.data))
	b = binary.LittleEndian.AppendUint32(b, x.epoch)
	b = binary.LittleEndian.AppendUint16(b, x.from)
	b = append(b, x.kind)
	b = binary.LittleEndian.AppendUint32(b, x.number)
	return append(b, x.data...)
}

func decode(b []byte) (x message, ok bool) {
	if len(b) < headerSize {
		return x, false
	}
	return message{binary.LittleEndian.Uint32(b), binary.LittleEndian.Uint16(b[4:]), b[6], binary.LittleEndian.Uint32(b[7:]), b[headerSize:]}, true
}

// receive handles a message from another member. It must not wait, because it also handles the
// acknowledgements.
func (m *member) receive(x message) {
	m.mu.Lock()
	defer m.mu.Unlock()
	from := int(x.from)
	if from >= len(m.peers) {
		return
	}
	p := &m.peers[from]
	p.heard = time.Now()
	if (x.kind == ping || x.kind == part || x.kind == last) && x.number != p.next {
		m.end(&lostError{fmt.Sprintf("data of process %d is lost", from+1)})
		return
	}
	switch x.kind {
	case ping:
		m.send(from, ack, p.next, nil)
	case ack:
		p.there = true
		p.unacked = int(p.sent - x.number)
		m.changed.Broadcast()
	case part, last:
		p.next++
		m.send(from, ack, p.next, nil)
		if p.parts = append(p.parts, x.data); x.kind == last {
			p.arrived, p.parts = append(p.arrived, join(p.parts)), nil
			m.changed.Broadcast()
		}
	case lost:
		m.end(&lostError{string(x.data)})
	case fail:
		m.end(errors.New(string(x.data)))
	}
}

func join(parts [][]byte) []byte {
	if len(parts) == 1 {
		return parts[0]
	}
	return slices.Concat(parts...)
}

// Members implements explorer.Group.
func (m *member) Members() (all, self int) { return len(m.ids), m.self }

// Exchange implements explorer.Group.
func (m *member) Exchange(to [][]byte) (from [][]byte, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rest := slices.Clone(to)
	sent := make([]bool, len(to)) // by member: everything
	sent[m.self] = true
	for m.ctx.Err() == nil && slices.Contains(sent, false) {
		if !m.sendParts(rest, sent) {
			m.changed.Wait()
		}
	}
	from = make([][]byte, len(to))
	from[m.self] = to[m.self]
	for i := range m.peers {
		p := &m.peers[i]
		for m.ctx.Err() == nil && i != m.self && (len(p.arrived) == 0 || p.unacked > 0) {
			m.changed.Wait()
		}
		if m.ctx.Err() != nil {
			return nil, context.Cause(m.ctx)
		}
		if i != m.self {
			from[i], p.arrived = p.arrived[0], p.arrived[1:]
		}
	}
	return from, nil
}

// sendParts sends the next part of the data for each member that can take one. It returns false if there is none.
func (m *member) sendParts(rest [][]byte, sent []bool) (progress bool) {
	partSize := m.partSize()
	window := max(2, inTransit/partSize/len(rest))
	for i := range rest {
		p := &m.peers[i]
		if sent[i] || p.unacked >= window {
			continue
		}
		kind, size := byte(part), partSize
		if len(rest[i]) <= partSize {
			kind, size, sent[i] = last, len(rest[i]), true
		}
		m.send(i, kind, p.sent, rest[i][:size])
		p.sent++
		p.unacked++
		rest[i], progress = rest[i][size:], true
	}
	return progress
}
