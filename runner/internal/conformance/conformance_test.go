package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/validate"
)

func TestNodesConform(t *testing.T) { conform(t, false) }

func TestCountdownsConform(t *testing.T) { conform(t, true) }

func conform(t *testing.T, hasCountdowns bool) {
	// A power failure can cut a trace. It is a crash to the node, whose Storage outlasts both.
	options := sim.Options{Executions: longtest.Scale(200, 5_000), Duration: 3 * time.Second, Without: sim.PowerFailures}
	if hasCountdowns { // the replay takes its ticks from the nodes' clocks
		options.Without |= sim.Drifts
	}
	dir := t.TempDir()
	sim.Check(t, options, func(w *sim.World) {
		c := &cluster{hasCountdowns: hasCountdowns, traces: traces{}, restarts: map[model.ID]int{}, wipes: map[model.ID]int{}}
		nodes := sim.Start(w, agents, c.start)
		c.addActions(w, nodes)
		c.addEnding(w, nodes)
		c.addPlayerGoals(w)
		w.Finally("each message has at most one call, and a lost call is reported", func() error { return c.traces.inFolder(dir, c.checkCalls) })
		w.Finally("a run with only allowed faults reports nothing", func() error { return c.traces.inFolder(dir, c.checkReports) })
		w.Finally("the run is one of the model, with the flags of its reports", func() error { return c.traces.inFolder(dir, c.checkTraces) })
	})
}

func (c *cluster) addActions(w *sim.World, nodes *sim.Servers[*runner.Node]) {
	nodes.Action("poke", 10, func(_ *sim.Node, node *runner.Node, _ int) { poke(node) })
	nodes.Action("lose responses", 3, func(n *sim.Node, _ *runner.Node, _ int) {
		c.sites[n.ID].muteUntil = time.Now().Add(pick(50*time.Millisecond, time.Second))
	})
	nodes.Exclusive("restart", 3, func(n *sim.Node, node *runner.Node, _ int) {
		if oneIn(2) {
			poke(node)
		}
		if err := c.restart(n, node); err != nil {
			w.Fail("a node stops cleanly", "%v", err)
		}
	})
	nodes.Exclusive("wipe", 1, func(n *sim.Node, node *runner.Node, _ int) {
		if oneIn(3) {
			c.wipe(n, node)
		}
	})
}

// addEnding lets the nodes deliver all messages. It then kills one, which loses none.
func (c *cluster) addEnding(w *sim.World, nodes *sim.Servers[*runner.Node]) {
	reported, silent := w.Sometimes("a node reports a fault"), w.Sometimes("no node reports a fault")
	withBroker, withHTTP := w.Sometimes("the nodes have a broker"), w.Sometimes("the nodes have HTTP")
	w.Eventually("no more links stall", func() error {
		c.hasStalls = false
		return nil
	})
	w.Eventually("the nodes settle", func() error { return c.settle(nodes) })
	w.Eventually("they settle after a kill", func() error {
		if !c.hasSettled {
			c.hasSettled = true
			pick(nodes.Nodes()...).Restart()
		}
		return c.settle(nodes)
	})
	w.Eventually("they have traces", func() error {
		w.Note("the system has %s, and a broker: %t", describe(&c.sys), c.hasBroker)
		if c.hasBroker {
			withBroker()
		} else {
			withHTTP()
		}
		if len(c.reports) > 0 {
			reported()
		} else {
			silent()
		}
		return nodes.Each(c.traces.collect)
	})
}

func describe(sys *model.System) string {
	return fmt.Sprintf("%d agents, the network %s, lossy: %t, restarts of %v, wipes of %v, limits %v", len(sys.Agents), sys.Network, sys.Lossy, sys.Restart, sys.Wipe, sys.Budgets)
}

