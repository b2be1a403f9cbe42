package port

import (
	"context"
	"net"
	"sync"
)

// The header of a get contains the key. That can fill the body of a put, and a URL needs up to three bytes for each of its bytes.
const (
	SmallHeader     = 16 << 10
	MaxHeader       = 3*MaxBody + SmallHeader
	MaxLargeHeaders = 16
)

// headerListener limits the requests with a header above SmallHeader, and so their memory.
type headerListener struct {
	net.Listener
	large Slots
}

// Accept implements net.Listener.
func (l headerListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &headerConn{Conn: conn, large: l.large}, nil
}

type headerConn struct {
	net.Conn
	large Slots

	mu        sync.Mutex
	header    int  // the bytes since the end of the last request
	inRequest bool // the header is complete
	hasSlot   bool
	isClosed  bool
}

// Read waits for a slot before it goes on with a large header.
func (c *headerConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	needsSlot := c.count(n)
	if !needsSlot {
		return n, err
	}
	hasSlot := c.large.Take(context.Background()) && c.keepSlot()
	if !hasSlot {
		return 0, &net.OpError{Op: "read", Err: ErrBusy} // the server closes the connection
	}
	return n, err
}

// count adds bytes that were read, and reports whether they need a slot.
func (c *headerConn) count(bytes int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inRequest || c.hasSlot {
		return false
	}
	c.header += bytes
	return c.header > SmallHeader
}

// keepSlot takes over a slot, or releases it if the connection has been closed meanwhile.
func (c *headerConn) keepSlot() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosed {
		c.large.Release()
	}
	c.hasSlot = !c.isClosed
	return c.hasSlot
}

// beginRequest records that a header is complete. From then on, admission limits the request.
func (c *headerConn) beginRequest() (end func()) {
	c.reset(func() { c.inRequest = true })
	return func() { c.reset(func() { c.inRequest = false }) }
}

// Close implements net.Conn.
func (c *headerConn) Close() error {
	c.reset(func() { c.isClosed = true })
	return c.Conn.Close()
}

// CloseWrite lets the server end a connection without losing its last answer.
func (c *headerConn) CloseWrite() error {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		return tcp.CloseWrite()
	}
	return nil
}

func (c *headerConn) reset(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	if c.hasSlot {
		c.large.Release()
	}
	c.header, c.hasSlot = 0, false
}
