package service

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"syscall"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// server is the end of a connection that runs serve. It implements process.Conn.
type server struct{ *conn }

// run serves what has been written, until nothing is left.
func (c server) run() {
	c.mu.Lock()
	defer c.mu.Unlock()
	hasReturned := false
	defer func() {
		if !hasReturned {
			c.passOn(recover())
		}
		c.written = c.written[:0]
		c.isServing = false
		c.isLate = false
		c.hasMore = false
		c.changed.Broadcast()
		c.finishClose()
	}()
	for c.broken == nil && len(c.written) > 0 {
		c.in.Write(c.written)
		c.written = c.written[:0]
		c.broken = readError(c.serveAll())
	}
	hasReturned = true
}

func (c server) serveAll() error {
	for {
		before := c.in.Len()
		err := c.serveOne()
		c.sendReplies()
		if err != nil || c.in.Len() == 0 || c.in.Len() == before {
			return err
		}
	}
}

func (c server) serveOne() error {
	c.mu.Unlock()
	defer c.mu.Lock()
	return c.serve(c.ctx, &c.in, &c.out)
}

func (c server) sendReplies() {
	if c.out.Len() > 0 {
		c.replies.Write(c.out.Next(c.out.Len()))
		c.changed.Broadcast()
	}
}

// passOn lets a reader end as serve has: with a panic, or with Goexit if the value is nil. Only in the goroutine of a job
// is that a violation, and not the end of the program.
func (c server) passOn(value any) {
	c.broken = readError(fake.ErrReset)
	switch value.(type) {
	case string, error:
		value = fmt.Sprintf("%v, in the server%s", value, bubble.Line())
	}
	switch {
	case c.readers > 0 && value == nil:
		c.errand = runtime.Goexit
	case c.readers > 0:
		c.errand = func() { panic(value) }
	case value != nil:
		panic(value)
	}
}

// readError translates the error of a failed call.
func readError(err error) error {
	switch {
	case errors.Is(err, fake.ErrReset):
		return socketError("read", os.NewSyscallError("read", syscall.ECONNRESET))
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled):
		return socketError("read", os.NewSyscallError("read", syscall.ETIMEDOUT))
	}
	return err
}

func (c server) Begin(p *process.Handle, send func()) {
	c.mu.Lock()
	c.call = p
	c.listener = nil
	c.hasMore = c.in.Len() > 0
	c.sendReplies()
	isAsked := c.readers > 0 && !c.readsAhead
	sent := make(chan struct{})
	if isAsked {
		c.errand = func() {
			defer close(sent)
			send()
		}
		c.changed.Broadcast()
	}
	c.mu.Unlock()

	if isAsked {
		<-sent
	} else {
		send()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abandon()
}

func (c server) End() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.call = nil
}

func (c server) Client() process.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	client := process.Client{IsLate: c.isLate && c.ctx.Err() == nil, HasQueue: c.hasQueue(), Listener: c.listener}
	if c.readers > 0 {
		client.Deadline = c.readDeadline
		client.IsImpatient = c.isImpatient()
	}
	client.HasLeft = c.isLate && c.isClosed && c.closed != nil
	return client
}

func (c server) Interrupt() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.givesUp = true
	c.leave()
	c.changed.Broadcast()
}
