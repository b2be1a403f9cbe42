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
	"github.com/caulk-go/caulk/service/internal/reference"
	"github.com/caulk-go/caulk/service/internal/reference/random"
	"github.com/caulk-go/caulk/service/internal/search"
)

var firstSeed = flag.Uint64("first-seed", 1, "of the random services")

// TestRandomServices compares the search with all executions of the reference. For 10,000 services:
//
//	CAULK_LONG=40 go test ./service -run TestRandomServices -v -timeout 1h
func TestRandomServices(t *testing.T) {
	services := longtest.Scale(24, 250)
	counts := map[string]int{}
	compareRandom(t, services, random.Small, func(p random.Program) error { return compareWithReference(t, p, counts) })
	least := map[string]int{"holds": 25, "fails": 25, "sets compared": 50}
	for _, name := range slices.AppendSeq(slices.Clone(reference.FaultKinds), maps.Keys(random.Small(0).Features())) {
		least[name] = 5
	}
	checkShares(t, services, counts, least)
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
		if err := compareWithReference(t, random.Small(seed), map[string]int{}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

// TestShortcuts compares the search with itself without shortcuts, and with a sample of the reference, on
// services that have too many executions.
func TestShortcuts(t *testing.T) {
	for _, c := range []struct {
		name     string
		services int
		generate func(seed uint64) random.Program
		variants []shortcutVariant
	}{
		{"one fault", longtest.Scale(2, 80), random.Medium, []shortcutVariant{probingAlone}},
		{"two faults", longtest.Scale(0, 6), random.Large, shortcutVariants},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.services == 0 {
				longtest.Require(t)
			}
			counts := map[string]int{}
			compareRandom(t, c.services, c.generate, func(p random.Program) error { return compareShortcuts(t, p, c.variants, counts) })
			least := map[string]int{}
			for _, v := range c.variants {
				least[v.name] = 10
			}
			checkShares(t, c.services, counts, least)
		})
	}
}

// compareRandom makes comparisons until so many have finished, and shrinks the programs of those that fail.
func compareRandom(t *testing.T, services int, generate func(seed uint64) random.Program, compare func(random.Program) error) {
	// Executions only switch between goroutines and make garbage, so these settings save much time.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(800))

	const maxFailures = 3
	finished, unfinished, failures := 0, 0, 0
	for seed := *firstSeed; finished < services && failures < maxFailures; seed++ {
		err := compare(generate(seed))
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
			err := compare(p)
			return err != nil && !errors.Is(err, errUnfinished)
		})
		t.Errorf("service %d (repeat it with -first-seed %d): %v\n%v", finished, seed, cmp.Or(compare(p), err), p)
	}
	t.Logf("%d services compared; %d more were unfinished", finished, unfinished)
	if failures > 0 {
		t.FailNow()
	}
}

// checkShares logs percentages. A quick run has too few services to check them.
func checkShares(t *testing.T, services int, counts, least map[string]int) {
	for _, name := range slices.Sorted(maps.Keys(least)) {
		t.Logf("%5.1f %% %s", 100*float64(counts[name])/float64(services), name)
		if longtest.Enabled() && 100*counts[name] < least[name]*services {
			t.Errorf("%s: want at least %d %%", name, least[name])
		}
	}
}

func compareWithReference(t *testing.T, p random.Program, counts map[string]int) error {
	const maxExecutions = 1500
	if _, estimate := reference.Sample(t, p.Test(), 12); estimate > maxExecutions*2/3 {
		return errUnfinished
	}
	want, finished := reference.Explore(t, p.Test(), maxExecutions)
	if !finished {
		return errUnfinished
	}
	a := adapt(p)
	got, err := a.search(t, 0, 0)
	if err != nil {
		return err
	}
	if err := a.compareVerdicts(got.Report, want); err != nil {
		return err
	}
	facts := p.Features()
	maps.Copy(facts, want.Faults)
	facts["holds"] = got.Verdict == explorer.Holds
	facts["fails"] = got.Violation != nil
	if len(want.Violated) == 0 { // otherwise, every search ends early
		facts["sets compared"] = true
		if got.Violation != nil {
			got, err = adapt(withoutProperties(p)).search(t, 0, 0)
		}
		if err != nil {
			return err
		}
		err = compareSets(got.reached, readable(p, want), "the reference")
	}
	for name, is := range facts {
		if is {
			counts[name]++
		}
	}
	return err
}

