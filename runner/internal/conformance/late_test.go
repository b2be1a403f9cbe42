package conformance

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
)

// The replay can fail: a message arrives long after a restart of its sender, which the model cannot
// do if a connection breaks at both ends at once.
func TestReplayNeedsALateEnd(t *testing.T) {
	dir := t.TempDir()
	options := sim.Options{Executions: 2, Duration: time.Millisecond, Without: sim.AllFaults}
	sim.Check(t, options, func(w *sim.World) {
		c := &cluster{hasBroker: true, traces: traces{}, restarts: map[model.ID]int{}, wipes: map[model.ID]int{}}
		c.sys = model.System{Name: "late", Network: model.TCP, Restart: model.IDs(agents)}
		for range agents {
			c.sys.Agents = append(c.sys.Agents, model.Of(greeter{}))
		}
		nodes := sim.Start(w, agents, c.start)
		w.Eventually("the nodes know each other", func() error { return c.settle(nodes) })
		w.Eventually("a message outlives its sender", func() error { return c.outliveSender(nodes) })
		w.Eventually("the nodes settle", func() error { return c.settle(nodes) })
		w.Eventually("they have traces", func() error { return nodes.Each(c.traces.collect) })
		w.Finally("the run is one of the model", func() error { return c.traces.inFolder(dir, c.checkTraces) })
		w.Finally("it is none with the limit 0", func() error { return c.traces.inFolder(dir, c.checkNeedsLateEnd) })
	})
}

// outliveSender lets agent 2 receive a message of agent 1 after that has restarted.
func (c *cluster) outliveSender(nodes *sim.Servers[*runner.Node]) error {
	sender, m := nodes.Nodes()[0], &c.sites[2].mailbox
	m.stallsUntil[1] = time.Now().Add(time.Hour)
	err := nodes.On(sender, func(node *runner.Node) error { return node.Input(context.Background(), "poke") })
	elapse(5 * time.Second) // the broker can refuse the first attempts
	old := m.waiting
	m.waiting = nil
	sender.Restart()
	elapse(time.Second)
	// The receiver would drop the message if the packets of the new process came with it.
	newer := m.waiting
	m.waiting = old
	m.stallsUntil[1] = time.Now()
	elapse(time.Second)
	m.waiting = append(newer, m.waiting...)
	return err
}

func (c *cluster) checkNeedsLateEnd(dir string) error {
	sys := c.reportedSystem()
	sys.MaxBehind = new(0)
	err := replay(sys, nil, dir, nil)
	if err == nil || errors.Is(err, errUndecided) {
		return fmt.Errorf("the replay returns %v", err)
	}
	return nil
}

// greeter sends a message to agent 2 at the start, and for each poke. Its countdown shows when it has restarted.
type greeter struct{ durable }

func (greeter) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	return state{Self: self}, []message{{To: 2}}
}

func (greeter) Receive(s state, _ message) (state, []message) { return s, nil }

func (greeter) Actions() []model.Action[state, note] {
	greet := func(s state) (state, []message, bool) { return s, []message{{To: 2, Body: note{Mark: 1}}}, true }
	return []model.Action[state, note]{
		{Name: "poke", Kind: model.Input, Do: greet},
		model.Expiry(expires, ticks, func(s *state) *model.Countdown { return &s.Countdown }, expire),
	}
}

func (greeter) Restart(_ model.ID, _ []model.ID, _ int, s state) (state, []message) {
	s.Countdown.Start()
	return s, nil
}
