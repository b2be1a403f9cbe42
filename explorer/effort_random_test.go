package explorer_test

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	lowering "github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Small systems would all be decided by the first search. So it gets too little work here, and then each other step gets its turn.
// Whatever that claims must be what the reference explorer finds.
func TestRandomEfforts(t *testing.T) {
	var c effortClaims
	n := longtest.Scale[uint64](20, 1000)
	compareMany(t, n, func(t *testing.T, seed uint64) bool { return c.compare(t, seed) })
	t.Logf("%d properties were proved on a set; %d violations were found by a hunt, %d on a set and %d in a smaller setting; %d there changed no verdict",
		c.proved.Load(), c.hunted.Load(), c.onSet.Load(), c.inSmaller.Load(), c.onlyInSmaller.Load())
	t.Logf("%d proofs had a caveat", c.withCaveats.Load())
	if n >= 1000 && !weakHash && min(c.proved.Load(), c.withCaveats.Load(), c.hunted.Load(), c.walked.Load(), c.onSet.Load(), c.inSmaller.Load()) == 0 {
		t.Error("that is too few to show much")
	}
	// These settings have only lower budgets, so each of their violations is one of the system.
	if c.onlyInSmaller.Load() > 0 {
		t.Error("a smaller setting has a violation that the system lacks")
	}
}

// The only effect that a move of this system has is to start a countdown again.
func TestEffortOfASystemThatOnlyRestartsACountdown(t *testing.T) {
	new(effortClaims).compare(t, 60973)
}

// looksForAStranger returns an invariant that loops over a role which no system has, but only in some states of agent 1.
func looksForAStranger(seed uint64) model.Property {
	type stranger struct{ IsAbsent bool }
	return model.Always("looks for a stranger", func(v model.View) error {
		if (uint64(crc32.ChecksumIEEE([]byte(canonical.Format(v.State(1)))))+seed/2)%3 > 0 {
			for range model.StatesOf[stranger](v) {
			}
		}
		return nil
	})
}

// effortClaims counts what the steps have claimed.
type effortClaims struct{ proved, withCaveats, hunted, walked, onSet, inSmaller, onlyInSmaller atomic.Int64 }

func (c *effortClaims) compare(t *testing.T, seed uint64) (isSmall bool) {
	sys, small := drawAny(seed)
	if seed%4 == 1 {
		sys = drawInEnvironment(seed)
	}
	return c.compareSystem(t, seed, sys, small)
}

func (c *effortClaims) compareSystem(t *testing.T, seed uint64, sys model.System, small int64) (isSmall bool) {
	rng := rand.New(rand.NewPCG(seed, 9))
	// One property at a time decides the verdict, which a violation of another would hide.
	if len(sys.Properties) > 0 && rng.IntN(2) == 0 {
		sys.Properties = sys.Properties[rng.IntN(len(sys.Properties)):][:1]
	}
	if seed%2 == 0 { // the random properties alone give no proof a caveat
		sys.Properties = append(slices.Clip(sys.Properties), looksForAStranger(seed))
	}
	if !fits(t, sys, small) {
		return false
	}
	want, verdict := verdictsOf(sys)
	happens := reference(sys).Activities
	for _, step := range []schedule.Kind{schedule.Hunting, schedule.DirectWalks, schedule.SymbolicSearch, schedule.Skipping, schedule.InOrder, schedule.Sweep, schedule.OnSet, schedule.SmallerSearch, schedule.BreadthFirst} {
		o := explorer.Options{Seed: seed}
		work := int64(littleWork)
		switch step {
		case schedule.Hunting, schedule.DirectWalks:
			work /= 12
		case schedule.BreadthFirst: // it is cut at any point
			work = work/12 + rng.Int64N(work/12)
		case schedule.SymbolicSearch, schedule.Skipping, schedule.InOrder, schedule.Sweep, schedule.OnSet: // a property must have been tested in the system
			o.Depth = new(1)
		}
		r := spend(t, sys, o, work, only(step))
		comparePaths(t, sys, r)
		happens.compareNote(t, step.String(), r)
		if r.Verdict != explorer.Incomplete && r.Verdict != verdict {
			t.Errorf("%s: the verdict is %q, want %q", step, r.Verdict, verdict)
		}
		for _, p := range r.Properties {
			if p.Verdict != explorer.Incomplete && p.Verdict != want[p.Name] {
				t.Errorf("%s: %q, %s, is %q, want %q", step, p.Name, p.Kind, p.Verdict, want[p.Name])
			}
		}
		if r.Effort != nil {
			c.count(step, r)
			compareSmaller(t, sys, r.Effort.Smaller)
		}
		if r.Effort != nil && r.Effort.Proved != nil && r.Verdict == explorer.Holds {
			c.compareCaveats(t, sys, r)
		}
	}
	c.compareSteps(t, sys, small)
	return true
}

