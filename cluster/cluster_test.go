package cluster_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// deployed returns an algorithm with the faults that can happen in a run, and start values.
func deployed(t *testing.T, name string, starts map[model.ID]string) model.System {
	t.Helper()
	for _, a := range algos.All() {
		if a.Name != name {
			continue
		}
		sys, err := a.System(model.Config{Params: a.Deployed})
		if err != nil {
			t.Fatal(err)
		}
		sys.Lossy = true
		if starts != nil {
			sys.Starts = starts
		}
		sys.Restart = slices.DeleteFunc(sys.Population(), func(id model.ID) bool { return !sys.Node(id).Persists() })
		return sys
	}
	t.Fatalf("there is no algorithm %q", name)
	return model.System{}
}

func run(t *testing.T, o cluster.Options) *cluster.Report {
	t.Helper()
	if o.Dir == "" {
		o.Dir = t.TempDir()
	}
	r, err := cluster.Run(context.Background(), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// runUntil repeats a run, each time twice as long, until something has happened in it. On a busy machine, a short run can end first.
func runUntil(t *testing.T, hasHappened func(*cluster.Report) bool, o cluster.Options) *cluster.Report {
	t.Helper()
	for {
		r := run(t, o)
		if hasHappened(r) || o.Duration > 10*time.Second {
			return r
		}
		o.Duration *= 2
	}
}

// If a node cannot start, the run ends with a one-line error, and the other nodes are stopped.
func TestANodeThatCannotBegin(t *testing.T) {
	dir := t.TempDir()
	foreign := filepath.Join(dir, "data-2")
	if err := os.Mkdir(foreign, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(foreign, "node.db"), []byte("something else"), 0o666); err != nil {
		t.Fatal(err)
	}
	_, err := cluster.Run(context.Background(), cluster.Options{System: deployed(t, "mark5", nil), Dir: dir, Duration: time.Minute})
	if err == nil || !strings.Contains(err.Error(), "is damaged, or was not written by caulk") {
		t.Errorf("the run ends with %v", err)
	}
}

// Invalid options are rejected before anything runs.
func TestATimerThatIsNone(t *testing.T) {
	_, err := cluster.Run(context.Background(), cluster.Options{
		System: deployed(t, "mark7", nil), Dir: t.TempDir(), Duration: time.Minute, Timers: map[string]time.Duration{"alarm": time.Second},
	})
	if err == nil || !strings.Contains(err.Error(), `there is no timer "alarm"`) {
		t.Errorf("the run ends with %v", err)
	}
}

// counted returns the numbers of goroutines and open files.
func counted(t *testing.T) (goroutines, files int) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0") // the first Listen lets Go's runtime open files, which stay open
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Skip("open files cannot be counted here")
	}
	return runtime.NumGoroutine(), len(entries)
}

// A store works under faults at fixed times, and leaves nothing behind. TestSoak tests all
// algorithms under all faults.
func TestAStoreUnderFaults(t *testing.T) {
	longtest.RequireOrRace(t)
	goroutines, files := counted(t)
	for try := range 5 {
		ms := time.Millisecond << try // on a busy machine, one restart can take longer than the first run
		r := run(t, cluster.Options{
			System: permitDuplicates(deployed(t, "mark7", nil)), Duration: 2000 * ms, Clients: 4, Timer: 40 * time.Millisecond,
			Events: []cluster.Event{
				{Kind: cluster.Restart, Agent: 2, At: 300 * ms},
				{Kind: cluster.Kill, Agent: 1, At: 600 * ms},
				{Kind: cluster.Restart, Agent: 1, At: 900 * ms},
			},
			Faults: runner.Faults{Drop: 0.02, Duplicate: 0.02, DelayMax: 3 * time.Millisecond, Partitions: []runner.Partition{
				{Groups: [][]model.ID{{1}, {2, 3}}, From: 1200 * ms, To: 1400 * ms},
			}},
			History: io.Discard,
		})
		if r.Verdict != string(validate.Valid) || r.History == nil || r.History.Linearizable == nil || !*r.History.Linearizable || len(r.Failures) > 0 {
			t.Errorf("the verdict is %s: %+v %+v %+v", r.Verdict, r.Trace.FirstInvalid, r.History, r.Failures)
		}
		nothingLeft(t, goroutines, files)
		if r.Acknowledged >= 20 && r.Commits > 0 && r.Injected["kill"] == 1 && r.Injected["restart"] == 2 && r.Injected["partition"] > 0 && r.Injected["drop"] > 0 {
			return
		}
		t.Logf("%d answers, %d commits, injected %v: the machine was too busy for all to happen", r.Acknowledged, r.Commits, r.Injected)
	}
	t.Error("in 5 runs never did all of it happen")
}

