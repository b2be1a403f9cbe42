package explorer_test

import (
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The engine must find in random systems what the plain explorer finds there,
// whatever the search and the number of workers.
func TestRandomSystems(t *testing.T) { compareMany(t, longtest.Scale[uint64](20, 1000), compareRandom) }

// usualGCPercent is read once, because parallel tests would restore each other's setting.
var usualGCPercent = sync.OnceValue(func() int {
	percent := debug.SetGCPercent(100)
	debug.SetGCPercent(percent)
	return percent
})

// collectRarely speeds up a test that makes many small searches. Their heap is so small that the garbage
// collector would take a third of the time.
func collectRarely(t *testing.T) {
	usual := usualGCPercent()
	debug.SetGCPercent(800)
	t.Cleanup(func() { debug.SetGCPercent(usual) })
}

// compareMany compares the systems of the first n seeds.
func compareMany(t *testing.T, n uint64, compare func(t *testing.T, seed uint64) (whole bool)) {
	collectRarely(t)
	if weakHash { // there every search is full of collisions
		n = (n + 3) / 4
	}
	var whole atomic.Uint64
	t.Run("seed", func(t *testing.T) { // ends when all have
		var next atomic.Uint64
		var workers sync.WaitGroup // parallel subtests would all wait in memory
		for range runtime.GOMAXPROCS(0) {
			workers.Go(func() {
				for seed := next.Add(1) - 1; seed < n; seed = next.Add(1) - 1 {
					t.Run(fmt.Sprint(seed), func(t *testing.T) {
						if compare(t, seed) {
							whole.Add(1)
						}
					})
				}
			})
		}
		workers.Wait()
	})
	if t.Failed() {
		return
	}
	t.Logf("%d of %d systems were explored whole, the others to a depth", whole.Load(), n)
	if n >= 100 && (whole.Load() < n/3 || whole.Load() == n) {
		t.Errorf("%d of %d systems are small: the test no longer tests both kinds", whole.Load(), n)
	}
}

func FuzzRandomSystems(f *testing.F) {
	f.Add(uint64(0))
	f.Add(uint64(71845))    // a state at the depth, whose agent acts by itself, but not there: an end, at which what leads to was due
	f.Add(uint64(10413))    // cut by a depth and a violation, depth first
	f.Add(uint64(1621))     // a fault that an assumption excludes, and for which the layout has no room
	f.Add(uint64(99170))    // the same, in a state at the depth limit that no other move leaves
	f.Add(uint64(8640))     // a boundary that reads the network beyond the first states
	f.Add(uint64(80211))    // the path is shown in an order that the observer has not seen in the search
	f.Add(uint64(50002713)) // cut depth first, when all was seen: runs must be judged
	f.Fuzz(func(t *testing.T, seed uint64) { compareRandom(t, seed) })
}

// compareRandom explores a random system: whole where it is small, otherwise
// to a depth.
func compareRandom(t *testing.T, seed uint64) (whole bool) {
	sys, small := drawAny(seed)
	return compareSystem(t, seed, sys, small)
}

// drawAny draws a system of any sort, and the number of states up to which it counts as small.
func drawAny(seed uint64) (sys model.System, small int64) {
	sys, small = draw(seed), 60
	switch seed % 16 {
	case 0:
		sys, small = drawLong(seed), 600
	case 4, 8:
		sys = drawBusy(seed)
	}
	if sys.Name != "busy" {
		addFeatures(seed, &sys)
	}
	return sys, small
}

func compareSystem(t *testing.T, seed uint64, sys model.System, small int64) (whole bool) {
	o := explorer.Options{KeepGoing: true, Graph: explorer.LabelGraph, MaxStates: small, Workers: 1}
	first := explore(t, sys, o)
	o.MaxStates = 0
	depth := never
	if whole = first.Complete; !whole {
		depth = 2 + int(seed%8)/7
		o.Depth = &depth
		first = explore(t, sys, o)
	}
	want := referenceTo(sys, depth)
	compareRandomCounts(t, first, want, depth)
	compareRuns(t, sys, first)
	comparePaths(t, sys, first)
	o.Workers = 3
	compareRandomCounts(t, explore(t, sys, o), want, depth)
	o.Search = explorer.DFS
	deep := explore(t, sys, o)
	compareRandomCounts(t, deep, want, depth)
	compareRuns(t, sys, deep)
	comparePaths(t, sys, deep)
	compareAlone(t, seed, sys)
	if whole {
		compareClaims(t, seed, sys, want)
	}
	if want.ShortestViolation != never {
		compareUpToViolation(t, sys, want.HaltDepth)
	}
	if t.Failed() {
		t.Logf("%d %s robots on a %s (lossy: %t), starts %v and %d others, wipe %v, restart %v, crash %v, budgets %v, observer: %t, boundary: %t, to depth %d",
			len(sys.Agents), sys.Name, sys.Network, sys.Lossy, sys.StartOrder(), len(sys.OtherStarts), sys.Wipe, sys.Restart, sys.Crash, sys.Budgets,
			sys.Observer != nil, sys.Boundary != nil, depth)
		t.Logf("cuts %v, timers last: %t, countdowns: %t, drift %d", sys.AllCuts(), sys.TimersLast, sys.HasCountdowns(), sys.Drift)
		for _, p := range sys.Properties {
			t.Logf("%s: %s", p.Name, p.Kind)
		}
	}
	return whole
}

// Among the systems with many messages some are packed as lists.
func TestRandomSystemsAreSparseToo(t *testing.T) {
	longtest.Require(t)
	packed := 0
	for seed := uint64(0); seed < 16*40; seed += 16 {
		_, sparse, err := explorer.Packing(t.Context(), drawLong(seed), explorer.Options{Workers: 1, MaxStates: 600})
		if err != nil {
			t.Fatal(err)
		}
		if sparse {
			packed++
		}
	}
	if packed < 5 {
		t.Errorf("%d of 40 systems have a sparse layout", packed)
	}
}

// In some of the systems that never stop, strong fairness decides, and in some a class of several moves.
func TestFairnessMattersInRandomSystems(t *testing.T) {
	longtest.Require(t)
	strong, classes := 0, 0
	for seed := range uint64(600) {
		sys := drawBusy(seed)
		verdicts := func() (v []explorer.Verdict) {
			for _, p := range explore(t, sys, explorer.Options{KeepGoing: true}).Properties {
				v = append(v, p.Verdict)
			}
			return v
		}
		first := verdicts()
		sys.Fairness = slices.Clone(sys.Fairness)
		for i := range sys.Fairness {
			sys.Fairness[i].Strong = false
		}
		weak := verdicts()
		sys.Fairness = nil
		if !slices.Equal(first, weak) {
			strong++
		} else if !slices.Equal(weak, verdicts()) {
			classes++
		}
	}
	if t.Logf("strong fairness decides in %d systems, classes in %d", strong, classes); strong < 10 || classes < 5 {
		t.Error("that is too few to show much")
	}
}

func compareRandomCounts(t *testing.T, r *explorer.Report, want counts, depth int) {
	t.Helper()
	got := countsOf(r, want)
	if depth != never {
		got.Deliveries, got.GivesUp = want.Deliveries, want.GivesUp // at the bound the engine tries them, but does not make the moves
	}
	if r.Search == explorer.DFS.String() { // whose paths are not the shortest
		forgiveLength(&got.ShortestViolation, want.ShortestViolation)
		got.ViolatingLabels = want.ViolatingLabels
		for name, n := range got.Sometimes {
			forgiveLength(&n, want.Sometimes[name])
			got.Sometimes[name] = n
		}
	}
	if r.Complete != want.isWhole() {
		t.Errorf("%s with %d workers: complete is %t with %d states cut", r.Search, r.Workers, r.Complete, want.Cut)
	}
	compareCounts(t, got, want)
	compareVerdicts(t, r, want)
	if t.Failed() {
		t.Logf("%s with %d workers", r.Search, r.Workers)
	}
}

// compareVerdicts compares what a search past violations says of each property,
// and of the system. Whole runs are judged elsewhere: nothing holds of them where
// something was cut.
func compareVerdicts(t *testing.T, r *explorer.Report, want counts) {
	t.Helper()
	for _, p := range r.Properties {
		_, violated := want.Violations[p.Name]
		_, reached := want.Sometimes[p.Name]
		verdict := explorer.Holds
		switch {
		case isLiveness(p.Kind):
			isExcused := strings.Contains(p.WhyUntested, "false at the start") // that needs no search
			if p.Verdict != explorer.Holds && p.Verdict != explorer.Untested || want.isWhole() || isExcused {
				continue
			}
			verdict = explorer.Incomplete
		case violated:
			verdict = explorer.Violated
		case reached:
		case !want.isWhole():
			verdict = explorer.Incomplete
		case p.Kind == model.KindSometimes.String():
			verdict = explorer.NotReached
		case want.Tested[p.Name] == 0:
			verdict = explorer.Untested
		}
		if p.Verdict != verdict {
			t.Errorf("%q, %s, is %q, want %q", p.Name, p.Kind, p.Verdict, verdict)
		}
	}
	compareVerdict(t, r, want)
}

// compareVerdict compares the verdict on the system with those on its properties.
func compareVerdict(t *testing.T, r *explorer.Report, want counts) {
	t.Helper()
	all := map[explorer.Verdict]bool{explorer.Incomplete: !r.Complete, explorer.Untested: len(r.Properties) == 0 || want.Effects.none() || want.Effects.prevents()}
	for _, p := range r.Properties {
		all[p.Verdict] = true
	}
	verdict := explorer.Holds
	switch {
	case all[explorer.Violated] || all[explorer.NotReached]:
		verdict = explorer.Violated
	case all[explorer.Incomplete]:
		verdict = explorer.Incomplete
	case all[explorer.Untested]:
		verdict = explorer.Untested
	}
	if r.Verdict != verdict || (r.Violation != nil) != all[explorer.Violated] {
		t.Errorf("the system is %q, want %q; a violation is shown: %t", r.Verdict, verdict, r.Violation != nil)
	}
	want.Activities.compareNote(t, r.Search, r)
	if r.Complete && r.Verdict != explorer.Violated {
		compareCaveats(t, r, want)
	}
}

// compareCaveats compares those caveats of a complete search that the reference knows.
func compareCaveats(t *testing.T, r *explorer.Report, want counts) {
	t.Helper()
	got, wanted := set{}, maps.Clone(want.Effects.caveatsOfAll)
	for _, c := range r.Caveats {
		switch c.Kind {
		case explorer.CaveatIdleProperty, explorer.CaveatAbsentRole:
			if want.Effects.foundNothing[c.Property] && !want.Effects.looked[c.Property] || c.Kind == explorer.CaveatIdleProperty {
				got.add("nothing " + c.Property)
			}
		case explorer.CaveatPreventedFault, explorer.CaveatIdleTimer, explorer.CaveatHalt:
			got.add(string(c.Kind))
		}
	}
	if want.Halted > 0 {
		wanted.add("halt")
	}
	if !maps.Equal(got, wanted) {
		t.Errorf("the caveats are %v, want %v", r.Caveats, wanted)
	}
}

// compareAlone judges each property about runs by itself: so that the violation
// shown is a run, and nothing ends a path but a halt and the boundary. What a
// bound leaves open must not make a run.
func compareAlone(t *testing.T, seed uint64, sys model.System) {
	t.Helper()
	for i, p := range sys.Properties {
		if !p.Kind.Liveness() {
			continue
		}
		alone := sys
		alone.Properties = []model.Property{p}
		o := []explorer.Options{
			{MaxStates: 200}, {MaxStates: 30}, {MaxStates: 200, Search: explorer.DFS}, {MaxStates: 30, Search: explorer.DFS},
		}[(int(seed)+i)%4]
		o.Graph = explorer.LabelGraph
		r := explore(t, alone, o)
		compareRuns(t, alone, r)
		comparePaths(t, alone, r)
	}
}

// compareClaims sees whether a search that ends early says anything that is not
// so of the whole system.
func compareClaims(t *testing.T, seed uint64, sys model.System, truth counts) {
	t.Helper()
	var g *runs
	if hasLiveness(&sys) {
		g = runsOf(&sys)
	}
	early := []explorer.Options{
		{}, {MaxStates: 7}, {Depth: new(1)}, {MaxStates: 12, KeepGoing: true},
		{Search: explorer.DFS}, {MaxStates: 7, Search: explorer.DFS}, {Depth: new(1), Search: explorer.DFS},
	}
	o := early[int(seed/3)%len(early)]
	if seed%61 == 0 { // which is slow
		o = explorer.Options{Depth: new(4), Search: explorer.Random, Seed: seed}
	}
	o.Graph = explorer.LabelGraph
	r := explore(t, sys, o)
	comparePaths(t, sys, r)
	truth.Activities.compareNote(t, r.Search+" that ends early", r)
	for i, p := range sys.Properties {
		want := wholeVerdict(p, truth, g)
		if got := r.Properties[i].Verdict; got != explorer.Incomplete && got != want {
			t.Errorf("%s that ends early: %q, %s, is %q; in the whole system it is %q", r.Search, p.Name, p.Kind, got, want)
		}
	}
}

// wholeVerdict returns the verdict on a property after a complete search. g is needed only for infinite runs.
func wholeVerdict(p model.Property, truth counts, g *runs) explorer.Verdict {
	_, violated := truth.Violations[p.Name]
	_, reached := truth.Sometimes[p.Name]
	switch {
	case p.Kind.Liveness():
		return g.verdict(p)
	case violated:
		return explorer.Violated
	case !reached && p.Kind == model.KindSometimes:
		return explorer.NotReached
	case truth.Tested[p.Name] == 0:
		return explorer.Untested
	}
	return explorer.Holds
}

// forgiveLength takes a longer path for a shortest one.
func forgiveLength(got *int, want int) {
	if want != never && *got > want {
		*got = want
	}
}

// compareUpToViolation ends a search at the first violation: it has seen all
// up to that depth.
func compareUpToViolation(t *testing.T, sys model.System, depth int) {
	t.Helper()
	want := referenceTo(sys, depth)
	r := explore(t, sys, explorer.Options{Workers: 2, Graph: explorer.LabelGraph})
	got := countsOf(r, want)
	got.Deliveries, got.Terminal, got.Cut, got.Tested = want.Deliveries, want.Terminal, want.Cut, want.Tested // of states that were not expanded
	got.Violations, got.GivesUp = want.Violations, want.GivesUp
	compareCounts(t, got, want)
}

// In some of the systems whose senders nobody reads, several agents have sent equal messages.
func TestHiddenSendersMatterInRandomSystems(t *testing.T) {
	longtest.Require(t)
	merged, seeds := 0, 0
	for seed := uint64(2); seed < 500; seed += 5 {
		sys := draw(seed)
		addFeatures(seed, &sys)
		if !explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: 60}).Complete {
			continue
		}
		seeds++
		several := false
		traverse(&sys, func(w world) []moved {
			for i, m := range w.inFlight {
				several = several || slices.ContainsFunc(w.inFlight[:i], func(n model.Message[any]) bool {
					return m.From != n.From && encode(distinct(&sys, m)) == encode(distinct(&sys, n))
				})
			}
			if scratch := newCounts(); scratch.judge(&sys, w) || sys.Boundary != nil && !sys.Boundary(view{s: &sys, w: w}) {
				return nil
			}
			return w.allMoves(&sys)
		})
		if several {
			merged++
		}
	}
	if t.Logf("in %d of %d systems", merged, seeds); merged < 5 {
		t.Error("that is too few to show much")
	}
}