// compareCaveats checks that a proof has the caveats of a complete search. It can lack those that say that something never happens, because
// its system has more paths.
func (c *effortClaims) compareCaveats(t *testing.T, sys model.System, proof *explorer.Report) {
	complete, err := explorer.ExploreCopies(t.Context(), sys, explorer.Options{NoReduction: true, Workers: 1, CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	has := func(r *explorer.Report, c explorer.Caveat) bool {
		return slices.ContainsFunc(r.Caveats, func(d explorer.Caveat) bool { return d.Kind == c.Kind && d.Property == c.Property })
	}
	for _, caveat := range proof.Caveats {
		if !has(complete, caveat) {
			t.Errorf("only the proof has the caveat %+v", caveat)
		}
	}
	sayNever := []explorer.CaveatKind{explorer.CaveatIdleProperty, explorer.CaveatTrivial, explorer.CaveatPreventedFault, explorer.CaveatIdleTimer, explorer.CaveatIdleObserver}
	for _, caveat := range complete.Caveats {
		if !has(proof, caveat) && !slices.Contains(sayNever, caveat.Kind) {
			t.Errorf("the proof lacks the caveat %+v", caveat)
		}
	}
	if proof.Caveats != nil {
		c.withCaveats.Add(1)
	}
}

// compareSteps tests the argument for a proof on a set. If a property of moves is proved there, it must have been evaluated for
// every change of the agents and the observer that the reference explorer finds.
func (c *effortClaims) compareSteps(t *testing.T, sys model.System, small int64) {
	describe := func(v model.View) (text string) {
		for _, id := range sys.Population() {
			text += fmt.Sprint(canonical.Format(v.State(id)), v.Crashed(id))
		}
		if sys.Observer != nil {
			text += canonical.Format(v.Observer())
		}
		return text
	}
	withProperty := func(see func(change string)) model.System {
		sys.Properties = []model.Property{model.EveryStep("p", func(before, after model.View) error {
			see(describe(before) + " → " + describe(after))
			return nil
		})}
		return sys
	}
	if sys.Network == model.Set || !fits(t, withProperty(func(string) {}), small) {
		return
	}
	seen := map[string]bool{}
	r := spend(t, withProperty(func(change string) { seen[change] = true }), explorer.Options{Depth: new(2)}, littleWork, only(schedule.OnSet))
	if r.Effort == nil || len(r.Effort.OnSet) == 0 {
		return
	}
	c.proved.Add(1)
	reference(withProperty(func(change string) {
		if !seen[change] {
			t.Errorf("the proof on a set has missed %s", change)
		}
	}))
}

// fits reports whether a system has at most a number of states for the reference explorer, which leaves nothing out.
func fits(t *testing.T, sys model.System, states int64) bool {
	r := explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: states, NoReduction: true, Workers: 1, CheapLabels: true})
	return r.Complete || len(r.Bounds) == 1 && r.Bounds[0].Name == explorer.BoundBehind
}

func (c *effortClaims) count(step schedule.Kind, r *explorer.Report) {
	c.proved.Add(int64(len(r.Effort.OnSet)))
	if r.Violation != nil && step != schedule.BreadthFirst {
		map[schedule.Kind]*atomic.Int64{
			schedule.Hunting: &c.hunted, schedule.SymbolicSearch: &c.onSet, schedule.Skipping: &c.onSet, schedule.InOrder: &c.onSet,
			schedule.Sweep: &c.onSet, schedule.OnSet: &c.onSet, schedule.SmallerSearch: &c.inSmaller,
			schedule.DirectWalks: &c.walked,
		}[step].Add(1)
	} else if slices.ContainsFunc(r.Effort.Smaller, func(s explorer.SmallerSetting) bool { return len(s.Violated) > 0 }) {
		c.onlyInSmaller.Add(1)
	}
}

// verdictsOf returns the verdicts of the reference explorer: by property, and for the system.
func verdictsOf(sys model.System) (map[string]explorer.Verdict, explorer.Verdict) {
	truth := reference(sys)
	var g *runs
	if hasLiveness(&sys) {
		g = runsOf(&sys)
	}
	verdicts, some := map[string]explorer.Verdict{}, map[explorer.Verdict]bool{}
	for _, p := range sys.Properties {
		verdicts[p.Name] = wholeVerdict(p, truth, g)
		some[verdicts[p.Name]] = true
	}
	switch {
	case some[explorer.Violated] || some[explorer.NotReached]:
		return verdicts, explorer.Violated
	case some[explorer.Incomplete]:
		return verdicts, explorer.Incomplete
	case some[explorer.Untested] || len(verdicts) == 0 || truth.Effects.none() || truth.Effects.prevents():
		return verdicts, explorer.Untested
	}
	return verdicts, explorer.Holds
}

// compareSmaller checks what holds in the last of some smaller settings.
func compareSmaller(t *testing.T, sys model.System, settings []explorer.SmallerSetting) {
	if len(settings) == 0 || len(settings[len(settings)-1].Holds) == 0 {
		return
	}
	last := settings[len(settings)-1]
	space, _ := lowering.New(&sys, nil, lowering.Sizes)
	small, err := space.System(last.Lowered)
	if err != nil {
		t.Fatal(err)
	}
	small.Properties = slices.DeleteFunc(slices.Clone(small.Properties), func(p model.Property) bool { return !slices.Contains(last.Holds, p.Name) })
	if !fits(t, small, 200) {
		return
	}
	want, _ := verdictsOf(small)
	for _, name := range last.Holds {
		if want[name] != explorer.Holds {
			t.Errorf("with %v, %q is said to hold, but is %q", last.Lowered, name, want[name])
		}
	}
}
