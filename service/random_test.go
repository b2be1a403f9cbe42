package service

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/testonly/reference/random"
)

var firstSeed = flag.Uint64("first-seed", 1, "of the random services")

// TestRandomServices compares the complete search with a plain enumeration of all that lies within its bounds.
func TestRandomServices(t *testing.T) {
	longtest.RequireOrRace(t)
	services := longtest.Scale(8, 200)
	counts := tally{}
	compareRandom(t, services, random.Small, func(seed uint64, p random.Program) error {
		return compareWithEnumeration(t, p, boundsOf(seed), 3000, counts)
	})
	least := map[string]float64{"holds": 25, "fails": 25, "sets compared": 50, "Holds": 10, "ExtraTries": 10, "EarlyReturns": 10, "IdleFaults": 10}
	for name := range random.Small(0).Features() {
		least[name] = 2
	}
	counts.check(t, services, least)
}

// boundsOf returns the default bounds for every other seed, and otherwise any.
func boundsOf(seed uint64) Bounds {
	if seed%2 == 0 {
		return Bounds{}
	}
	return Bounds{Holds: seed&2 != 0, ExtraTries: seed&4 != 0, EarlyReturns: seed&8 != 0, IdleFaults: seed&16 != 0, RareFaults: seed&32 != 0}
}

func TestRareServices(t *testing.T) {
	longtest.Require(t)
	for _, seed := range []uint64{
		40628, 42735, // the automaton has a cycle, which a plan must give up before it fills the memory
		300454, // what a function has assigned is merged wrongly, but only at one time
		303041, // so are two sleeps that began at different times
		207469, // and two functions with different times in them
		500922, // or with those of two wake-ups in one millisecond
		501540, // a session ends with nothing to release, so nothing can stall
		906178, // a retry opens the session that the attempt before would have opened next, so a wrong merge makes a cycle
		205153, // only a quick repeat starts a timer
		205354, // two jobs of a process open sessions at the same instant
	} {
		err := compareWithEnumeration(t, random.Small(seed), Bounds{}, 20_000, tally{})
		if err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

// TestShortcuts compares the search with itself without shortcuts, on services that are too large for an enumeration.
func TestShortcuts(t *testing.T) {
	for _, c := range []struct {
		name     string
		services int
		generate func(seed uint64) random.Program
		variants []shortcutVariant
	}{
		{"one fault", longtest.Scale(2, 30), random.Medium, []shortcutVariant{probingAlone}},
		{"two faults", longtest.Scale(0, 3), random.Large, shortcutVariants},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.services == 0 {
				longtest.Require(t)
			}
			counts := tally{}
			compareRandom(t, c.services, c.generate, func(seed uint64, p random.Program) error {
				return compareShortcuts(t, p, boundsOf(seed), c.variants, counts)
			})
			least := map[string]float64{}
			for _, v := range c.variants {
				least[v.name] = 10
			}
			counts.check(t, c.services, least)
		})
	}
}

// compareRandom makes comparisons until so many have finished, and shrinks the programs of those that fail.
func compareRandom(t *testing.T, services int, generate func(seed uint64) random.Program, compare func(seed uint64, p random.Program) error) {
	// Executions only switch between goroutines and make garbage, so these settings save much time.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(800))

	const maxFailures = 3
	finished, unfinished, failures := 0, 0, 0
	for seed := *firstSeed; finished < services && failures < maxFailures; seed++ {
		err := compare(seed, generate(seed))
		if errors.Is(err, errUnfinished) {
			unfinished++
			if unfinished > 100+10*finished {
				t.Fatalf("%d services are unfinished, and only %d finished", unfinished, finished)
			}
			continue
		}
		finished++
		if err == nil {
			continue
		}
		failures++
		p := generate(seed).Shrink(func(p random.Program) bool {
			err := compare(seed, p)
			return err != nil && !errors.Is(err, errUnfinished)
		})
		t.Errorf("service %d (repeat it with -first-seed %d): %v\n%v", finished, seed, cmp.Or(compare(seed, p), err), p)
	}
	t.Logf("%d services compared; %d more were unfinished", finished, unfinished)
	if failures > 0 {
		t.FailNow()
	}
}

