package port

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The limits of the ports. docs/running/operating.md states the main ones.
const (
	MaxBody   = 1 << 20  // of a client's request
	MaxPacket = 16 << 20 // the body of a peer's request

	readTimeout       = 10 * time.Second // for a request, or for the next bytes of a peer
	AnswerTimeout     = 2 * time.Second  // for the node to answer
	ReadAnswerTimeout = 10 * time.Second // for the client to read an answer

	maxConns = 340 // less than a third of the files that a process can usually open
)

// ErrBusy refuses a request for which there is no room.
var ErrBusy = errors.New("too many requests are waiting: try again later")

// connections limits the connections of a port. If there are too many, one is closed for which the
// node has nothing to do. It is safe for concurrent use.
type connections struct {
	refused, evicted atomic.Int64

	mu    sync.Mutex
	limit int
	open  map[net.Conn]bool
	fresh []net.Conn // those without a complete request so far, the oldest first
	idle  []net.Conn // those whose last answer has begun, in the order of the answers
}

// stateChanged implements http.Server.ConnState.
func (c *connections) stateChanged(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew:
		c.open[conn] = true
		c.fresh = append(c.fresh, conn)
		if len(c.open) > c.limit {
			c.evict()
		}
	case http.StateClosed:
		delete(c.open, conn)
		c.unlist(conn)
	}
}

// evict closes the first connection of the longer list. So a flood of new connections displaces
// only itself, and forgotten connections leave room for new ones.
func (c *connections) evict() {
	longer := c.fresh
	if len(c.idle) >= len(c.fresh) {
		longer = c.idle
	}
	conn := longer[0]
	conn.Close()
	delete(c.open, conn)
	c.unlist(conn)
	c.evicted.Add(1)
}

func (c *connections) unlist(conn net.Conn) {
	same := func(other net.Conn) bool { return other == conn }
	c.fresh = slices.DeleteFunc(c.fresh, same)
	c.idle = slices.DeleteFunc(c.idle, same)
}

// protect records that a request is complete, and waits for its answer.
func (c *connections) protect(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unlist(conn)
}

// answered ends the effect of protect.
func (c *connections) answered(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open[conn] {
		c.idle = append(c.idle, conn)
	}
}

func (c *connections) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.open)
}

// Slots is a semaphore.
type Slots chan struct{}

// Take waits for a slot, at most for AnswerTimeout, and reports whether it has got one.
func (s Slots) Take(ctx context.Context) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-time.After(AnswerTimeout):
	}
	return false
}

// TryTake takes a slot if one is free.
func (s Slots) TryTake() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

// Release frees a slot.
func (s Slots) Release() { <-s }
