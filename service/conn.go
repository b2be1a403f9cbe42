package service

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/process"
)

// NewConn returns a connection in memory, for the dialer of a real client. See docs/services/own-fakes.md.
//
// serve is the other end. It consumes a complete request from the buffer in, makes calls for it with ctx, one at a
// time, and appends the response to out. It is called again as long as it consumes something, and never concurrently.
// It runs on a goroutine of its own.
//
// A Read that times out does not interrupt serve. As on a socket, the request can still take effect, the next Read gets
// its response, and later requests wait behind it. ctx ends when a Read has given up, the client has closed the
// connection, and no request is left in the buffer.
//
// If serve returns an error, the connection is broken: the client reads the rest of out, and then gets the error of a
// failed call as a socket reports it, or any other error as it is. The requests that are left in the buffer never
// arrive, and neither do they after a crash; the verdict says so. To let them arrive, send them as one Command that continues.
//
// closed is called once, when the connection is closed or broken, and serve has returned. It can be nil.
func NewConn(serve func(ctx context.Context, in, out *bytes.Buffer) error, closed func()) net.Conn {
	c := &conn{serve: serve, closed: closed}
	c.changed.L = &c.mu
	c.ctx, c.cancel = context.WithCancel(context.WithValue(context.Background(), process.ConnKey{}, server{c}))
	return c
}

// conn is the client's end of a connection.
type conn struct {
	serve  func(ctx context.Context, in, out *bytes.Buffer) error
	ctx    context.Context
	cancel func()

	in, out bytes.Buffer // belong to serve while it runs

	mu      sync.Mutex
	changed sync.Cond

	written       []byte       // not yet given to serve
	replies       bytes.Buffer // not yet read
	readers       int
	readsAhead    bool // a reader was waiting at the last Write, so it is not the one who asks
	readDeadline  time.Time
	writeDeadline time.Time
	timer         *time.Timer // fires at readDeadline, while there are readers
	broken        error
	isClosed      bool
	closed        func() // nil once it has been called

	isServing bool
	isLate    bool            // a reader has given up while serve runs, and none has come since
	call      *process.Handle // in which a call of serve is open, or nil
	hasMore   bool            // in was not empty at the last call
	errand    func()          // for a reader to run, or nil
	idle      idleContext     // see UntilWrite
	listener  bubble.Stack    // see process.Client
	givesUp   bool            // the search has decided that a reader gives up now
}

func (c *conn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.isClosed:
		return 0, socketError("write", net.ErrClosed)
	case hasPassed(c.writeDeadline):
		return 0, socketError("write", os.ErrDeadlineExceeded)
	case c.broken != nil:
		return 0, socketError("write", os.NewSyscallError("write", syscall.EPIPE))
	}
	c.written = append(c.written, b...)
	c.readsAhead = c.readers > 0
	c.idle.end()
	if !c.isServing {
		c.isServing = true
		go server{c}.run()
	}
	return len(b), nil
}

func (c *conn) Read(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addReaders(1)
	defer c.addReaders(-1)
	err := c.awaitReply()
	if errors.Is(err, syscall.ETIMEDOUT) { // a socket reports it once; a client that reads again after a timeout must learn of the end
		c.broken = io.EOF
	}
	if err != nil {
		return 0, err
	}
	return c.replies.Read(b)
}

// awaitReply waits until there is something to read.
func (c *conn) awaitReply() error {
	var asked *process.Handle
	defer func() { asked.TakeTurn() }()
	for hasWaited := false; ; hasWaited = true {
		for c.errand != nil {
			c.runErrand()
		}
		switch {
		case c.givesUp:
			c.givesUp = false
			return c.impatience()
		case c.replies.Len() > 0 && !c.isClosed:
			return nil
		case c.call != nil && !c.isLate && (hasWaited || !c.isClosed): // the search decides what comes first
		case c.broken != nil && !c.isClosed:
			return c.broken
		case c.isImpatient():
			if hasWaited && c.isServing {
				c.leave()
			}
			return c.impatience()
		case c.isLate:
			c.isLate = false
			c.call.WakeUp()
		}
		if c.call != nil {
			asked = c.call
		}
		if c.idle.isOpen() {
			c.listener = c.call.Stack()
		}
		c.changed.Wait()
	}
}