// tally counts the services of which each fact is true.
type tally map[string]int

func (c tally) add(facts map[string]bool) {
	for name, is := range facts {
		if is {
			c[name]++
		}
	}
}

// check logs percentages. A quick run has too few services to check them.
func (c tally) check(t *testing.T, services int, least map[string]float64) {
	for _, name := range slices.Sorted(maps.Keys(least)) {
		share := 100 * float64(c[name]) / float64(services)
		t.Logf("%5.1f %% %s", share, name)
		if longtest.Enabled() && share < least[name] {
			t.Errorf("%s: want at least %g %%", name, least[name])
		}
	}
}

func compareWithEnumeration(t *testing.T, p random.Program, bounds Bounds, maxStates int, counts tally) error {
	a := adapt(p)
	a.Bounds = bounds
	want, err := a.enumerate(t, maxStates)
	if err != nil {
		return err
	}
	got, err := a.search(t, setup.Sampling, 0)
	if err == nil {
		err = a.compareVerdict(got.Report, want)
	}
	if err != nil {
		return fmt.Errorf("with %+v: %w", bounds, err)
	}
	counts.add(p.Features())
	counts.add(map[string]bool{
		"holds": got.Report.Verdict == explorer.Holds, "fails": got.Violation != nil, "sets compared": len(want.violated) == 0,
		"Holds": bounds.Holds, "ExtraTries": bounds.ExtraTries, "EarlyReturns": bounds.EarlyReturns, "IdleFaults": bounds.IdleFaults,
	})
	if len(want.violated) > 0 { // every search ends early
		return nil
	}
	if got.Violation != nil {
		a = adapt(withoutProperties(p))
		a.Bounds = bounds
		got, err = a.search(t, setup.Sampling, 0)
	}
	if err == nil {
		err = compareSets(got.reached, want, "the enumeration")
	}
	if err != nil {
		return fmt.Errorf("with %+v: %w", bounds, err)
	}
	return nil
}

type shortcutVariant struct {
	name string
	off  setup.Shortcuts
}

var probingAlone = shortcutVariant{"with Probing alone", setup.AllShortcuts &^ setup.Probing}

var shortcutVariants = []shortcutVariant{
	{"without Merging", setup.Merging},
	{"without Symmetry", setup.Symmetry},
	{"without DeadStrays", setup.DeadStrays},
	{"without LocalMoves", setup.LocalMoves},
	{"without EagerCalls", setup.EagerCalls},
	probingAlone,
	{"without Probing", setup.Probing},
	{"without any shortcut", setup.AllShortcuts},
}

func compareShortcuts(t *testing.T, p random.Program, bounds Bounds, variants []shortcutVariant, counts tally) error {
	const maxStates = 12_000
	a := adapt(withoutProperties(p))
	a.Bounds = bounds
	got, err := a.search(t, setup.Sampling, maxStates/20)
	if err != nil {
		return err
	}
	if got.Violation != nil { // it has been executed directly, and has ended the search
		return errUnfinished
	}
	for _, v := range variants {
		want, err := a.search(t, v.off|setup.Sampling, maxStates)
		switch {
		case errors.Is(err, errUnfinished):
			return nil // the later variants are mostly larger
		case err != nil:
		case got.Report.Verdict != want.Report.Verdict || want.Violation != nil:
			err = fmt.Errorf("the verdict is %v, not %v", want.Report.Verdict, got.Report.Verdict)
		default:
			err = compareSets(got.reached, want.reached, "that variant")
		}
		if err != nil {
			return fmt.Errorf("with %+v, %s: %w", bounds, v.name, err)
		}
		counts[v.name]++
	}
	return nil
}

// withoutProperties returns a program whose properties read the same, but always hold.
func withoutProperties(p random.Program) random.Program {
	p.Never = -1
	p.NotAtEnd = -1
	return p
}
