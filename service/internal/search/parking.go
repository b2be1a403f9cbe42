package search

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
)

// A parked loop is slower than a real one can be without a fault, so a violation can be a false alarm. Before it counts, its path
// is repeated with more and more patience. If the violation then disappears, the search starts again with that patience.
//
// The repetition can also lose a true violation, since it has other steps. That is no wrong verdict: the new search has the same
// faults and bounds, and only gives loops more of the turns that they really have.

// patienceWork is the work after which no further repetition of a path begins. Each costs several times as much as the last.
const patienceWork history.Work = 400_000

// parking has the methods of a test that ask whether a violation needs parked loops.
type parking struct{ *Test }

// refutingPatience returns a patience above some with which a direct execution ends without its violation, or 0.
func (t parking) refutingPatience(e *judge.Execution, above rules.Patience) rules.Patience {
	limit := t.Meter.Work + patienceWork
	for p := above.More(); p <= rules.MaxPatience && t.Meter.Work < limit; p = p.More() {
		from := t.firstDoubt(e, p)
		if from < 0 {
			return 0
		}
		other := sample.Patiently(e, from, p)
		switch {
		case other.Violated() == "" && other.Last().Pause.Over && other.Rules.Table.Err() == nil:
			return p
		case other.Violated() == e.Violated() && t.firstDoubt(other, rules.MaxPatience+1) < 0:
			return 0
		}
	}
	return 0
}

// firstDoubt returns the first Wait with less than some patience that parks a loop, or -1. If the test has timeouts, a loop can really
// be that slow, until everything has settled.
func (t parking) firstDoubt(e *judge.Execution, below rules.Patience) int {
	for i, m := range e.Moves {
		after := e.States[i+1]
		isSlow := t.Faults.Timeouts > 0 && after.Pause.Length < t.Assume.Settle
		if m.Kind == rules.Wait && m.Patience() < below && slices.ContainsFunc(after.Processes, hasParked) && !isSlow {
			return i
		}
	}
	return -1
}

func hasParked(p rules.Process) bool {
	return slices.ContainsFunc(p.Marks, func(m rules.Mark) bool { return m.Parked })
}

// NeedsParking reports whether the violation of some moves disappears if their loops get more turns.
func NeedsParking(t *Test, moves []rules.Move, property string) bool {
	e := t.directMonitor(t.directRules(), []string{property}, 0).Follow(moves)
	return e.Violated() != "" && parking{t}.refutingPatience(e, 0) > 0
}
