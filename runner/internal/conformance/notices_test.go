package conformance

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
)

func TestNoticesConform(t *testing.T) {
	whole, late := conformWithNotices(t, false)
	if most := 3 + whole/100; late > most { // it needs two breaks at nearly the same time
		t.Errorf("more than %d runs do not conform as a whole", most)
	}
}

func TestNoticesConformWithCountdowns(t *testing.T) { conformWithNotices(t, true) }

// conformWithNotices returns the number of runs of the model, and of those that need a late end.
func conformWithNotices(t *testing.T, hasCountdowns bool) (int64, int64) {
	options := sim.Options{Executions: longtest.Scale(100, 5_000), Duration: 3 * time.Second, Without: sim.PowerFailures}
	if hasCountdowns { // the replay takes its ticks from the nodes' clocks
		options.Without |= sim.Drifts
	}
	dir := t.TempDir()
	var whole, late atomic.Int64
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
		w.Finally("the run is one of the model, unless an end has learned of a break late", func() error {
			return c.traces.inFolder(dir, func(dir string) error {
				sys := c.reportedSystem()
				sys.Lossy = false // only a break may lose a message or a call
				calls := slices.DeleteFunc(slices.Clone(c.player.calls), func(call *playedCall) bool { return !call.hasEffect })
				isWhole := replay(sys, nil, dir, calls) == nil
				if isWhole {
					whole.Add(1)
				} else {
					late.Add(1)
				}
				if isWhole && !c.outages.testsPairs {
					return checkValid(sys, dir)
				}
				return errors.Join(replay(withLateEnds(*sys, c.outages.agents), nil, dir, calls), replayPairs(sys, dir, calls), checkValid(sys, dir))
			})
		})
	})
	t.Logf("of the runs in this process, %d conform as a whole, and %d need a late end", whole.Load(), late.Load())
	return whole.Load(), late.Load()
}

// outages has what breaks the connections of a cluster whose agents have the method Disconnected.
type outages struct {
	agents       []durable
	timeout      time.Duration
	faults       runner.Faults
	losesPackets bool // the broker does
	haveEnded    bool
	testsPairs   bool // the run also tests replayPairs, which is slow
}

// never is a timeout that no run reaches.
const never = time.Hour

// begin makes a random system one on tcp, in which most agents have the method. It allows no
// disconnects, so the replay has them only if a node has reported one.
func (o *outages) begin(c *cluster) {
	c.sys = model.System{Name: "random", Network: model.TCP, Restart: model.IDs(agents), Wipe: model.IDs(agents), Budgets: map[model.Budget]int{}}
	listeners := pick(1, 2, agents, agents)
	ranks := rand.Perm(agents)
	isPlayed := oneIn(3) && ranks[caller-1] < listeners // without the method, a failed call is just lost
	for i, rank := range ranks {
		agent := durable{volatile{rand.Uint64(), c.hasCountdowns, isPlayed && model.ID(i+1) == caller}}
		o.agents = append(o.agents, agent)
		node := model.Of(agent)
		if rank < listeners {
			node = model.Of(listener{agent})
		}
		c.sys.Agents = append(c.sys.Agents, node)
	}
	if isPlayed {
		c.sys.Agents = append(c.sys.Agents, model.Named(role, model.Of(responder{})))
	}
	o.testsPairs = oneIn(50)
	o.timeout = pick(never, time.Second, 2*time.Second)
	if o.timeout == never || listeners == 1 { // two agents without the method would just lose messages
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
