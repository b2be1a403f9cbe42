package world

import (
	"cmp"
	"runtime"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// Subtest counts the calls of t.Run with one function. Their names do not identify it, because
// they can differ between executions.
type Subtest struct {
	Function string
	Ended    int
	CutOff   int    // by a crash, or by the end of the execution
	Name     string // of the first that was cut off
}

// Subtests has one entry for each function, in the order of their first starts.
type Subtests []Subtest

// Add adds the counts of s to those of its function.
func (all *Subtests) Add(s Subtest) {
	i := slices.IndexFunc(*all, func(known Subtest) bool { return known.Function == s.Function })
	if i < 0 {
		*all = append(*all, s)
		return
	}
	sum := &(*all)[i]
	sum.Ended += s.Ended
	sum.CutOff += s.CutOff
	sum.Name = cmp.Or(sum.Name, s.Name)
}

// noteTestUse adds to the result what the execution has done with package testing.
func (e *execution) noteTestUse() {
	use := bubble.TakeTestUse()
	e.ChangesRealTest = use.ChangesRealTest
	if use.DefersSubtest { // a violation can be due to the subtest that was skipped
		e.Refusal = cmp.Or(e.Refusal, kernel.ParallelRefusal)
	}
	for _, s := range use.Subtests {
		function := runtime.FuncForPC(s.Function).Name()
		if s.HasEnded {
			e.Subtests.Add(Subtest{Function: function, Ended: 1})
		} else {
			e.Subtests.Add(Subtest{Function: function, CutOff: 1, Name: s.Name})
		}
	}
}
