package clientapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/caulk-go/caulk/runner/internal/port"
)

// A result is reused for probePause, because /readyz needs no certificate, and a probe can cost
// each node a commit.
const probePause = 100 * time.Millisecond

// readiness finds out whether requests succeed, by making one. Those of clients would not do: a load balancer sends
// none to a node that is not ready. It is safe for concurrent use.
type readiness struct {
	probe   func(context.Context) error
	waiting port.Slots

	mu    sync.Mutex // is held during a probe
	ended time.Time  // of the last probe
	err   error
}

// serveCheck returns a handler that answers {}, or 503 if a check fails.
func serveCheck(check func() error) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if err := check(); err != nil {
			port.Fail(w, http.StatusServiceUnavailable, err)
			return
		}
		port.Reply(w, http.StatusOK, struct{}{})
	}
}

func (r *readiness) check() error {
	if !r.waiting.TryTake() {
		return port.ErrBusy
	}
	defer r.waiting.Release()
	arrived := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if arrived.Sub(r.ended) > probePause {
		r.err = r.probeInTime()
		r.ended = time.Now()
	}
	return r.err
}

func (r *readiness) probeInTime() error {
	ctx, cancel := context.WithTimeout(context.Background(), port.AnswerTimeout)
	defer cancel()
	err := r.probe(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("a request has got no answer within %s: check the other nodes, the network and the disk", port.AnswerTimeout)
	}
	return err
}