func (c *conn) runErrand() {
	errand := c.errand
	c.errand = nil
	c.mu.Unlock()
	defer c.mu.Lock()
	errand()
}

// isImpatient reports whether a reader has reason to give up.
func (c *conn) isImpatient() bool { return c.isClosed || hasPassed(c.readDeadline) }

// impatience returns the error of a reader that gives up.
func (c *conn) impatience() error {
	if c.isClosed {
		return socketError("read", net.ErrClosed)
	}
	return socketError("read", os.ErrDeadlineExceeded)
}

// leave records that a reader gives up while serve runs.
func (c *conn) leave() {
	c.isLate = true
	c.abandon()
}

// abandon ends the context of serve if all that remains of the connection is one request that nobody waits for. Its call
// then becomes a request in flight like any other.
func (c *conn) abandon() {
	if c.isLate && c.isClosed && !c.hasQueue() {
		c.cancel()
	}
}

// hasQueue reports whether requests wait behind the one that is being served.
func (c *conn) hasQueue() bool { return c.hasMore || len(c.written) > 0 }

func socketError(op string, err error) error { return &net.OpError{Op: op, Net: "tcp", Err: err} }

func hasPassed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

func (c *conn) addReaders(n int) {
	c.readers += n
	c.setTimer()
}

func (c *conn) setTimer() {
	if c.timer != nil {
		c.timer.Stop()
		c.timer = nil
	}
	switch {
	case c.readers == 0 || c.readDeadline.IsZero():
	case hasPassed(c.readDeadline):
		c.call.WakeUp()
		c.changed.Broadcast()
	default:
		c.timer = time.AfterFunc(time.Until(c.readDeadline), func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.setTimer()
		})
	}
}

func (c *conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosed {
		return socketError("close", net.ErrClosed)
	}
	c.isClosed = true
	c.idle.end()
	if c.readers > 0 || c.isLate {
		c.call.WakeUp()
	}
	c.changed.Broadcast()
	c.abandon()
	c.finishClose()
	return nil
}

// finishClose calls closed after the last request.
func (c *conn) finishClose() {
	closed := c.closed
	if closed == nil || !c.isClosed && c.broken == nil || c.isServing {
		return
	}
	c.closed = nil
	c.mu.Unlock()
	defer c.mu.Lock()
	closed()
}

func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readDeadline = t
	c.setTimer()
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeDeadline = t
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
func (c *conn) RemoteAddr() net.Addr { return c.LocalAddr() }

// UntilWrite is for a server that pushes messages, such as those of a subscription. ctx is that of serve in [NewConn].
// It sends what serve has appended to out, and returns a context that ends as soon as the client has written more than serve
// has got, or has closed the connection.
//
// When serve has answered all requests, it waits for messages in calls with this context, and returns nil once that has
// ended. Such a call can be given up after its effect, so it should not change the data.
func UntilWrite(ctx context.Context) context.Context {
	c, isServing := ctx.Value(process.ConnKey{}).(server)
	if !isServing {
		panic(process.Misuse("calls UntilWrite with a context that is not that of a connection"))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sendReplies()
	if !c.idle.isOpen() {
		c.idle.Context, c.idle.cancel = context.WithCancel(c.ctx)
	}
	if len(c.written) > 0 || c.isClosed {
		c.idle.end()
	}
	return c.idle.Context
}

// idleContext is the last result of UntilWrite, or zero.
type idleContext struct {
	context.Context
	cancel func()
}

func (i idleContext) isOpen() bool { return i.Context != nil && i.Err() == nil }

func (i idleContext) end() {
	if i.cancel != nil {
		i.cancel()
	}
}

// Address returns a host and a port for a fake, for a client that takes no dialer. In the service, net.Dial and
// net.Dialer then call dial for this address, and open no socket. dial calls Connect, and returns a NewConn.
// If the fake is an http.RoundTripper, an http.Transport does not dial, but gives it each request for the address.
//
// Test.New calls Address with its t. It needs caulk check, and fails the test otherwise. For dials of other
// addresses, see Test.Dials.
func Address(t testing.TB, f AnyFake, dial func(ctx context.Context, network, address string) (net.Conn, error)) string {
	t.Helper()
	return process.Listen(t, &f.any().Fake, f, dial)
}
