package cluster_test

import (
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// soaked is an algorithm, with the faults of nodes that it tolerates according to the model, in
// addition to crashes. All network faults are possible.
type soaked struct {
	algo   string
	events []cluster.EventKind
	most   time.Duration // of one run: most algorithms decide soon, and then do little
	atOnce int
}

// atOnce is the number of concurrent runs, which mostly wait.
const atOnce = 4

// In repeated runs with different faults, traces are valid, histories are linearizable, and nothing
// is left behind.
func TestSoak(t *testing.T) {
	longtest.Require(t)
	goroutines, files := counted(t)
	var all sync.WaitGroup
	for _, s := range []soaked{
		{"mark4", nil, 300 * time.Millisecond, 2},
		{"mark5", []cluster.EventKind{cluster.Restart}, 300 * time.Millisecond, 2},
		{"mark6", []cluster.EventKind{cluster.Wipe}, 300 * time.Millisecond, 2},
	} {
		all.Go(func() { t.Run(s.algo, s.repeat) })
	}
	all.Wait()
	// The store runs alone, because its ballots time out while other runs take the processors.
	t.Run("mark7", soaked{"mark7", []cluster.EventKind{cluster.Restart}, 3 * time.Second, atOnce}.repeat)
	nothingLeft(t, goroutines, files)
}

// repeat makes runs until all faults have happened.
func (s soaked) repeat(t *testing.T) {
	long := longtest.Scale(500*time.Millisecond, 10*time.Second)
	sys := permitDuplicates(deployed(t, s.algo, nil))
	sum := soak{t: t, verdicts: map[string]int{}, injected: map[string]int{}}
	var seeds atomic.Uint64
	var all sync.WaitGroup
	began := time.Now()
	goesOn := func() bool { // a busy machine needs more time until everything has happened
		lasted := time.Since(began)
		return lasted < long || lasted < long+5*time.Minute && sum.missing(s) != nil
	}
	for range s.atOnce {
		all.Go(func() {
			for goesOn() {
				seed := seeds.Add(1)
				sum.add(seed, s.options(sys, seed, min(s.most, long)))
			}
		})
	}
	all.Wait()
	t.Logf("%d runs: %v; %d steps, %d messages received, %d of %d requests answered, injected %v",
		sum.runs, sum.verdicts, sum.steps, sum.messages, sum.answered, sum.asked, sum.injected)
	if missing := sum.missing(s); missing != nil {
		t.Errorf("what should have happened and did not: %v", missing)
	}
}

// missing returns what must happen in a long run, but has not happened yet.
func (s *soak) missing(of soaked) (list []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kinds := []string{"kill", "drop", "duplicate", "delay", "partition"}
	for _, k := range of.events {
		kinds = append(kinds, string(k))
	}
	for _, k := range kinds {
		if s.injected[k] == 0 {
			list = append(list, k)
		}
	}
	if s.answered < 20 {
		list = append(list, "20 answers")
	}
	if s.messages < 1000 {
		list = append(list, "1000 messages")
	}
	return list
}

// options returns random options. All faults affect the same agent, so only a minority loses its
// state; a second agent can end at the end of the run.
func (s soaked) options(sys model.System, seed uint64, most time.Duration) cluster.Options {
	draw := rand.New(rand.NewPCG(seed, 1))
	upTo := func(d time.Duration) time.Duration { return time.Duration(draw.Int64N(int64(d))) }
	all := sys.Population()
	draw.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	o := cluster.Options{
		Duration: most/3 + upTo(most*2/3), Clients: 1 + draw.IntN(4), Timer: 40 * time.Millisecond,
		Faults: runner.Faults{Seed: seed, Drop: draw.Float64() / 10, Duplicate: draw.Float64() / 5, DelayMax: time.Millisecond + upTo(20*time.Millisecond)},
	}
	for _, kind := range s.events {
		if kind == cluster.Wipe {
			sys.Wipe = all[:1]
		}
		for range 1 + draw.IntN(3) {
			o.Events = append(o.Events, cluster.Event{Kind: kind, Agent: all[0], At: upTo(o.Duration)})
		}
	}
	if draw.IntN(3) == 0 {
		o.Events = append(o.Events, cluster.Event{Kind: cluster.Kill, Agent: all[draw.IntN(2)], At: o.Duration/2 + upTo(o.Duration/2)})
	}
	if draw.IntN(2) == 0 {
		from := upTo(o.Duration)
		to := from + upTo(o.Duration) + 1
		if draw.IntN(4) == 0 { // on a slow disk, the nodes can take longer to start than a short partition lasts
			to = time.Hour
		}
		o.Faults.Partitions = []runner.Partition{{Groups: [][]model.ID{all[:1], all[1:]}, From: from, To: to}}
	}
	o.System = sys
	return o
}

// soak contains the results of many runs.
type soak struct {
	t *testing.T

	mu                                     sync.Mutex
	runs, steps, messages, asked, answered int
	verdicts, injected                     map[string]int
}

func (s *soak) add(seed uint64, o cluster.Options) {
	o.Dir = s.t.TempDir()
	r, err := cluster.Run(s.t.Context(), o)
	if err != nil {
		s.t.Errorf("run %d: %v", seed, err)
		return
	}
	if err := os.RemoveAll(o.Dir); err != nil {
		s.t.Errorf("what a run wrote: %v", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	said := r.Verdict
	if h := r.History; h != nil && h.Linearizable != nil && *h.Linearizable {
		said += " and linearizable"
	}
	if r.Verdict != string(validate.Valid) || len(r.Failures) > 0 {
		s.t.Errorf("run %d is %s: %+v %+v %+v %+v; its events were %v", seed, r.Verdict, r.Trace.FirstInvalid, r.Validation.Violation, r.History, r.Failures, o.Events)
	}
	s.runs++
	s.steps += r.Trace.Steps
	s.messages += r.Validation.Received
	s.asked, s.answered = s.asked+r.Operations, s.answered+r.Acknowledged
	s.verdicts[said]++
	for _, kind := range slices.Sorted(maps.Keys(r.Injected)) {
		s.injected[kind] += r.Injected[kind]
	}
}