func (a *adapter) compareVerdicts(got *explorer.Report, want reference.Outcome) error {
	violated := maps.Clone(want.Violated)
	seen := readable(a.program, want)
	for s := range seen.States {
		if random.Measure(s) == a.program.Never {
			violated["never"] = true
		}
		if random.Measure(s) == a.program.NotAtEnd && seen.Ends[s] {
			violated["not at the end"] = true
		}
	}
	succeeded := map[int]bool{}
	for s := range want.States {
		for job, r := range s.Results {
			if r.Ended && r.Err == "" {
				succeeded[job] = true
			}
		}
	}
	switch {
	case got.Violation != nil && !violated[got.Violation.Property]:
		return fmt.Errorf("only the search violates %q", got.Violation.Property)
	case got.Violation == nil && len(violated) > 0:
		return fmt.Errorf("only the reference violates %q", slices.Sorted(maps.Keys(violated)))
	case got.Violation == nil && (got.Verdict == explorer.Holds) != (len(succeeded) == len(a.names)):
		return fmt.Errorf("the verdict is %v, but %d of %d jobs can succeed", got.Verdict, len(succeeded), len(a.names))
	}
	return nil
}

type shortcutVariant struct {
	name string
	off  search.Shortcuts
}

var probingAlone = shortcutVariant{"with Probing alone", search.AllShortcuts &^ search.Probing}

var shortcutVariants = []shortcutVariant{
	{"without Merging", search.Merging},
	{"without Symmetry", search.Symmetry},
	{"without DeadStrays", search.DeadStrays},
	{"without LocalMoves", search.LocalMoves},
	{"without EagerCalls", search.EagerCalls},
	probingAlone,
	{"without Probing", search.Probing},
	{"without any shortcut", search.AllShortcuts},
}

func compareShortcuts(t *testing.T, p random.Program, variants []shortcutVariant, counts map[string]int) error {
	const maxStates = 12_000
	a := adapt(withoutProperties(p))
	got, err := a.search(t, 0, maxStates/20)
	if err != nil {
		return err
	}
	if got.Violation != nil { // it has been executed directly, and has ended the search
		return errUnfinished
	}
	sample, _ := reference.Sample(t, p.Test(), 200)
	if len(sample.Violated) > 0 {
		return fmt.Errorf("only the reference violates %q", slices.Sorted(maps.Keys(sample.Violated)))
	}
	if err := includes(got.reached, readable(p, sample), "the reference"); err != nil {
		return err
	}
	for _, v := range variants {
		want, err := a.search(t, v.off, maxStates)
		switch {
		case errors.Is(err, errUnfinished):
			return nil // the later variants are mostly larger
		case err != nil:
			return fmt.Errorf("%s: %w", v.name, err)
		case got.Verdict != want.Verdict || want.Violation != nil:
			return fmt.Errorf("the verdict is %v, but %v %s", got.Verdict, want.Verdict, v.name)
		}
		if err := compareSets(got.reached, want.reached, "the search "+v.name); err != nil {
			return err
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

// readable returns the states of an outcome as far as the properties of a program read them.
func readable(p random.Program, o reference.Outcome) reference.Outcome {
	if p.Results {
		return o
	}
	data := reference.NewOutcome()
	for s := range o.States {
		d := reference.State{Cells: s.Cells, Queue: s.Queue}
		data.States[d] = true
		if o.Ends[s] {
			data.Ends[d] = true
		}
	}
	return data
}

func compareSets(got, want reference.Outcome, other string) error {
	return cmp.Or(includes(got, want, other), includes(want, got, "the search, and not "+other+","))
}

// includes returns an error if the outcome of someone has a state or an end that another one lacks.
func includes(whole, part reference.Outcome, who string) error {
	var missing []string
	for s := range part.States {
		text := fmt.Sprintf("%v, queue %v %v, results %v", s.Cells, []rune(s.Queue.Visible), []rune(s.Queue.Hidden), s.Results)
		if !whole.States[s] {
			missing = append(missing, text)
		} else if part.Ends[s] && !whole.Ends[s] {
			missing = append(missing, "the end "+text)
		}
	}
	if missing != nil {
		return fmt.Errorf("only %s reaches %s (%d differences)", who, slices.Min(missing), len(missing))
	}
	return nil
}
