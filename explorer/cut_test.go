package explorer_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// A violation that was found counts, also in a level that a bound cut short.
func TestViolationInALevelThatIsCut(t *testing.T) {
	sys := wiped(t, "mark2", 3)
	for _, keepGoing := range []bool{false, true} {
		cut := 0
		for states := int64(10); states < 34; states++ {
			r := explore(t, sys, explorer.Options{MaxStates: states, KeepGoing: keepGoing})
			if r.Inconsistent == 0 {
				continue
			}
			if r.Verdict != explorer.Violated || r.Violation == nil || r.Violation.Moves != 4 || r.Properties[0].Verdict != explorer.Violated {
				t.Errorf("up to %d states, %d are inconsistent, and it is %s: %+v", states, r.Inconsistent, r.Verdict, r.Violation)
			}
			if len(r.Bounds) > 0 {
				cut++
			}
		}
		if cut < 5 {
			t.Errorf("the level of the violation was cut %d times", cut)
		}
	}
}

// A witness too.
func TestWitnessInALevelThatIsCut(t *testing.T) {
	longtest.Require(t)
	sys := counters(2, 9)
	sys.Properties = []model.Property{model.Sometimes("far", func(v model.View) bool { return model.StateOf[int](v, 1) == 5 })}
	for states := int64(2); states < 100; states++ {
		r := explore(t, sys, explorer.Options{MaxStates: states})
		if p := r.Properties[0]; (p.Verdict == explorer.Holds) != (len(p.Witness) == 5) || r.Depth > 5 && p.Witness == nil {
			t.Errorf("up to %d states, depth %d: %+v", states, r.Depth, p)
		}
	}
}

// More states than memory may hold are refused before they are read.
func TestResumeWithTooLittleMemory(t *testing.T) {
	longtest.Require(t)
	sys := made(t, "twophase", model.Config{Params: map[string]int{"managers": 5}})
	file := filepath.Join(t.TempDir(), "search")
	kept := cutAt(t, sys, explorer.Options{}, 8000, file)
	err := exploreFails(t, sys, explorer.Options{Resume: file, MaxMemory: 1 << 20})
	if want := "cannot resume " + file + ": its "; !strings.HasPrefix(err.Error(), want) || !strings.HasSuffix(err.Error(), "MB, which is more than the memory limit allows: raise the limit") {
		t.Error(err)
	}
	r := explore(t, sys, explorer.Options{Resume: file, MaxMemory: 1 << 40})
	if r.States != 8832 || kept.States < 8000 {
		t.Errorf("%d states, and %d before", r.States, kept.States)
	}
}

// Wherever a search is cut, what it says of a property is what the whole search
// says, or nothing; and where all was seen after all, it says so.
func TestVerdictsOfSearchesThatAreCut(t *testing.T) {
	longtest.Require(t)
	seeds := longtest.Scale[uint64](40, 200)
	said, early := 0, 0
	for seed := range seeds {
		sys := draw(seed)
		addFeatures(seed, &sys)
		whole := explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: 200})
		if !whole.Complete {
			continue
		}
		for states := int64(1); states <= whole.States; states += 1 + whole.States/8 {
			for _, search := range []explorer.Search{explorer.BFS, explorer.DFS} {
				r := explore(t, sys, explorer.Options{KeepGoing: true, MaxStates: states, Search: search})
				for i, p := range r.Properties {
					want := whole.Properties[i].Verdict
					if p.Verdict != want && (p.Verdict != explorer.Incomplete || r.Complete) {
						t.Errorf("seed %d, %s up to %d of %d states, complete: %t: %s %s is %s; it is %s", seed, search, states, whole.States, r.Complete, p.Kind, p.Name, p.Verdict, want)
					}
					if p.Verdict == explorer.Violated && !r.Complete {
						early++
					}
					said++
				}
			}
		}
	}
	if early < said/100 {
		t.Errorf("of %d verdicts %d are violations found early: the test no longer tests much", said, early)
	}
}
