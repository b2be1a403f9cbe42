package explorer_test

import (
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

// The symbolic search must reach what the reference explorer reaches, and judge it alike.
func TestRandomSymbolic(t *testing.T) {
	c := newSymbolicClaims()
	n := longtest.Scale[uint64](40, 1000)
	compareMany(t, n, c.compare)
	t.Logf("what was compared: %v", c.counts)
	for _, kind := range []string{
		"bag", "set", "fifo", "tcp", "skips", "cuts", "countdowns", "timers last", "assumptions", "strong fairness",
		"proved", "violated", "proved liveness", "violated liveness", "reports",
	} {
		if n >= 1000 && !weakHash && c.counts[kind] < 10 {
			t.Errorf("too few systems have %q to show much", kind)
		}
	}
}

// Each of these systems shows a mistake in one rule, which the first 40 do not.
func TestSymbolicOnRareSystems(t *testing.T) {
	longtest.RequireOrRace(t)
	for rule, seed := range map[string]uint64{
		"disconnections are made in rounds":                 517,
		"skipping keeps the rest of a queue":                74,
		"the observer must ignore a move in all its states": 250,
		"countdowns drift":                                  145,
		"a weak class can be disabled now and then":         88,
		"a strong class cannot":                             616,
		"a timer can postpone its class":                    1242,
		"an idle alternative serves its class":              148,
		"a tick can be on a cycle":                          95,
		"a fault can be on a cycle":                         1227,
	} {
		t.Run(rule, func(t *testing.T) {
			sys := drawCovered(seed)
			sys.MaxBehind = new(0) // otherwise, those on tcp are too large
			if !newSymbolicClaims().compareDrawn(t, seed, sys) {
				t.Error("the system is too large to compare")
			}
		})
	}
}

type symbolicClaims struct{ simplerClaims }

func newSymbolicClaims() *symbolicClaims {
	return &symbolicClaims{simplerClaims{counts: map[string]int{}}}
}

func (c *symbolicClaims) countIf(is bool, kind string) {
	if is {
		c.count(kind)
	}
}

// drawCovered draws a system without what the symbolic search leaves to others. TestRandomEfforts has all of that.
func drawCovered(seed uint64) model.System {
	r := rand.New(rand.NewPCG(seed, 13))
	if seed%5 == 2 {
		return drawTalkers(r)
	}
	sys, _ := drawAny(seed)
	if r.IntN(2) == 0 {
		sys = drawInEnvironment(seed)
	}
	sys.Boundary = nil
	if !hasLiveness(&sys) {
		addRuns(r, &sys)
	}
	onQueues := sys
	onQueues.Network = []model.Network{model.Fifo, model.TCP}[r.IntN(2)]
	if r.IntN(3) == 0 && onQueues.Check() == nil {
		sys = onQueues
	}
	if seed%5 == 3 && sys.Name != "long" {
		sys = withChoices(seed, sys)
	}
	return sys
}

func (c *symbolicClaims) compare(t *testing.T, seed uint64) (isSmall bool) {
	return c.compareDrawn(t, seed, drawCovered(seed))
}

func (c *symbolicClaims) compareDrawn(t *testing.T, seed uint64, sys model.System) (isSmall bool) {
	r := rand.New(rand.NewPCG(seed, 11))
	properties := sys.Properties
	if sys.Name != "talkers" {
		properties = slices.Concat(properties, drawParts(r, &sys))
	}
	sys.Properties = nil
	defer func() {
		if t.Failed() {
			t.Logf("%d agents on a %s (lossy: %t), %d starts, wipe %v, restart %v, crash %v, budgets %v, observer: %t",
				len(sys.Agents), sys.Network, sys.Lossy, len(sys.AllStarts()), sys.Wipe, sys.Restart, sys.Crash, sys.Budgets, sys.Observer != nil)
			t.Logf("cuts %v, timers last: %t, countdowns: %t, %d assumptions", sys.AllCuts(), sys.TimersLast, sys.HasCountdowns(), len(sys.Assumptions))
		}
	}()
	if !fits(t, sys, 150) {
		return false
	}
	o := symbolic.Options{FirstCollection: 1 + r.IntN(60)}
	if !c.compareStates(t, sys, o) {
		return true
	}
	for _, p := range properties {
		if p.Kind.Liveness() || p.Kind == model.KindAtEnd { // any other violation would hide theirs
			sys.Properties = []model.Property{p}
			c.compareVerdicts(t, sys, o)
		}
	}
	r.Shuffle(len(properties), func(i, j int) { properties[i], properties[j] = properties[j], properties[i] })
	sys.Properties = properties[:min(len(properties), 1+r.IntN(3))]
	c.compareVerdicts(t, sys, o)
	return true
}

func exploreSymbolically(t *testing.T, sys model.System, o symbolic.Options) (symbolic.Result, *explorer.Searched) {
	r, s, err := explorer.ExploreSymbolically(t.Context(), sys, o)
	if err != nil {
		t.Fatal(err)
	}
	return r, s
}

// withSpies returns a system whose properties record all that a symbolic search can show them.
func withSpies(sys model.System) (_ model.System, seen set) {
	return spy{readsCrashes: true, readsCuts: true}.in(sys)
}

// compareStates compares what is reached, and reports whether no agent halts.
func (c *symbolicClaims) compareStates(t *testing.T, sys model.System, o symbolic.Options) (isWhole bool) {
	spied, want := withSpies(sys)
	truth := reference(spied)
	for _, o.KeepsCovered = range []bool{true, false} {
		spied, got := withSpies(sys)
		r, s := exploreSymbolically(t, spied, o)
		switch {
		case r.Ending == symbolic.Uncovered && sys.Assumptions != nil: // they read the network
			return false
		case truth.Halted > 0 && r.Ending == symbolic.Halted:
			return false
		case truth.Halted > 0 || r.Ending != symbolic.Proved:
			t.Fatalf("%+v: %+v, and %d states are halted", o, r, truth.Halted)
		case !maps.Equal(got, want):
			t.Errorf("%+v: the properties have seen %d states and changes, want %d", o, len(got), len(want))
		case s.States > int64(truth.States), o.KeepsCovered && s.States != int64(truth.States):
			t.Errorf("%+v: %d states, and the reference has %d", o, s.States, truth.States)
		}
		compareTimeouts(t, spied, r, o)
		truth.Activities.compareUnused(t, "the symbolic search", s.Unused(s.Evidence()))
		truth.Activities.compareSeen(t, "the symbolic search", s.Activities())
	}
	checkPartialReads(t, sys, o)
	if sys.Network.Ordered() {
		c.compareSkips(t, sys, want, truth.Activities)
	}
	c.count(sys.Network.String())
	c.countIf(sys.AllCuts() != nil, "cuts")
	c.countIf(sys.HasCountdowns(), "countdowns")
	c.countIf(sys.TimersLast, "timers last")
	c.countIf(sys.Assumptions != nil, "assumptions")
	return true
}

// compareSkips checks that receivers which may skip messages show the properties no less.
func (c *symbolicClaims) compareSkips(t *testing.T, sys model.System, want set, happens activities) {
	spied, got := withSpies(sys)
	r, s := exploreSymbolically(t, spied, symbolic.Options{Skips: true})
	if r.Ending != symbolic.Proved { // skipping can lead to a halt, or have no end
		return
	}
	c.count("skips")
	happens.compareUnused(t, "with skips", s.Unused(s.Evidence()))
	for seen := range want {
		if !got[seen] {
			t.Fatalf("with skips, no property has seen %s", seen)
		}
	}
}

// compareTimeouts checks whether a proof rests on the budget of timeouts. Without the covered states, it can rightly say that it does
// not, although some timer is disabled: a larger budget must then show nothing new.
func compareTimeouts(t *testing.T, sys model.System, r symbolic.Result, o symbolic.Options) {
	limit, isLimited := sys.Budgets[model.Timeouts]
	if !isLimited {
		return
	}
	isDisabled := explore(t, sys, explorer.Options{NoReduction: true}).TimeoutLimit != nil
	if r.DisablesTimers == isDisabled {
		return
	}
	if o.KeepsCovered || r.DisablesTimers {
		t.Fatalf("%+v: a timer is disabled: %t, want %t", o, r.DisablesTimers, isDisabled)
	}
	spied, want := withSpies(sys)
	reference(spied)
	spied, got := withSpies(sys)
	spied.Budgets = maps.Clone(sys.Budgets)
	spied.Budgets[model.Timeouts] = limit + 1
	reference(spied)
	if !maps.Equal(got, want) {
		t.Errorf("the proof is said not to rest on the budget of timeouts, but one more leads to other states")
	}
}

func (c *symbolicClaims) compareVerdicts(t *testing.T, sys model.System, o symbolic.Options) {
	r, s := exploreSymbolically(t, sys, o)
	truth := reference(sys)
	verdicts, _ := verdictsOf(sys)
	isViolated := slices.Contains(slices.Collect(maps.Values(verdicts)), explorer.Violated)
	switch r.Ending {
	case symbolic.Uncovered:
	case symbolic.Violated:
		c.count("violated")
		c.countIf(r.EndsOnCycle, "violated liveness")
		if !isViolated {
			t.Errorf("%q is said to be violated", r.Property)
		}
		if len(hitsOfHints(t, s, r, (*property.Property).Violated)) == 0 {
			t.Errorf("none of %d paths leads to a violation", len(r.Hints))
		}
	case symbolic.Proved:
		c.count("proved")
		c.countIf(hasLiveness(&sys), "proved liveness")
		c.countIf(hasLiveness(&sys) && slices.ContainsFunc(sys.Fairness, func(f model.Fairness) bool { return f.Strong }), "strong fairness")
		if isViolated || len(truth.Violations) > 0 {
			t.Errorf("the search has missed a violation: %v", verdicts)
		}
		c.compareReports(t, sys)
		witnessed := hitsOfHints(t, s, r, (*property.Property).Reached)
		for _, p := range s.Checker.Properties {
			if p.Kind != model.KindSometimes || p.ReadsNetwork {
				continue
			}
			_, isReached := truth.Sometimes[p.Name]
			if isReached == slices.Contains(r.Unreachable, p.Name) || isReached != witnessed[p.Name] {
				t.Errorf("%q is reached: %t, but the unreachable ones are %q, and the hints reach %v", p.Name, isReached, r.Unreachable, witnessed)
			}
		}
	default:
		t.Errorf("the search ends with %+v", r)
	}
}

// compareReports checks that a proof in the system itself says what a complete search says.
func (c *symbolicClaims) compareReports(t *testing.T, sys model.System) {
	proof := spend(t, sys, explorer.Options{Depth: new(0)}, littleWork, only(schedule.InOrder))
	if proof.Effort == nil || !proof.Effort.IsOfSystem || !proof.Complete {
		return
	}
	c.count("reports")
	complete, err := explorer.ExploreCopies(t.Context(), sys, explorer.Options{NoReduction: true, Workers: 1, CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	keepsAll := len(sys.Crash) == 0 // otherwise the proof leaves out the messages to crashed agents
	claimsOf := func(r *explorer.Report) map[string]any {
		claims := map[string]any{
			"verdict": r.Verdict, "caveats": r.Caveats, "never": r.NeverHappened, "unexercised": r.Unexercised,
			"assumptions": slices.Sorted(slices.Values(r.Assumptions)), "timeouts": r.TimeoutLimit,
		}
		for i, p := range r.Properties {
			claims["the verdict of "+p.Name] = p.Verdict
			if kind := sys.Properties[i].Kind; keepsAll && kind != model.KindStep && kind != model.KindSometimes {
				claims["the tests of "+p.Name] = p.Tested
			}
		}
		if keepsAll {
			claims["states"] = r.States
		}
		return claims
	}
	if diff := cmp.Diff(claimsOf(complete), claimsOf(proof)); diff != "" {
		t.Errorf("the reports differ (-complete search +proof):\n%s", diff)
	}
}

// hitsOfHints follows the hints of a search, and returns the properties for which a function is true after any of them.
func hitsOfHints(t *testing.T, s *explorer.Searched, r symbolic.Result, isHit func(*property.Property) bool) set {
	hits := set{}
	for _, moves := range r.Hints {
		followed, err := explorer.FollowHint(t.Context(), s, r, moves)
		if err != nil {
			t.Fatal(err)
		}
		for i := range followed.Checker.Properties {
			if p := &followed.Checker.Properties[i]; isHit(p) {
				hits.add(p.Name)
			}
		}
	}
	return hits
}

// checkPartialReads checks that a property sees only reachable states, also if the agents that it reads depend on the state.
func checkPartialReads(t *testing.T, sys model.System, o symbolic.Options) {
	var seen set
	sys.Properties = []model.Property{model.Always("partial", func(v model.View) error {
		text := canonical.Format(v.State(1))
		for _, id := range v.Population()[1:] {
			if crc32.ChecksumIEEE([]byte(text))%2 == 0 {
				text += canonical.Format(v.State(id))
			}
			text += ";"
		}
		seen.add(text)
		return nil
	})}
	seen = set{}
	reference(sys)
	want := seen
	seen = set{}
	exploreSymbolically(t, sys, o)
	if !maps.Equal(seen, want) {
		t.Errorf("a property that reads some agents has seen %d combinations, want %d", len(seen), len(want))
	}
}
