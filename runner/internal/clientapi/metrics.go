package clientapi

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// Exposition is a page in Prometheus's text format, version 0.0.4.
type Exposition struct {
	Text []byte
	name string // of the current family
}

// Family begins a metric. It is a counter if its name ends with _total, and otherwise a gauge.
func (e *Exposition) Family(name, help string) {
	kind := "gauge"
	if strings.HasSuffix(name, "_total") {
		kind = "counter"
	}
	e.familyOf(kind, name, help)
}

func (e *Exposition) familyOf(kind, name, help string) {
	e.name = "caulk_" + name
	e.Text = fmt.Appendf(e.Text, "# HELP %s %s\n# TYPE %[1]s %[3]s\n", e.name, help, kind)
}

// Sample adds a value to the current family. The labels are results of Label.
func (e *Exposition) Sample(value float64, labels ...string) { e.series("", value, labels...) }

// series adds a sample whose name has a suffix, as those of a histogram do.
func (e *Exposition) series(suffix string, value float64, labels ...string) {
	e.Text = append(e.Text, e.name+suffix...)
	if len(labels) > 0 {
		e.Text = fmt.Appendf(e.Text, "{%s}", strings.Join(labels, ","))
	}
	e.Text = fmt.Appendf(e.Text, " %s\n", strconv.FormatFloat(value, 'f', -1, 64))
}

// Single adds a family with one value.
func (e *Exposition) Single(name, help string, value float64) {
	e.Family(name, help)
	e.Sample(value)
}

// Label returns a label with an escaped value.
func Label(name, value string) string {
	return name + `="` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(printable.Line(value)) + `"`
}

// OneIf returns the value of a metric for a condition.
func OneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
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

// The metrics have these in place of a path for the requests of a Go program.
const (
	CallPath = "Call"
	SendPath = "Send"
)

// newRequestStats begins with zeros, so that the first success or timeout is an increase.
func newRequestStats() *requestStats {
	s := &requestStats{routes: map[string]*routeStats{}}
	for _, path := range []string{"/get", "/input", "/propose", "/put", "/status", CallPath, SendPath} {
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

func (s *requestStats) expose(e *Exposition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	paths := slices.Sorted(maps.Keys(s.routes))
	e.Family("requests_total", "Requests of clients, by the status of their answer.")
	for _, path := range paths {
		statuses := s.routes[path].statuses
		for _, status := range slices.Sorted(maps.Keys(statuses)) {
			e.Sample(float64(statuses[status]), Label("path", path), Label("code", strconv.Itoa(status)))
		}
	}
	e.familyOf("histogram", "request_duration_seconds", "Time from a complete request to its answer.")
	for _, path := range paths {
		r, route := s.routes[path], Label("path", path)
		for i, bound := range durationBounds {
			e.series("_bucket", float64(r.within[i]), route, Label("le", fmt.Sprint(bound)))
		}
		e.series("_bucket", float64(r.count), route, Label("le", "+Inf"))
		e.series("_sum", r.seconds, route)
		e.series("_count", float64(r.count), route)
	}
}

// serveMetrics writes the metrics. Their names and labels are a contract.
func (c *API) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	var e Exposition
	c.n.Expose(&e)
	e.Single("waiting_requests", "Requests of clients that wait for the agent.", float64(len(c.admission.requests)))
	c.stats.expose(&e)
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	_, _ = w.Write(e.Text) // an error means that the client is gone
}
