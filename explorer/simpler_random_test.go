package explorer_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// A property could fail in any state or change. So a proof in a simpler system is right only if it has evaluated the property for all
// that the reference explorer shows it: in the system, and with more of each fault that the proof claims to cover.
func TestRandomSimplerProofs(t *testing.T) {
	c := simplerClaims{counts: map[string]int{}}
	n := longtest.Scale[uint64](30, 1000)
	compareMany(t, n, c.compare)
	t.Logf("the proofs: %v", c.counts)
	for _, kind := range []string{"symbolic", "explicit", "bag", "set", "fifo", "tcp", "drops", "duplicates", "partitions", "crashes", "restarts", "without clocks"} {
		if n >= 1000 && !weakHash && c.counts[kind] == 0 {
			t.Errorf("no proof is of the kind %q", kind)
		}
	}
}

type simplerClaims struct {
	lock   sync.Mutex
	counts map[string]int
}

func (c *simplerClaims) count(kinds ...string) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for _, kind := range kinds {
		c.counts[kind]++
	}
}

// spy says what the properties of a system read, besides the states of the agents and of the observer.
type spy struct {
	readsCrashes, readsCuts, readsSteps bool

	forbids string // what violates them, or ""
}

// in returns a system whose properties record what they read.
func (s spy) in(sys model.System) (_ model.System, seen set) {
	seen = set{}
	describe := func(v model.View) (text string) {
		for _, id := range v.Population() {
			text += fmt.Sprint(canonical.Format(v.State(id)), s.readsCrashes && v.Crashed(id))
		}
		if sys.Observer != nil {
			text += canonical.Format(v.Observer())
		}
		if s.readsCuts {
			text += fmt.Sprint(model.CutsOf(v))
		}
		return text
	}
	see := func(text string) error {
		seen.add(text)
		return errorIf(text == s.forbids)
	}
	sys.Properties = []model.Property{
		model.Always("states", func(v model.View) error { return see(describe(v)) }),
		model.EachChange("changes", func(id model.ID, before, after mood) error {
			return see(fmt.Sprint(id, canonical.Format(before), canonical.Format(after)))
		}),
	}
	if s.readsSteps {
		sys.Properties[1] = model.EveryStep("steps", func(before, after model.View) error {
			return see(describe(before) + " → " + describe(after))
		})
	}
	return sys, seen
}

// tireless is an agent that never halts.
type tireless struct{ model.Node }

func (tireless) Halted(any) bool { return false }

// withMore returns a system with one more fault of a kind, which can happen to any agent.
func withMore(sys model.System, kind model.Budget) model.System {
	budgets := map[model.Budget]int{}
	maps.Copy(budgets, sys.Budgets)
	budgets[kind]++
	sys.Budgets = budgets
	switch kind {
	case model.Drops:
		sys.Lossy = true
	case model.Crashes:
		sys.Crash = sys.Population()
	case model.Restarts:
		sys.Restart = sys.Persistent()
	}
	return sys
}

func (c *simplerClaims) compare(t *testing.T, seed uint64) (isSmall bool) {
	sys, _ := drawAny(seed)
	if seed%3 == 1 {
		sys = drawInEnvironment(seed)
	}
	return c.compareSystem(t, seed, sys)
}

// compareSystem tries a random prover, unless it is given one.
func (c *simplerClaims) compareSystem(t *testing.T, seed uint64, sys model.System, prover ...schedule.Kind) (isSmall bool) {
	const small = 200
	random := rand.New(rand.NewPCG(seed, 12))
	if random.IntN(8) > 0 { // either prevents a proof
		sys.Boundary = nil
		for i, node := range sys.Agents {
			sys.Agents[i] = tireless{node}
		}
	}
	for _, kind := range []model.Budget{model.Crashes, model.Drops, model.Partitions} {
		if more := withMore(sys, kind); random.IntN(4) == 0 && more.Check() == nil {
			sys = more
		}
	}
	sys.SlowRestarts = sys.SlowRestarts || random.IntN(2) == 0 // so that the network stays; no spy raises a false alarm on a set
	s := spy{readsCrashes: random.IntN(5) == 0, readsCuts: random.IntN(5) == 0, readsSteps: random.IntN(5) == 0}
	sys, _ = s.in(sys)
	if !fits(t, sys, small) {
		return false
	}
	step := []schedule.Kind{schedule.SymbolicSearch, schedule.OnSet, schedule.Sweep}[random.IntN(3)]
	if sys.Network.Ordered() && random.IntN(3) > 0 {
		step = []schedule.Kind{schedule.Skipping, schedule.InOrder}[random.IntN(2)]
	}
	if prover != nil {
		step = prover[0]
	}
	spied, seen := s.in(sys)
	proof, err := explorer.ProveSimpler(t.Context(), spied, random.IntN(2), step, littleWork)
	if err != nil {
		t.Fatal(err)
	}
	if proof == nil || len(proof.Covers) < len(spied.Properties) {
		return true
	}
	c.count(map[bool]string{true: "symbolic", false: "explicit"}[proof.IsSymbolic], sys.Network.String())
	systems := map[string]model.System{"its own faults": sys}
	if proof.IsWithoutClocks {
		drifting := sys
		drifting.Drift += 2
		if fits(t, drifting, 4*small) {
			systems["more drift"] = drifting
			c.count("without clocks")
		}
	}
	if _, isBinding := sys.Behind(); isBinding && (sys.MaxBehind == nil || proof.IsWithoutLimit) {
		later := sys
		later.MaxBehind = new(4)
		if fits(t, later, 8*small) {
			systems["a higher limit"] = later
			c.count("a higher limit")
		}
	}
	for _, kind := range proof.Unlimited {
		name := kind.String()
		if more := withMore(sys, kind); more.Check() == nil && fits(t, more, small) {
			systems["more "+name] = more
			c.count(name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(systems)) {
		spied, want := s.in(systems[name])
		truth := reference(spied)
		if truth.Halted > 0 {
			t.Errorf("with %s, an agent halts", name)
		}
		truth.Activities.compareUnused(t, step.String()+", with "+name, proof.Unused)
		for _, text := range slices.Sorted(maps.Keys(want)) {
			if !seen[text] {
				t.Fatalf("%s, %+v, on a %s: with %s, the proof has missed %s", step, s, sys.Network, name, text)
			}
		}
	}
	return true
}