// With small network faults, a request takes a few round trips longer, and never waits for a timer
// of the algorithm: on average, it takes at most ten delays more than without faults.
func TestSmallFaultsCostLittle(t *testing.T) {
	longtest.Require(t)
	const clients, delay = 4, 5 * time.Millisecond
	perRequest := func(f runner.Faults) time.Duration {
		duration := longtest.Scale(time.Second, 3*time.Second)
		r := run(t, cluster.Options{System: deployed(t, "mark7", nil), Duration: duration, Clients: clients, Faults: f})
		if r.Verdict != string(validate.Valid) {
			t.Fatalf("the verdict is %s: %+v %+v", r.Verdict, r.Trace.FirstInvalid, r.History)
		}
		return clients * duration / time.Duration(max(r.Acknowledged, 1))
	}
	for range 5 { // the machine can be busy during one of the runs
		without := perRequest(runner.Faults{})
		with := perRequest(runner.Faults{Drop: 0.05, DelayMin: time.Millisecond, DelayMax: delay})
		t.Logf("a request takes %s without faults, and %s with them", without, with)
		if with <= without+10*delay {
			return
		}
	}
	t.Error("in all of 5 runs, requests took much longer with small faults")
}

// nothingLeft waits until there are no more goroutines and open files than before.
func nothingLeft(t *testing.T, goroutines, files int) {
	t.Helper()
	left := time.After(5 * time.Second)
	for {
		g, f := counted(t)
		if g <= goroutines && f <= files {
			return
		}
		select {
		case <-left:
			t.Fatalf("there were %d goroutines and %d open files, and are %d and %d", goroutines, files, g, f)
		default:
			runtime.Gosched()
		}
	}
}

// A node in this process cannot be paused. It must not be restarted instead.
func TestPauseWithoutPauser(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	r := run(t, cluster.Options{
		System: deployed(t, "mark5", nil), Duration: 200 * time.Millisecond,
		Events: []cluster.Event{{Kind: cluster.Pause, Agent: 3, At: 50 * time.Millisecond}, {Kind: cluster.Resume, Agent: 3, At: 100 * time.Millisecond}},
	})
	if r.Injected["pause"]+r.Injected["resume"] != 0 {
		t.Errorf("%v injected", r.Injected)
	}
}

// A node that has ended is not killed again.
func TestKillsAreCountedOnce(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	hasKill := func(r *cluster.Report) bool { return r.Injected["kill"] > 0 }
	r := runUntil(t, hasKill, cluster.Options{
		System: deployed(t, "mark5", nil), Duration: 200 * time.Millisecond,
		Events: []cluster.Event{{Kind: cluster.Kill, Agent: 3, At: 50 * time.Millisecond}, {Kind: cluster.Kill, Agent: 3, At: 100 * time.Millisecond}},
	})
	if r.Injected["kill"] != 1 || r.Verdict != string(validate.Valid) {
		t.Errorf("%s, with %v injected", r.Verdict, r.Injected)
	}
}

func permitDuplicates(sys model.System) model.System {
	sys.Budgets = map[model.Budget]int{model.Duplicates: 1 << 30}
	return sys
}

// rivals lets agents 1 and 2 propose at the same time, connected only through agent 3. Messages are
// so slow that agent 3 promises to 2 before 1 sends Accept.
func rivals(t *testing.T, name string) *cluster.Report {
	t.Helper()
	const slow = 100 * time.Millisecond
	return run(t, cluster.Options{
		System: deployed(t, name, map[model.ID]string{1: "x", 2: "y"}), Duration: 12 * slow,
		Faults: runner.Faults{DelayMin: slow, DelayMax: slow, Partitions: []runner.Partition{{Groups: [][]model.ID{{1}, {2}}, To: time.Hour}}},
	})
}

// The traces of a run show that an acceptor accepts below its promise; the moves are a path that
// can be replayed. The correct variant passes.
func TestABrokenTwinIsCaughtByItsTraces(t *testing.T) {
	t.Parallel()
	longtest.Require(t)
	if r := rivals(t, "mark4"); r.Verdict != string(validate.Valid) {
		t.Errorf("mark4 is %s: %+v %+v", r.Verdict, r.Trace.FirstInvalid, r.Validation.Violation)
	}
	for range 20 {
		r := rivals(t, "mark4-belowpromise")
		if r.Verdict == string(validate.Valid) {
			continue // the machine was too busy, and messages were late
		}
		v := r.Validation.Violation
		if r.Verdict != string(validate.Violated) || v == nil || v.Property != "agreement" || len(v.Path) == 0 {
			t.Errorf("the verdict is %s: %+v %+v", r.Verdict, r.Trace.FirstInvalid, v)
		}
		return
	}
	t.Error("in 20 runs it never went wrong")
}

