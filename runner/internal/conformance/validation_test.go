package conformance

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/validate"
)

func TestValidateAcceptsProvedLeases(t *testing.T) {
	// The protocol allows much more drift than the default of package sim.
	options := sim.Options{Executions: longtest.Scale(100, 2_000), Drift: 0.1}
	checkLeases(t, options, false)
}

func TestValidateFindsRealOverlaps(t *testing.T) {
	// The polls compare the clocks of different nodes.
	options := sim.Options{Executions: longtest.Scale(40, 1_000), Without: sim.Drifts}
	checkLeases(t, options, true)
}

// An observer has seen an expiry that validate has only assumed, and that a restart then disproves.
// Few random runs have their first overlap after that.
func TestValidateFindsOverlapAfterDisprovedExpiry(t *testing.T) {
	dir := t.TempDir()
	options := sim.Options{Executions: 2, Duration: time.Millisecond, Without: sim.AllFaults}
	sim.Check(t, options, func(w *sim.World) {
		r := newLeaseRun(variant{style: byObserver, storesExpiry: true, isBroken: true})
		nodes := sim.Start(w, agents, r.start)
		acquireAt := func(id int, wait time.Duration) error {
			defer elapse(wait)
			return nodes.On(nodes.Nodes()[id-1], func(node *runner.Node) error {
				return node.Send(context.Background(), leaseNote{Kind: acquire})
			})
		}
		w.Eventually("a holder is down for longer than its lease", func() error {
			err := acquireAt(1, tick/2)
			nodes.Nodes()[0].Stop()
			elapse(5 * tick)
			nodes.Nodes()[0].Start()
			elapse(5 * tick)
			return err
		})
		w.Eventually("two others hold the lease at once", func() error {
			err := errors.Join(acquireAt(2, 3*tick/2), acquireAt(3, 5*tick))
			if !r.hasOverlap() {
				return errors.Join(err, errors.New("the polls show no overlap"))
			}
			return nodes.Each(r.traces.collect)
		})
		w.Finally("validate finds the overlap", func() error {
			return r.traces.inFolder(dir, func(folder string) error { return r.check(folder, tally(dir)) })
		})
	})
}

func checkLeases(t *testing.T, options sim.Options, isBroken bool) {
	options.Duration = 3 * time.Second
	options.Without |= sim.PowerFailures // they can remove the steps of a real holder from its trace
	dir := t.TempDir()
	counts := newTally(t)
	sim.Check(t, options, func(w *sim.World) {
		r := newLeaseRun(variant{isBroken: isBroken})
		nodes := sim.Start(w, agents, r.start)
		w.BeginWhen("each trace has its beginning", func() error {
			return nodes.Each(func(_ *sim.Node, node *runner.Node) error {
				_, err := node.Status(context.Background())
				return err
			})
		})
		r.addActions(w, nodes)
		r.addEnding(w, nodes)
		w.Finally("validate finds each real overlap, and raises no alarm about a proved system", func() error {
			return r.traces.inFolder(dir, func(dir string) error { return r.check(dir, counts) })
		})
	})
	counts.log(t)
}

// leaseRun is one run of a variant of the lease protocol.
type leaseRun struct {
	variant
	disks   [agents + 1]disk   // by ID
	tenures map[[2]int]*tenure // by node and term
	traces  traces
	isOver  bool // a process now runs no node, and only gives access to the traces
}

// newLeaseRun returns a run that picks its variant at the first start, unless v has a style.
func newLeaseRun(v variant) *leaseRun {
	return &leaseRun{variant: v, traces: traces{}, tenures: map[[2]int]*tenure{}}
}

// tenure is what the polls have seen of one lease. It has begun by from, and has lasted until to.
type tenure struct{ from, to time.Time }

