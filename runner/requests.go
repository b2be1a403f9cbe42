package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/trace/tracelog"
)

const (
	probeKey = "caulk/readyz"

	// A result is reused for probePause, because /readyz needs no certificate, and a probe can cost each node a commit.
	probePause = 100 * time.Millisecond
)

// readiness finds out whether requests succeed, by making one. Those of clients would not do: a load balancer sends
// none to a node that is not ready. It is safe for concurrent use.
type readiness struct {
	n       *Node
	waiting port.Slots

	mu    sync.Mutex // is held during a probe
	ended time.Time  // of the last probe
	err   error
}

// ServeHTTP answers /readyz.
func (r *readiness) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	if err := r.check(); err != nil {
		port.Fail(w, http.StatusServiceUnavailable, err)
		return
	}
	port.Reply(w, http.StatusOK, struct{}{})
}

func (r *readiness) check() error {
	if !r.waiting.TryTake() {
		return ErrBusy
	}
	defer r.waiting.Release()
	arrived := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if arrived.Sub(r.ended) > probePause {
		r.err = r.probe()
		r.ended = time.Now()
	}
	return r.err
}

// probe reads a key of a store. The requests of other agents need only a commit, so it waits for one.
func (r *readiness) probe() (err error) {
	if err := r.n.waitError(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), port.AnswerTimeout)
	defer cancel()
	if r.n.node.Serves() {
		_, err = r.n.Ask(ctx, 0, model.Request{Key: probeKey})
	} else {
		err = r.n.request(ctx, tracelog.Step{})
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("a request has got no answer within %s: check the other nodes, the network and the disk", port.AnswerTimeout)
	}
	return err
}

// durationBounds are the upper bounds of the buckets of the histogram, in seconds.
var durationBounds = [...]float64{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2}

// requestStats counts the requests that clients make to the agent. It is safe for concurrent use.
type requestStats struct {
	mu     sync.Mutex
	routes map[string]*routeStats // by path
}

type routeStats struct {
	statuses map[int]int
	within   [len(durationBounds)]int
	count    int
	seconds  float64
}

// newRequestStats begins with zeros, so that the first success or timeout is an increase.
func newRequestStats() *requestStats {
	s := &requestStats{routes: map[string]*routeStats{}}
	for _, path := range []string{"/get", "/input", "/propose", "/put", "/status"} {
		s.routes[path] = &routeStats{statuses: map[int]int{http.StatusOK: 0, http.StatusGatewayTimeout: 0}}
	}
	return s
}

func (s *requestStats) record(path string, status int, took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.routes[path]
	r.statuses[status]++
	r.count++
	r.seconds += took.Seconds()
	for i, bound := range durationBounds {
		if took.Seconds() <= bound {
			r.within[i]++
		}
	}
}

func (s *requestStats) expose(e *exposition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	paths := slices.Sorted(maps.Keys(s.routes))
	e.family("requests_total", "Requests of clients, by the status of their answer.")
	for _, path := range paths {
		statuses := s.routes[path].statuses
		for _, status := range slices.Sorted(maps.Keys(statuses)) {
			e.sample(float64(statuses[status]), label("path", path), label("code", strconv.Itoa(status)))
		}
	}
	e.familyOf("histogram", "request_duration_seconds", "Time from a complete request to its answer.")
	for _, path := range paths {
		r, route := s.routes[path], label("path", path)
		for i, bound := range durationBounds {
			e.series("_bucket", float64(r.within[i]), route, label("le", fmt.Sprint(bound)))
		}
		e.series("_bucket", float64(r.count), route, label("le", "+Inf"))
		e.series("_sum", r.seconds, route)
		e.series("_count", float64(r.count), route)
	}
}
