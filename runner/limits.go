package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/runner/internal/timers"
)

// The limits of the ports. docs/running/operating.md states the main ones.
const (
	maxConns      = 340 // less than a third of the files that a process can usually open
	maxUnanswered = 300 // requests of clients; the other connections remain for a supervisor

	// maxUnansweredBytes is a fraction of maxPacket, because an agent can put the requests of several
	// nodes into one message.
	maxUnansweredBytes = 2 << 20

	// maxReadingBytes limits the answers that are being prepared. With more, all would be late, and delay small puts.
	maxReadingBytes = 8 << 20

	// A request up to smallRequest is served whatever the size of the state, so that clients can
	// read, and replace large values.
	smallRequest = 1 << 10

	maxStatuses = 16 // concurrent answers to /status, each of which has a copy of the state
	maxProbes   = 16 // requests that wait for /readyz
)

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

// slots is a semaphore.
type slots chan struct{}

// take waits for a slot, at most for answerTimeout, and reports whether it has got one.
func (s slots) take(ctx context.Context) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-time.After(answerTimeout):
	}
	return false
}

// tryTake takes a slot if one is free.
func (s slots) tryTake() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s slots) release() { <-s }

// errFull refuses a large request while the state is above Config.MaxState.
var errFull = errors.New("the node's state is too large")

// admission limits the requests of HTTP clients that wait for the agent. It is safe for concurrent use.
type admission struct {
	maxState   int64 // 0: no limit
	stateBytes *atomic.Int64
	requests   slots
	large      *allowance // for the requests above smallRequest

	reading    *allowance
	answerSize atomic.Int64 // the recent maximum, which a get is expected to need
}

func newAdmission(maxState int64, stateBytes *atomic.Int64) *admission {
	return &admission{
		maxState: maxState, stateBytes: stateBytes, requests: make(slots, maxUnanswered),
		large: newAllowance(maxUnansweredBytes), reading: newAllowance(maxReadingBytes),
	}
}

// enter returns an error, or counts a request of a size until leave is called.
func (a *admission) enter(size int64, isGet bool) (leave func(), err error) {
	isLarge := size > smallRequest
	if isLarge && !isGet && a.maxState > 0 && a.stateBytes.Load() > a.maxState {
		return nil, fmt.Errorf("%w for a request of more than %d bytes: it is above the %d bytes of --max-state", errFull, smallRequest, a.maxState)
	}
	if !a.requests.tryTake() {
		return nil, ErrBusy
	}
	room := a.large
	if isGet && !isLarge {
		room, size = a.reading, a.answerSize.Load()
	}
	if !room.reserve(size) {
		a.requests.release()
		return nil, ErrBusy
	}
	return func() {
		a.requests.release()
		room.release(size)
	}, nil
}

// answered records the size of the answer to a get. A large one is forgotten after some dozen small ones.
func (a *admission) answered(size int) { a.answerSize.Store(max(int64(size), a.answerSize.Load()*7/8)) }

// allowance is a semaphore of bytes. It is safe for concurrent use.
type allowance struct {
	limit int64
	bytes atomic.Int64
	turn  slots         // is held by the request that is next, so that they enter in order
	left  chan struct{} // has a token if a request has left
}

func newAllowance(limit int64) *allowance {
	return &allowance{limit: limit, turn: make(slots, 1), left: make(chan struct{}, 1)}
}

// reserve waits for room, at most for answerTimeout, and reports whether it has got it. A size above the limit needs all room.
func (a *allowance) reserve(size int64) bool {
	if size <= smallRequest {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	if !a.turn.take(ctx) {
		return false
	}
	defer a.turn.release()
	for a.bytes.Load()+min(size, a.limit) > a.limit {
		select {
		case <-a.left:
		case <-ctx.Done():
			return false
		}
	}
	a.bytes.Add(size)
	return true
}

func (a *allowance) release(size int64) {
	if size > smallRequest {
		a.bytes.Add(-size)
		timers.Wake(a.left)
	}
}
