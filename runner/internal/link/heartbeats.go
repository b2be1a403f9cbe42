package link

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/timers"
)

// In a system with connections, a link that has no messages sends empty packets, the heartbeats.
// Responses are no sign of life, because they do not show that the peer's messages can arrive.

const beatsPerTimeout = 4

func beatTime(timeout time.Duration) time.Duration {
	return max(timeout/beatsPerTimeout, time.Millisecond)
}

// errCut is the error for a packet that an injected partition holds back.
var errCut = errors.New("the link is cut")

// beatNow makes the link send a packet soon. It takes no lock.
func (l *link) beatNow() {
	l.owesBeat.Store(true)
	timers.Wake(l.wake)
}

// beginBeat makes a heartbeat a greeting, which the link repeats until the transport accepts it.
func (l *link) beginBeat() {
	l.sentAt = time.Now() // a peer without an address gets no attempt
	l.mu.Lock()
	defer l.mu.Unlock()
	l.owesGreeting = true
}

// untilBeat returns the longest time for which the link may still send nothing.
func (l *link) untilBeat() time.Duration {
	if l.n.connections == nil {
		return math.MaxInt64
	}
	return beatTime(l.n.Runs().ends[l.to-1].timeout) - time.Since(l.sentAt)
}

// paceConnections delays a connection that follows another at once. What an agent sends again after
// each notice can break the next connection too, which would else keep both nodes busy.
func (l *link) paceConnections(ctx context.Context) {
	if l.n.connections == nil {
		return
	}
	present := l.n.Runs().ends[l.to-1].Number
	if present == l.usedConnection {
		return
	}
	timers.Sleep(ctx, min(minPause-time.Since(l.connectedAt), l.untilBeat()), nil)
	l.usedConnection, l.connectedAt = present, time.Now()
}

// showGap lets a heartbeat break the connection, once a queue that was full has sent what it held.
// The break loses the peer's replies, without which the agent would send the same backlog again.
// So these get some time, and twice as much at each further overflow.
func (l *link) showGap(ctx context.Context) {
	if !l.n.NoticesLosses(l.to) {
		return
	}
	e := l.n.Runs().ends[l.to-1]
	l.mu.Lock()
	isAtGap := l.isAtGap() && l.connection == e.Number
	l.mu.Unlock()
	if !isAtGap {
		return
	}
	l.grace = min(max(2*l.grace, minPause), beatTime(e.timeout))
	timers.Sleep(ctx, l.grace, nil)
	l.beatNow()
}

// watch breaks the connections to silent peers, until the node stops. It counts its own rounds and
// not the time, so that a node that was paused first reads the packets that wait for it.
func (c *connections) watch() {
	ctx := c.n.c.Stopping
	for {
		timers.Sleep(ctx, beatTime(c.n.c.DisconnectAfter), nil)
		if ctx.Err() != nil {
			return
		}
		c.update(func() {
			for _, l := range c.n.links {
				c.missBeat(l.to)
			}
		})
	}
}

func (c *connections) missBeat(peer model.ID) {
	e := &c.ends[peer-1]
	if !e.isNumbered() || e.IsSilent {
		return
	}
	e.missedBeats++
	if e.missedBeats > beatsPerTimeout {
		e.decide(e.TimeOut())
		if e.holdsMessages() {
			c.n.c.Log.With("peer", peer).PrintOnce(nodelog.ThisNode, "agent %d is silent, so messages to it wait until it is heard again", peer)
		}
		c.budget.Silent(peer, c.n.c.DisconnectAfter)
	}
}

// hearPart postpones the timeout of a peer whose heartbeats wait behind a large packet.
func (n *Net) hearPart(from model.ID) {
	if c := n.connections; c != nil {
		c.update(func() { c.ends[from-1].missedBeats = 0 })
	}
}

// silenceLimit returns the time within which a request must reach a peer. A proxy can hold back all
// its bytes until the last.
func (n *Net) silenceLimit(peer model.ID) time.Duration {
	if n.connections == nil {
		return stallTime
	}
	return min(stallTime, n.Runs().ends[peer-1].timeout)
}