// Agents that forget their votes vote twice: if the model says that a wipe breaks an algorithm,
// wiped agents decide again.
func TestAmnesiaIsCaughtByTheTraces(t *testing.T) {
	t.Parallel()
	longtest.Require(t)
	sys := deployed(t, "mark4", map[model.ID]string{1: "x"})
	sys.Wipe = sys.Population()
	for range 10 {
		r := run(t, cluster.Options{
			System: sys, Duration: 1500 * time.Millisecond, Clients: 3,
			Events: []cluster.Event{
				{Kind: cluster.Kill, Agent: 3, At: 500 * time.Millisecond},
				{Kind: cluster.Wipe, Agent: 1, At: 510 * time.Millisecond},
				{Kind: cluster.Wipe, Agent: 2, At: 520 * time.Millisecond},
			},
		})
		if r.Verdict == string(validate.Valid) {
			continue // the requests were late
		}
		v := r.Validation.Violation
		if r.Verdict != string(validate.Violated) || v == nil || v.Property != "agreement" || !strings.Contains(v.Reason, "has decided") {
			t.Fatalf("the verdict is %s: %+v %+v", r.Verdict, r.Trace.FirstInvalid, v)
		}
		if v.Path != nil || !strings.Contains(v.NoPath, "received a value while it ran") || len(v.Moves) == 0 || v.Moves[len(v.Moves)-1].State != v.State {
			t.Errorf("the moves to %s are %+v, %s", v.State, v.Moves, v.NoPath)
		}
		return
	}
	t.Error("in 10 runs nobody decided again")
}

// A master that answers reads from its own store violates linearizability, although its traces are
// valid. Nodes 1 and 2, each with one client, are connected only through node 3, so an old leader
// does not notice the new one. Client 2 mostly reads.
func TestStaleReadsAreCaughtByTheHistory(t *testing.T) {
	t.Parallel()
	longtest.Require(t)
	asked := func(name string, duration time.Duration, seed uint64) *cluster.Report {
		r := run(t, cluster.Options{
			System: deployed(t, name, nil), Duration: duration, Clients: 2, Timer: 40 * time.Millisecond,
			Faults: runner.Faults{Seed: seed, Partitions: []runner.Partition{{Groups: [][]model.ID{{1}, {2}}, To: time.Hour}}},
		})
		if r.Trace.FirstInvalid != nil || r.Validation.Violation != nil {
			t.Fatalf("the traces of %s are %s: %+v", name, r.Verdict, r.Trace.FirstInvalid)
		}
		return r
	}
	if r := asked("mark7", 2*time.Second, 0); r.Verdict != string(validate.Valid) {
		t.Errorf("mark7 is %s: %+v", r.Verdict, r.History.Unexplained)
	}
	// A stale read is a race, which about one run in three has. With a third of that, all
	// runs would still miss it less than once in a billion times.
	const runs = 200
	for seed := range uint64(runs) {
		r := asked("mark7-localread", time.Second/2, seed)
		if r.Verdict == string(validate.Valid) {
			continue
		}
		if told := r.History.Unexplained; r.Verdict != cluster.NotLinearizable || len(told) == 0 || told[len(told)-1].Put {
			t.Errorf("the verdict is %s: %+v", r.Verdict, told)
		}
		return
	}
	t.Errorf("in %d runs no read was stale", runs)
}

// An agent that halts ends its node. The verdict is then neither a violation nor valid.
func TestAgentsThatHalt(t *testing.T) {
	longtest.RequireOrRace(t)
	t.Parallel()
	haveEnded := func(r *cluster.Report) bool { return len(r.Failures) >= 2 }
	r := runUntil(t, haveEnded, cluster.Options{System: deployed(t, "mark0", map[model.ID]string{1: "x"}), Duration: 200 * time.Millisecond})
	if r.Verdict != cluster.Halted || len(r.Failures) != 2 {
		t.Fatalf("the verdict is %s, with failures %+v", r.Verdict, r.Failures)
	}
	for _, f := range r.Failures {
		if !f.Halted || f.Step != 2 || !strings.Contains(f.Reason, "Halted{}") {
			t.Errorf("it is told as %+v", f)
		}
	}
}

// grenade panics when it receives its second value.
type grenade struct{}

func (grenade) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (grenade) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }
func (grenade) Start(s int, value string) (int, []model.Message[int]) {
	if s == 1 {
		panic(fmt.Sprintf("%d.%s", s, value[:0]))
	}
	return s + 1, nil
}

func TestAnAgentThatPanics(t *testing.T) {
	t.Parallel()
	sys := model.System{Name: "grenade", Agents: []model.Node{model.Of(grenade{})}, Lossy: true}
	hasEnded := func(r *cluster.Report) bool { return len(r.Failures) > 0 }
	r := runUntil(t, hasEnded, cluster.Options{System: sys, Duration: 400 * time.Millisecond, Clients: 1})
	if r.Verdict != cluster.Failed || len(r.Failures) != 1 {
		t.Fatalf("the verdict is %s, with failures %+v", r.Verdict, r.Failures)
	}
	if v := r.Validation.Violation; v == nil || v.Property != "no panic" || v.Reason != "1." || r.Validation.Verdict != "violated" {
		t.Errorf("its trace is %s, with the violation %+v", r.Validation.Verdict, v)
	}
	if f := r.Failures[0]; f.Halted || f.Agent != 1 || !strings.Contains(f.Reason, "start in state 1 panics: 1.") || !strings.Contains(f.Reason, "agent-1.jsonl") {
		t.Errorf("it is told as %+v", f)
	}
}
