package world

import (
	"cmp"
	"runtime"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// Subtest is a call of t.Run on a node.
type Subtest struct {
	Function, Name string
	HasEnded       bool // otherwise a crash or the end of the execution has cut it off
}

// noteTestUse adds to the result what the execution has done with package testing.
func (e *execution) noteTestUse() {
	use := bubble.TakeTestUse()
	e.ChangesRealTest = use.ChangesRealTest
	if use.DefersSubtest { // a violation can be due to the subtest that was skipped
		e.Refusal = cmp.Or(e.Refusal, kernel.ParallelRefusal)
	}
	for _, s := range use.Subtests {
		e.Subtests = append(e.Subtests, Subtest{Function: runtime.FuncForPC(s.Function).Name(), Name: s.Name, HasEnded: s.HasEnded})
	}
}
