package script

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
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

// RefutingPatience returns a patience, higher than above, with which a direct execution ends without its violation, or 0. An error is that of
// its table.
func RefutingPatience(t *setup.Test, e *judge.Execution, above rules.Patience) (rules.Patience, error) {
	table := e.Rules.Table
	first := firstParking(t, e, rules.MaxPatience)
	if first < 0 || withoutOverlaps(e, first).Violated() != e.Violated() {
		return 0, table.Err()
	}
	limit := t.Meter.Work + patienceWork
	for p := above.More(); p <= rules.MaxPatience && t.Meter.Work < limit && table.Err() == nil; p = p.More() {
		from := firstParking(t, e, p)
		if from < 0 {
			continue
		}
		other := patiently(e, from, p)
		if other.Violated() == "" && other.Last().Pause.Over {
			return p, table.Err()
		}
		if other.Violated() == e.Violated() && firstParking(t, other, p.More()) < 0 {
			break
		}
	}
	return 0, table.Err()
}

// firstParking returns the first Wait with less than some patience that parks a loop, or -1. If the test has timeouts, a loop can really
// be that slow, until everything has settled.
func firstParking(t *setup.Test, e *judge.Execution, below rules.Patience) int {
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
func NeedsParking(t *setup.Test, moves []rules.Move, property string) (bool, error) {
	var needed rules.Patience
	err := t.Directly(func(r *rules.Rules) {
		needed = 0
		if e := t.DirectMonitor(r, []string{property}, 0).Follow(moves); e.Violated() != "" {
			needed, _ = RefutingPatience(t, e, 0) // Directly handles the error
		}
	})
	return needed > 0, err
}