func (r *leaseRun) start(n *sim.Node) (*runner.Node, error) {
	if r.isOver {
		return nil, nil
	}
	if r.style == "" {
		r.variant = pick(variants(r.isBroken)...)
	}
	l, err := net.Listen("tcp", n.IP+":7000")
	if err != nil {
		return nil, err
	}
	node, err := runner.Start(runner.Config{
		System: r.system(math.MaxInt), Self: model.ID(n.ID), Cluster: "lease", Outside: map[string]runner.Player{clientRole: {}},
		Listener: l, Peers: map[model.ID]string{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"},
		Storage: &r.disks[n.ID], Trace: traceFolder, Timer: tick,
	})
	if err == nil && r.isBroken {
		go r.poll(n.ID, node)
	}
	return node, err
}

// poll records the leases of a node without its trace, until the node ends.
func (r *leaseRun) poll(id int, node *runner.Node) {
	for {
		elapse(tick / 5)
		asked := time.Now()
		s, err := runner.As[memberState, leaseNote](node).State(context.Background())
		if err != nil {
			return
		}
		if !s.holds() {
			continue
		}
		key := [2]int{id, s.Term}
		if r.tenures[key] == nil {
			r.tenures[key] = &tenure{from: time.Now()}
		}
		r.tenures[key].to = asked // the lease can be over when State returns
	}
}

// hasOverlap reports whether the polls prove that two nodes have held the lease at once. They can
// miss an overlap that is shorter than two of their intervals.
func (r *leaseRun) hasOverlap() bool {
	for a, s := range r.tenures {
		for b, t := range r.tenures {
			if a[0] != b[0] && s.from.Before(t.to) && t.from.Before(s.to) {
				return true
			}
		}
	}
	return false
}

// addActions adds clients, and faults that come soon after a request, while a lease can run.
func (r *leaseRun) addActions(w *sim.World, nodes *sim.Servers[*runner.Node]) {
	ask := func(node *runner.Node) {
		ctx, cancel := context.WithTimeout(context.Background(), tick/2)
		defer cancel()
		// A member that has made a promise does not answer.
		_, _ = runner.As[memberState, leaseNote](node).Call(ctx, leaseNote{Kind: acquire})
		elapse(pick(0, tick/10, tick/2, 3*tick/2))
	}
	holderEnds := w.Sometimes("a node ends while it holds the lease")
	askAndEnd := func(node *runner.Node) {
		ask(node)
		s, _ := runner.As[memberState, leaseNote](node).State(context.Background()) // zero after an error
		if s.holds() {
			holderEnds()
		}
	}
	on := func(n *sim.Node, do func(*runner.Node)) {
		_ = nodes.On(n, func(node *runner.Node) error { // the node can be down
			do(node)
			return nil
		})
	}
	nodes.Action("request", 40, func(_ *sim.Node, node *runner.Node, _ int) { ask(node) })
	w.Operation("kill", 2, func(n *sim.Node, _ int) {
		on(n, askAndEnd)
		pick(n.Stop, n.Restart)()
		elapse(pick(3*tick/2, 4*tick)) // until a successor can be elected
		for _, other := range nodes.Nodes() {
			on(other, ask)
		}
	})
	nodes.Exclusive("stop", 2, func(n *sim.Node, node *runner.Node, _ int) {
		askAndEnd(node)
		node.Stop()
		if err := node.Wait(); err != nil {
			w.Fail("a node stops cleanly", "%v", err)
		}
		elapse(pick(0, tick, 5*tick))
		pick(n.Stop, n.Restart, n.Restart)()
	})
	w.Operation("start", 2, func(n *sim.Node, _ int) { n.Start() })
}

// addEnding kills all nodes, and collects their traces.
func (r *leaseRun) addEnding(w *sim.World, nodes *sim.Servers[*runner.Node]) {
	staysDown := w.Sometimes("a node stays down")
	w.Eventually("the nodes have traces", func() error {
		if !r.isOver {
			r.isOver = true
			w.Note("the variant is %s", r.variant)
			for _, n := range nodes.Nodes() {
				if !n.IsUp() {
					staysDown()
				}
				n.Restart()
			}
		}
		return nodes.Each(r.traces.collect)
	})
	if r.isBroken {
		overlaps := w.Sometimes("two nodes really hold the lease at once")
		w.Eventually("the polls are compared", func() error {
			if r.hasOverlap() {
				overlaps()
			}
			return nil
		})
		return
	}
	drifts := w.Sometimes("the clocks have drifted apart")
	w.Eventually("the clocks are compared", func() error {
		var previous time.Time
		return nodes.Each(func(*sim.Node, *runner.Node) error {
			now := time.Now().Round(0) // traces have the wall clock
			if now.Before(previous) {
				drifts()
			}
			previous = now
			return nil
		})
	})
}

func (r *leaseRun) check(dir string, counts tally) error {
	_, files, err := validate.Setting([]string{dir})
	if err != nil {
		return err
	}
	report, err := validate.Check(new(r.system(math.MaxInt)), files, nil)
	if err != nil {
		return err
	}
	isViolated := report.Verdict == validate.Violated
	isFound := isViolated && report.Violation.Property == oneHolder
	isExpected := isFound && r.isBroken
	switch {
	case report.Verdict == validate.Invalid:
		return fmt.Errorf("with %s, validate rejects %s: %s", r.variant, report.FirstInvalid.Place, report.FirstInvalid.Reason)
	case isViolated && !isExpected:
		v := report.Violation
		return fmt.Errorf("with %s, validate says that %q fails at %s: %s", r.variant, v.Property, v.Place, v.Reason)
	case r.hasOverlap() && !isFound:
		return fmt.Errorf("with %s, validate misses a real overlap: %+v", r.variant, report.Properties)
	}
	facts := []string{"runs"}
	if r.hasOverlap() {
		facts = append(facts, "with a real overlap")
	}
	if isViolated {
		facts = append(facts, "violated")
	}
	var unjudged []string
	for _, p := range report.Properties {
		if p.NotJudged != "" {
			unjudged = append(unjudged, fmt.Sprintf("with %q not judged", p.Name))
		}
	}
	if len(unjudged) > 0 {
		facts = append(facts, "with a property not judged")
	}
	return counts.add(r.traces, append(facts, unjudged...))
}

// tally counts facts about runs. It is a folder with a file for each run, because sim.Check uses
// several processes, and repeats some runs.
type tally string

// tallyVariable passes the folder to the processes that sim.Check starts.
const tallyVariable = "CAULK_CONFORMANCE_TALLY"

func newTally(t *testing.T) tally {
	if os.Getenv(tallyVariable) == "" {
		t.Setenv(tallyVariable, t.TempDir())
	}
	return tally(os.Getenv(tallyVariable))
}

// add records the facts of the run that has these traces.
func (dir tally) add(run traces, facts []string) error {
	name := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s", run)))
	return os.WriteFile(filepath.Join(string(dir), name), []byte(strings.Join(facts, "\n")), 0o600)
}

func (dir tally) log(t *testing.T) {
	runs, err := os.ReadDir(string(dir))
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for _, run := range runs {
		facts, err := os.ReadFile(filepath.Join(string(dir), run.Name()))
		if err != nil {
			t.Fatal(err)
		}
		for fact := range strings.SplitSeq(string(facts), "\n") {
			counts[fact]++
		}
	}
	for _, fact := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%d %s (%.1f%%)", counts[fact], fact, 100*float64(counts[fact])/float64(len(runs)))
	}
}
