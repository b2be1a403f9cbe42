package process

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
)

// A call through a connection is made by the connection's own goroutine, while the client waits in a Read. So the client
// can give up and go on, and the call stays open.

// ConnKey is the key of a Conn in the context of a call.
type ConnKey struct{}

// Conn is the connection through which a call comes.
type Conn interface {
	// Begin starts a call. It runs send in the goroutine that waits for the response, if there is one, so that the call
	// has its job and its stack.
	Begin(p *Handle, send func())
	End()

	// These are called between Begin and End, while all goroutines are blocked.
	Client() Client
	Interrupt() // makes the reader give up
}

// Client is what the client of a connection does during a call.
type Client struct {
	Deadline    time.Time // of its reader; zero if it has none, or there is no reader
	IsImpatient bool      // its reader would give up: the deadline has passed, or the connection is closed
	IsLate      bool      // a reader has given up, and none has come since
	HasLeft     bool      // besides, it has closed the connection, and the server must learn that
	HasQueue    bool      // more requests wait behind this one

	// Listener is where it has last waited for what the server pushes, or nil. The server makes such a call right after it has
	// answered a request, so the call's own stack is that of the request.
	Listener bubble.Stack
}

// Handle is a process as a connection sees it. The methods of a nil *Handle do nothing.
type Handle Process

// WakeUp stops the passing of time, because a Client has changed.
func (p *Handle) WakeUp() {
	if p != nil {
		p.clock.wakeUp()
	}
}

// Stack returns that of the calling goroutine, if a story can show it.
func (p *Handle) Stack() bubble.Stack {
	if p == nil || !p.catalog.Direct {
		return nil
	}
	return bubble.CurrentStack()
}

// TakeTurn gives the turn to a goroutine that has received an input, under caulk check.
func (p *Handle) TakeTurn() {
	if p != nil && p.scheduler != nil {
		p.scheduler.TakeTurn(false)
	}
}

// sendAsCaller sends a call in the name of the calling goroutine.
func (c *caller) sendAsCaller() {
	p := c.owner.p
	defer bubble.Quiet(bubble.Quiet(true))
	hasReturned := false
	defer func() {
		if !hasReturned { // the goroutine that waits for the call goes on
			c.err = fake.ErrReset
		}
	}()
	c.owner = p.host.ownerOf(c.ctx)
	p.send(c)
	hasReturned = true
}

// SeesOutage reports whether the calling process has met an outage of a fake, and has had no answer from it since.
func SeesOutage(ctx context.Context, h *Host, f *fake.Fake) bool {
	o := h.ownerOf(ctx)
	h.mu.Lock()
	defer h.mu.Unlock()
	return o != nil && o.p.ending == nil && o.p.outages[slices.Index(h.Fakes, f)]
}

// IsFirstContact reports whether the calling process is in New, and has not heard from a fake. New and its goroutines run in any
// order, so it answers only when all others have blocked: New has then returned, or waits.
func IsFirstContact(ctx context.Context, h *Host, f *fake.Fake) bool {
	if !h.InNew() {
		return false
	}
	p := h.ownerOf(ctx).p
	defer bubble.Quiet(bubble.Quiet(true))
	h.mu.Lock()
	defer h.mu.Unlock()
	_, hasHeard := p.outages[slices.Index(h.Fakes, f)]
	if hasHeard || p.ending != nil {
		return false
	}
	turn := p.clock.goLast()
	p.unlocked(func() { <-turn })
	return p.ending == nil && !p.status.Built
}

// client returns the zero Client for a call without a connection.
func (c *caller) client() Client {
	if c.conn == nil {
		return Client{}
	}
	return c.conn.Client()
}

// deadline returns the earlier of the deadlines of the call's context and of its client, or zero.
func (c *caller) deadline(client Client) time.Time {
	own, hasOwn := c.ctx.Deadline()
	if hasOwn && (client.Deadline.IsZero() || own.Before(client.Deadline)) {
		return own
	}
	return client.Deadline
}

// interrupt gives a GiveUp or a TimeOut to the reader of a call's connection, if that is who runs out of time. It
// reports whether the call stays open. Most clients close the connection at once, and the call then fails as any other does.
func (c *caller) interrupt(in Input) (stays bool) {
	client := c.client()
	isFirst := !client.Deadline.IsZero() && c.deadline(client).Equal(client.Deadline)
	if !client.IsImpatient && !(in.Kind == TimeOut && isFirst) {
		return false
	}
	c.conn.Interrupt()
	c.owner.p.waitUntilBlocked()
	c.isOverdue = true
	return c.ctx.Err() == nil
}

// OpenSession adds a session to the status of the calling process, and returns a function that removes it. end
// returns the request that ends the session with a name.
func (h *Host) OpenSession(ctx context.Context, end func(name string) *fake.Request) (remove func()) {
	o := h.ownerOf(ctx)
	if o == nil {
		h.Refuse(errOutside(end(""), bubble.Line()))
		return func() {}
	}
	p := o.p
	h.mu.Lock()
	defer h.mu.Unlock()
	h.features.Identity = true
	// Jobs that wake up at the same instant run in any order, so neither the name nor the status may show it.
	p.sessions[o.job]++
	r := end(fmt.Sprintf("%s%d.%d", Name(p.boot.Job, p.boot.Life), o.job+1, p.sessions[o.job]))
	c := p.catalog.call(Call{Operation: p.operation(r), Job: Background})
	p.status.Sessions = append(p.status.Sessions, c)
	slices.SortFunc(p.status.Sessions, func(a, b *Call) int { return cmp.Compare(a.Session, b.Session) })
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		p.status.Sessions = slices.DeleteFunc(p.status.Sessions, func(other *Call) bool { return other == c })
		p.clock.wakeUp()
	}
}
