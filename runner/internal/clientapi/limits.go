package clientapi

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/timers"
)

// The limits of requests. docs/running/operating.md states the main ones.
const (
	maxUnanswered = 300 // requests of clients; the other connections remain for a supervisor

	// maxUnansweredBytes is a fraction of port.MaxPacket, because an agent can put the requests of
	// several nodes into one message.
	maxUnansweredBytes = 2 << 20

	// maxReadingBytes limits the answers that are being prepared. With more, all would be late, and delay small puts.
	maxReadingBytes = 8 << 20

	// A request up to SmallRequest is served whatever the size of the state, so that clients can
	// read, and replace large values.
	SmallRequest = 1 << 10

	maxStatuses = 16 // concurrent answers to /status, each of which has a copy of the state
	maxProbes   = 16 // requests that wait for /readyz
)

// errFull refuses a large request while the state is above Config.MaxState.
var errFull = errors.New("the node's state is too large")

// admission limits the requests of HTTP clients that wait for the agent. It is safe for concurrent use.
type admission struct {
	maxState   int64 // 0: no limit
	stateBytes *atomic.Int64
	requests   port.Slots
	large      *allowance // for the requests above SmallRequest

	reading    *allowance
	answerSize atomic.Int64 // the recent maximum, which a get is expected to need
}

func newAdmission(maxState int64, stateBytes *atomic.Int64) *admission {
	return &admission{
		maxState: maxState, stateBytes: stateBytes, requests: make(port.Slots, maxUnanswered),
		large: newAllowance(maxUnansweredBytes), reading: newAllowance(maxReadingBytes),
	}
}

// enter returns an error, or counts a request of a size until leave is called.
func (a *admission) enter(size int64, isGet bool) (leave func(), err error) {
	isLarge := size > SmallRequest
	if isLarge && !isGet && a.maxState > 0 && a.stateBytes.Load() > a.maxState {
		return nil, fmt.Errorf("%w for a request of more than %d bytes: it is above the %d bytes of --max-state", errFull, SmallRequest, a.maxState)
	}
	if !a.requests.TryTake() {
		return nil, port.ErrBusy
	}
	room := a.large
	if isGet && !isLarge {
		room, size = a.reading, a.answerSize.Load()
	}
	if !room.reserve(size) {
		a.requests.Release()
		return nil, port.ErrBusy
	}
	return func() {
		a.requests.Release()
		room.release(size)
	}, nil
}

// answered records the size of the answer to a get. A large one is forgotten after some dozen small ones.
func (a *admission) answered(size int) { a.answerSize.Store(max(int64(size), a.answerSize.Load()*7/8)) }

// allowance is a semaphore of bytes. It is safe for concurrent use.
type allowance struct {
	limit int64
	bytes atomic.Int64
	turn  port.Slots    // is held by the request that is next, so that they enter in order
	left  chan struct{} // has a token if a request has left
}

func newAllowance(limit int64) *allowance {
	return &allowance{limit: limit, turn: make(port.Slots, 1), left: make(chan struct{}, 1)}
}

// reserve waits for room, at most for port.AnswerTimeout, and reports whether it has got it. A size
// above the limit needs all room.
func (a *allowance) reserve(size int64) bool {
	if size <= SmallRequest {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), port.AnswerTimeout)
	defer cancel()
	if !a.turn.Take(ctx) {
		return false
	}
	defer a.turn.Release()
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
	if size > SmallRequest {
		a.bytes.Add(-size)
		timers.Wake(a.left)
	}
}