// checkReports returns an error for a report of a fault that has not happened, or that the system allows.
func (c *cluster) checkReports(dir string) error {
	b, err := c.balance(dir)
	if err != nil {
		return err
	}
	exceeds := func(counts map[model.ID]int, allowed []model.ID, b model.Budget) bool {
		total := 0
		for _, id := range model.IDs(agents) {
			if counts[id] > 0 && !slices.Contains(allowed, id) {
				return true
			}
			total += counts[id]
		}
		limit, isLimited := c.sys.Budgets[b]
		return isLimited && total > limit
	}
	hasUncheckedQueues := c.hasLostQueues && c.sys.Network != model.TCP
	hasUncheckedCalls := b.hasLoss() || c.hasKilledPlayer
	hasUncheckedLoss := hasUncheckedQueues || hasUncheckedCalls
	isUnchecked := map[string]bool{
		"--restart": exceeds(c.restarts, c.sys.Restart, model.Restarts),
		"--wipe":    exceeds(c.wipes, c.sys.Wipe, model.Wipes),
		"--lossy":   hasUncheckedLoss && !c.allowsAnyLoss(),

		"--max-duplicates": c.hasLostNumbers && c.hasBroker && c.sys.Network == model.Bag,
		"--network":        c.hasLostNumbers && c.hasBroker && c.sys.Network == model.Fifo,
	}
	for _, report := range c.reports {
		if !isUnchecked[flagsOf(report)[0]] {
			return fmt.Errorf("with %s, a node says: %s", describe(&c.sys), report)
		}
	}
	return nil
}

func (c *cluster) allowsAnyLoss() bool {
	_, hasLimitedDrops := c.sys.Budgets[model.Drops]
	return c.sys.Lossy && !hasLimitedDrops
}

func flagsOf(report string) []string {
	_, flags, _ := strings.Cut(report, explore)
	return strings.Fields(flags)
}

// reportedSystem returns the system with the flags of all reports. As the manual says, it leaves out their limits.
func (c *cluster) reportedSystem() *model.System {
	sys := c.sys
	sys.Budgets = maps.Clone(sys.Budgets)
	if sys.Network == model.TCP {
		sys.MaxBehind = new(noLimit)
	}
	with := func(ids []model.ID, list string) []model.ID {
		for text := range strings.SplitSeq(list, ",") {
			if id, _ := strconv.Atoi(text); !slices.Contains(ids, model.ID(id)) {
				ids = append(slices.Clip(ids), model.ID(id))
			}
		}
		return ids
	}
	for _, report := range c.reports {
		switch flags := flagsOf(report); flags[0] {
		case "--restart":
			sys.Restart = with(sys.Restart, flags[1])
			delete(sys.Budgets, model.Restarts)
		case "--wipe":
			sys.Wipe = with(sys.Wipe, flags[1])
			delete(sys.Budgets, model.Wipes)
		case "--lossy":
			sys.Lossy = true
			delete(sys.Budgets, model.Drops)
		case "--max-disconnects":
			sys.Budgets[model.Disconnects] = 1000
		case "--max-duplicates", "--network":
			sys.Network = model.Set // it has any number of duplicates
		}
	}
	return &sys
}

// checkTraces replays the traces with package stepper. Package validate must agree, and have nothing to note.
func (c *cluster) checkTraces(dir string) error {
	sys := c.reportedSystem()
	if err := replay(sys, nil, dir, c.player.calls); err != nil {
		return fmt.Errorf("with %s: %w", describe(sys), err)
	}
	return checkValid(sys, dir)
}

func checkValid(sys *model.System, dir string) error {
	_, files, err := validate.Setting([]string{dir})
	if err != nil {
		return err
	}
	r, err := validate.Check(sys, files, nil)
	switch {
	case err != nil:
		return err
	case r.Verdict != validate.Valid:
		return fmt.Errorf("with %s, the replay succeeds, but validate says %+v", describe(sys), r.FirstInvalid)
	case len(r.Notes) > 0:
		return fmt.Errorf("with %s, the replay succeeds, but validate notes %q", describe(sys), r.Notes)
	}
	return nil
}
