package explorer_test

import (
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// The symbolic search must reach what the reference explorer reaches, and judge it alike.
func TestRandomSymbolic(t *testing.T) {
	var c symbolicClaims
	n := longtest.Scale[uint64](40, 1000)
	compareMany(t, n, c.compare)
	t.Logf("%d systems have equal counts; with their properties, %d are proved and %d violated", c.counted.Load(), c.proved.Load(), c.violated.Load())
	if n >= 1000 && !weakHash && min(c.counted.Load(), c.proved.Load(), c.violated.Load()) < 50 {
		t.Error("that is too few to show much")
	}
}

type symbolicClaims struct{ counted, proved, violated atomic.Int64 }

// drawCovered draws a system without what the symbolic search leaves to others. TestRandomEfforts has all of that.
func drawCovered(seed uint64) model.System {
	sys, _ := drawAny(seed)
	sys.Boundary, sys.Assumptions = nil, nil
	sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() })
	if sys.Network.Ordered() {
		sys.Network = model.Bag + model.Network(seed%2)
		delete(sys.Budgets, model.Disconnects)
	}
	return sys
}

func (c *symbolicClaims) compare(t *testing.T, seed uint64) (isSmall bool) {
	sys := drawCovered(seed)
	r := rand.New(rand.NewPCG(seed, 11))
	properties := slices.Concat(sys.Properties, drawParts(r, &sys))
	sys.Properties = nil
	defer func() {
		if t.Failed() {
			t.Logf("%d agents on a %s (lossy: %t), %d starts, wipe %v, restart %v, crash %v, budgets %v, observer: %t",
				len(sys.Agents), sys.Network, sys.Lossy, len(sys.AllStarts()), sys.Wipe, sys.Restart, sys.Crash, sys.Budgets, sys.Observer != nil)
		}
	}()
	if !fits(t, sys, 150) {
		return false
	}
	o := symbolic.Options{FirstCollection: 1 + r.IntN(60)}
	if !c.compareStates(t, sys, o) {
		return true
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
func withSpies(sys model.System) (_ model.System, seen set) { return spy{readsCrashes: true}.in(sys) }

// compareStates compares what is reached, and reports whether no agent halts.
func (c *symbolicClaims) compareStates(t *testing.T, sys model.System, o symbolic.Options) (isWhole bool) {
	spied, want := withSpies(sys)
	truth := reference(spied)
	for _, o.KeepsCovered = range []bool{true, false} {
		spied, got := withSpies(sys)
		r, s := exploreSymbolically(t, spied, o)
		switch {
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
	}
	checkPartialReads(t, sys, o)
	c.counted.Add(1)
	return true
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
	switch r.Ending {
	case symbolic.Uncovered:
	case symbolic.Violated:
		c.violated.Add(1)
		if len(truth.Violations) == 0 {
			t.Errorf("%q is said to be violated", r.Property)
		}
		if len(hitsOfHints(t, s, r, (*property.Property).Violated)) == 0 {
			t.Errorf("none of %d paths leads to a violation", len(r.Hints))
		}
	case symbolic.Proved:
		c.proved.Add(1)
		if len(truth.Violations) > 0 {
			t.Errorf("the search has missed %v", truth.Violations)
		}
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

// hitsOfHints follows the hints of a search, and returns the properties for which a function is true after any of them.
func hitsOfHints(t *testing.T, s *explorer.Searched, r symbolic.Result, isHit func(*property.Property) bool) set {
	hits := set{}
	for _, moves := range r.Hints {
		followed, err := explorer.FollowHint(t.Context(), s, moves)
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
