package runner

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/clientapi"
	"github.com/caulk-go/caulk/runner/internal/link"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/reports"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// vitals is what the loop publishes, so that a supervisor gets an answer also if the loop is stuck.
type vitals struct {
	steps, commits atomic.Int64
	saving         atomic.Int64 // the total time of the commits, in nanoseconds
	stateBytes     atomic.Int64
	busySince      atomic.Pointer[time.Time] // the start of the current step or commit; nil if the loop waits
}

// begin records that a step or a commit begins.
func (v *vitals) begin() { v.busySince.Store(new(time.Now())) }

const stuckAfter = 10 * time.Second

// health says whether this node works. It does not depend on peers, because a supervisor would then
// restart the nodes that remain.
func (n *Node) health() error {
	since := n.vitals.busySince.Load()
	switch {
	case n.stopping.Err() != nil:
		return ErrStopped
	case since != nil && time.Since(*since) > stuckAfter:
		return fmt.Errorf("a step or a commit has taken more than %s: check the disk", stuckAfter)
	}
	return nil
}

const probeKey = "caulk/readyz"

// probe reads a key of a store. Requests to other agents need only a commit, so it waits for one.
func (n *Node) probe(ctx context.Context) error {
	if err := n.waitError(); err != nil {
		return err
	}
	if !n.node.Serves() {
		return n.request(ctx, tracelog.Step{})
	}
	_, err := n.Ask(ctx, 0, model.Request{Key: probeKey})
	return err
}

// expose adds the metrics, without waiting for the loop. Their names and labels are a contract.
func (n *Node) expose(e *clientapi.Exposition) {
	e.Family("node_info", "The identity of the node.")
	e.Sample(1, clientapi.Label("algo", n.c.System.Name), clientapi.Label("agent", fmt.Sprint(n.c.Self)), clientapi.Label("cluster", n.c.Cluster))
	e.Single("incarnation", "Earlier starts of the agent.", float64(n.roster.Incarnation()))
	e.Single("steps_total", "Steps that are committed.", float64(n.vitals.steps.Load()))
	e.Single("commits_total", "Writes of the persistent state.", float64(n.vitals.commits.Load()))
	e.Single("commit_seconds_total", "Time of these writes.", time.Duration(n.vitals.saving.Load()).Seconds())
	e.Single("state_bytes", "Size of the agent's state.", float64(n.vitals.stateBytes.Load()))
	e.Single("dropped_messages_total", "Messages to this agent that were dropped.", float64(n.links.Dropped.Load()))
	e.Single("dropped_answers_total", "Messages to clients that were dropped.", float64(n.links.DroppedAnswers.Load()))
	n.exposeReports(e)
	n.exposeCalls(e)
	e.Single("unconfirmed_peers", "Peers that have not accepted the data of this node since its start.", float64(len(n.roster.Unconfirmed())))
	e.Single("accusing_peers", "Peers that know this node with other data, so that it serves nothing.", float64(len(n.roster.Accusers())))
	perPeer := func(name, help string, value func(link.Status) float64) {
		e.Family(name, help)
		for _, peer := range n.peers {
			e.Sample(value(n.links.Status(peer)), clientapi.Label("peer", fmt.Sprint(peer)))
		}
	}
	perPeer("peer_connected", "Whether the peer has accepted the last packet.", func(p link.Status) float64 { return clientapi.OneIf(p.Connected) })
	perPeer("peer_waiting_messages", "Messages in the queue to the peer.", func(p link.Status) float64 { return float64(p.Waiting) })
	perPeer("peer_dropped_messages_total", "Messages that were dropped from this queue.", func(p link.Status) float64 { return float64(p.Dropped) })
	perPort := func(name, help string, value func(port.Counts) int64) {
		e.Family(name, help)
		for _, p := range n.ports {
			e.Sample(float64(value(p.Counts())), clientapi.Label("port", p.Role.Label))
		}
	}
	perPort("connections", "Open connections.", func(c port.Counts) int64 { return c.Open })
	perPort("evicted_connections_total", "Connections that were closed to make room.", func(c port.Counts) int64 { return c.Evicted })
	perPort("rejected_total", "Connections, requests and packets that were not let in.", func(c port.Counts) int64 { return c.Refused })
	if n.credentials != nil {
		e.Single("tls_expiry_timestamp_seconds", "When the certificate in use expires.", float64(n.credentials.Expires().Unix()))
		e.Single("tls_files_valid", "Whether the TLS files on disk can be used.", clientapi.OneIf(!n.credentials.Failing()))
	}
}

func (n *Node) exposeReports(e *clientapi.Exposition) {
	e.Family("unchecked", "Whether a fault has happened that the checked system does not allow.")
	for _, f := range reports.Faults() {
		e.Sample(clientapi.OneIf(n.reports.Has(f)), clientapi.Label("fault", string(f)))
	}
}

func (n *Node) exposeCalls(e *clientapi.Exposition) {
	standIns := n.c.standIns()
	if len(standIns) == 0 {
		return
	}
	perStandIn := func(name, help string, value func(link.Calls) int) {
		e.Family(name, help)
		for _, id := range standIns {
			role := clientapi.Label("role", n.c.System.Node(id).Role())
			e.Sample(float64(value(n.links.Calls(id))), role, clientapi.Label("stand_in", fmt.Sprint(id)))
		}
	}
	perStandIn("outside_calls_total", "Calls of the stand-in's player.", func(c link.Calls) int { return c.Made })
	perStandIn("outside_failures_total", "Calls that have returned an error.", func(c link.Calls) int { return c.Failed })
	perStandIn("outside_dropped_messages_total", "Messages to the stand-in, and results, that were dropped.", func(c link.Calls) int { return c.Dropped })
	perStandIn("outside_waiting_messages", "Messages in the queue to the player.", func(c link.Calls) int { return c.Waiting })
}
