package conformance

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
)

func TestNoticesConform(t *testing.T) { conformWithNotices(t, false) }

func TestNoticesConformWithCountdowns(t *testing.T) { conformWithNotices(t, true) }

func conformWithNotices(t *testing.T, hasCountdowns bool) {
	options := sim.Options{Executions: longtest.Scale(100, 5_000), Duration: 3 * time.Second, Without: sim.PowerFailures}
	if hasCountdowns { // the replay takes its ticks from the nodes' clocks
		options.Without |= sim.Drifts
	}
	dir := t.TempDir()
	sim.Check(t, options, func(w *sim.World) {
		c := &cluster{hasCountdowns: hasCountdowns, outages: &outages{}, traces: traces{}, restarts: map[model.ID]int{}, wipes: map[model.ID]int{}}
		c.player.noteFailure, c.player.noteCancellation = w.Sometimes("a call fails"), func() {}
		nodes := sim.Start(w, agents, c.start)
		c.addActions(w, nodes)
		w.Eventually("the losses end", func() error {
			c.outages.haveEnded, c.player.isFaulty = true, false
			return nil
		})
		c.addEnding(w, nodes)
		w.Finally("a run with only restarts reports no break", c.checkBreakReports)
		w.Finally("the run is one of the model", func() error { return c.traces.inFolder(dir, c.checkNotices) })
	})
}

// checkNotices replays the traces with package stepper. Package validate must agree, and have nothing to note.
func (c *cluster) checkNotices(dir string) error {
	sys, calls := c.noticedSystem()
	if err := replay(sys, nil, dir, calls); err != nil {
		return fmt.Errorf("with the listeners %v and %s: %w", call.Listeners(sys), describe(sys), err)
	}
	return checkValid(sys, dir)
}

// noticedSystem returns the system and the calls for a replay. If an agent has the method
// Disconnected, only a break may lose a message or a call.
func (c *cluster) noticedSystem() (*model.System, []*playedCall) {
	sys := c.reportedSystem()
	if !call.HasNotices(sys) {
		return sys, c.player.calls
	}
	sys.Lossy = false
	return sys, slices.DeleteFunc(slices.Clone(c.player.calls), func(played *playedCall) bool { return !played.hasEffect })
}

// outages has what breaks the connections of a cluster whose agents can have the method Disconnected.
type outages struct {
	timeout      time.Duration
	faults       runner.Faults
	losesPackets bool // the broker does
	haveEnded    bool
}

// never is a timeout that no run reaches.
const never = time.Hour

// begin makes a random system one on tcp, in which any number of agents have the method. It allows no
// disconnects, so the replay has them only if a node has reported one.
func (o *outages) begin(c *cluster) {
	c.sys = model.System{Name: "random", Network: model.TCP, Restart: model.IDs(agents), Wipe: model.IDs(agents), Budgets: map[model.Budget]int{}}
	c.hasBroker = !oneIn(3) // only its links can stall
	listeners := pick(0, 1, 2, agents, agents)
	ranks := rand.Perm(agents)
	// A failed call of an agent without the method is just lost, which a replay with notices does not allow.
	canPlay := listeners == 0 || ranks[caller-1] < listeners
	isPlayed := oneIn(3) && canPlay
	for i, rank := range ranks {
		agent := durable{volatile{rand.Uint64(), c.hasCountdowns, isPlayed && model.ID(i+1) == caller}}
		node := model.Of(agent)
		if rank < listeners {
			node = model.Of(listener{agent})
		}
		c.sys.Agents = append(c.sys.Agents, node)
	}
	if isPlayed {
		c.sys.Agents = append(c.sys.Agents, model.Named(role, model.Of(responder{})))
	}
	o.timeout = pick(never, time.Second, 2*time.Second)
	if o.timeout == never || listeners <= 1 { // two agents without the method would just lose messages
		return
	}
	switch rand.IntN(4) {
	case 0:
		o.faults = runner.Faults{Drop: 0.5, Seed: rand.Uint64()}
	case 1:
		cut := runner.Partition{Groups: [][]model.ID{{1}, pick([]model.ID{2}, []model.ID{2, 3})}, From: time.Second}
		cut.To = cut.From + pick(200*time.Millisecond, 1800*time.Millisecond)
		o.faults = runner.Faults{Partitions: []runner.Partition{cut}, Epoch: time.Now()}
	case 2:
		o.losesPackets = true
	}
}

func (o *outages) losesPacket() bool { return o != nil && o.losesPackets && !o.haveEnded && oneIn(8) }

func (c *cluster) checkBreakReports() error {
	isWrong := func(report string) bool {
		if flagsOf(report)[0] == "--lossy" { // the end of a process can cut a call short
			return !c.hasStandIn()
		}
		canBreak := c.outages.timeout != never || strings.Contains(report, role)
		return !canBreak || flagsOf(report)[0] != "--max-disconnects"
	}
	if i := slices.IndexFunc(c.reports, isWrong); i >= 0 {
		return fmt.Errorf("a node says: %s", c.reports[i])
	}
	return nil
}

// listener is durable with the method.
type listener struct{ durable }

func (l listener) Disconnected(s state, b model.Break) (state, []message) {
	return l.react(s, b.Peer, note{Hops: 2, Mark: 2})
}
