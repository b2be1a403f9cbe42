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
// Parking also lets a turn overlap with other work, as it would if the loop had started at another moment. Such a race is real,
// and patience would hide it. So a violation that needs an overlap stands.
//
// The repetition has other steps, and can still lose a violation. The new search may find it again, and otherwise the verdict names it.

// patienceWork is the work after which no further repetition of a path begins. Each costs several times as much as the last.
const patienceWork history.Work = 400_000

// parking has the methods of a test that ask whether a violation needs parked loops.
type parking struct{ *Test }

// refutingPatience returns a patience above some with which a direct execution ends without its violation, or 0. An error is that of
// its table.
func (t parking) refutingPatience(e *judge.Execution, above rules.Patience) (rules.Patience, error) {
	table := e.Rules.Table
	first := t.firstDoubt(e, rules.MaxPatience)
	if first < 0 || sample.WithoutOverlaps(e, first).Violated() != e.Violated() {
		return 0, table.Err()
	}
	limit := t.Meter.Work + patienceWork
	for p := above.More(); p <= rules.MaxPatience && t.Meter.Work < limit && table.Err() == nil; p = p.More() {
		from := t.firstDoubt(e, p)
		if from < 0 {
			continue
		}
		other := sample.Patiently(e, from, p)
		if other.Violated() == "" && other.Last().Pause.Over {
			return p, table.Err()
		}
		if other.Violated() == e.Violated() && t.firstDoubt(other, p.More()) < 0 {
			break
		}
	}
	return 0, table.Err()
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

// NeedsParking reports whether the violation of some moves disappears if their loops get more turns. An error means that the
// test cannot be checked.
func NeedsParking(t *Test, moves []rules.Move, property string) (bool, error) {
	var needed rules.Patience
	err := t.Directly(func(r *rules.Rules) {
		needed = 0
		if e := t.directMonitor(r, []string{property}, 0).Follow(moves); e.Violated() != "" {
			needed, _ = parking{t}.refutingPatience(e, 0) // Directly handles the error
		}
	})
	return needed > 0, err
}

// patienceOf returns the highest patience among some moves.
func patienceOf(moves []rules.Move) (most rules.Patience) {
	for _, m := range moves {
		if m.Kind == rules.Wait {
			most = max(most, m.Patience())
		}
	}
	return most
}
