package runner

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/reports"
)

// vitals is what the loop publishes, so that a supervisor gets an answer also if the loop is stuck.
type vitals struct {
	steps, commits atomic.Int64
	saving         atomic.Int64 // the total time of the commits, in nanoseconds
	stateBytes     atomic.Int64
	dropped        atomic.Int64              // see Status
	droppedAnswers atomic.Int64              // see Status
	busySince      atomic.Pointer[time.Time] // the start of the current step or commit; nil if the loop waits
}

// begin records that a step or a commit begins.
func (v *vitals) begin() { v.busySince.Store(new(time.Now())) }

const (
	stuckAfter = 10 * time.Second
)

// monitor answers the requests of supervisors. They do not wait for the loop, and contain no state.
type monitor struct {
	n   *Node
	api *clientAPI
}

// serveHealth says whether this node works. It does not depend on peers, because a supervisor would
// then restart the nodes that remain.
func (m monitor) serveHealth(w http.ResponseWriter, _ *http.Request) {
	since := m.n.vitals.busySince.Load()
	switch {
	case m.n.stopping.Err() != nil:
		port.Fail(w, http.StatusServiceUnavailable, ErrStopped)
	case since != nil && time.Since(*since) > stuckAfter:
		port.Fail(w, http.StatusServiceUnavailable, errors.New("a step or a commit has taken more than "+stuckAfter.String()+": check the disk"))
	default:
		port.Reply(w, http.StatusOK, struct{}{})
	}
}

// serveMetrics writes the metrics. Their names and labels are a contract.
func (m monitor) serveMetrics(w http.ResponseWriter, _ *http.Request) {
	n := m.n
	var e exposition
	e.family("node_info", "The identity of the node.")
	e.sample(1, label("algo", n.c.System.Name), label("agent", fmt.Sprint(n.c.Self)), label("cluster", n.c.Cluster))
	e.single("incarnation", "Earlier starts of the agent.", float64(n.roster.Incarnation()))
	e.single("steps_total", "Steps that are committed.", float64(n.vitals.steps.Load()))
	e.single("commits_total", "Writes of the persistent state.", float64(n.vitals.commits.Load()))
	e.single("commit_seconds_total", "Time of these writes.", time.Duration(n.vitals.saving.Load()).Seconds())
	e.single("state_bytes", "Size of the agent's state.", float64(n.vitals.stateBytes.Load()))
	e.single("dropped_messages_total", "Messages to this agent that were dropped.", float64(n.vitals.dropped.Load()))
	e.single("dropped_answers_total", "Messages to clients that were dropped.", float64(n.vitals.droppedAnswers.Load()))
	n.exposeReports(&e)
	e.single("unconfirmed_peers", "Peers that have not accepted the data of this node since its start.", float64(len(n.roster.Unconfirmed())))
	e.single("accusing_peers", "Peers that know this node with other data, so that it serves nothing.", float64(len(n.roster.Accusers())))
	e.single("waiting_requests", "Requests of clients that wait for the agent.", float64(len(m.api.admission.requests)))
	m.api.stats.expose(&e)
	perPeer := func(name, help string, value func(PeerStatus) float64) {
		e.family(name, help)
		for _, l := range n.links {
			peer, _ := l.status()
			e.sample(value(peer), label("peer", fmt.Sprint(l.to)))
		}
	}
	perPeer("peer_connected", "Whether the peer has accepted the last packet.", func(p PeerStatus) float64 { return oneIf(p.Connected) })
	perPeer("peer_waiting_messages", "Messages in the queue to the peer.", func(p PeerStatus) float64 { return float64(p.Waiting) })
	perPeer("peer_dropped_messages_total", "Messages that were dropped from this queue.", func(p PeerStatus) float64 { return float64(p.Dropped) })
	perPort := func(name, help string, value func(port.Counts) int64) {
		e.family(name, help)
		for _, p := range n.ports {
			e.sample(float64(value(p.Counts())), label("port", p.Role.Label))
		}
	}
	perPort("connections", "Open connections.", func(c port.Counts) int64 { return c.Open })
	perPort("evicted_connections_total", "Connections that were closed to make room.", func(c port.Counts) int64 { return c.Evicted })
	perPort("rejected_total", "Connections, requests and packets that were not let in.", func(c port.Counts) int64 { return c.Refused })
	if n.credentials != nil {
		e.single("tls_expiry_timestamp_seconds", "When the certificate in use expires.", float64(n.credentials.Expires().Unix()))
		e.single("tls_files_valid", "Whether the TLS files on disk can be used.", oneIf(!n.credentials.Failing()))
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	_, _ = w.Write(e.text) // an error means that the client is gone
}

// exposition is a page in Prometheus's text format, version 0.0.4.
type exposition struct {
	text []byte
	name string // of the current family
}

// family begins a metric. It is a counter if its name ends with _total, and otherwise a gauge.
func (e *exposition) family(name, help string) {
	kind := "gauge"
	if strings.HasSuffix(name, "_total") {
		kind = "counter"
	}
	e.familyOf(kind, name, help)
}

func (e *exposition) familyOf(kind, name, help string) {
	e.name = "caulk_" + name
	e.text = fmt.Appendf(e.text, "# HELP %s %s\n# TYPE %[1]s %[3]s\n", e.name, help, kind)
}

func (e *exposition) sample(value float64, labels ...string) { e.series("", value, labels...) }

// series adds a sample whose name has a suffix, as those of a histogram do.
func (e *exposition) series(suffix string, value float64, labels ...string) {
	e.text = append(e.text, e.name+suffix...)
	if len(labels) > 0 {
		e.text = fmt.Appendf(e.text, "{%s}", strings.Join(labels, ","))
	}
	e.text = fmt.Appendf(e.text, " %s\n", strconv.FormatFloat(value, 'f', -1, 64))
}

func (e *exposition) single(name, help string, value float64) {
	e.family(name, help)
	e.sample(value)
}

func label(name, value string) string {
	return name + `="` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(printable.Line(value)) + `"`
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

func (n *Node) exposeReports(e *exposition) {
	e.family("unchecked", "Whether a fault has happened that the checked system does not allow.")
	for _, f := range reports.Faults() {
		e.sample(oneIf(n.reports.Has(f)), label("fault", string(f)))
	}
}
