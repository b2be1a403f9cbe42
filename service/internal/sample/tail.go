package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Loops in the background go on when the jobs are done. Their turns up to the end can cost a hundred times as much as the jobs,
// and are much the same in every execution. So from where an execution would pass if it ended, the rest is its tail, and the tails get
// about as much work as all that comes before them. An execution that would not pass always goes on.

// maxCuts is the most tails in a row that are left out.
const maxCuts = 20

// tails decides which tails are executed.
type tails struct {
	credit history.Work // the work before tails, less that in them
	cuts   int          // in a row
}

// isAtTail reports whether only loops are left, and nothing would be violated if this were the end.
func (x *sample) isAtTail() bool {
	s := x.Last()
	isOpen := func(j rules.Job) bool { return j.Phase != rules.Done }
	hasWaited := len(x.Moves) > 0 && x.Moves[len(x.Moves)-1].Kind == rules.Wait
	return hasWaited && x.faults == 0 && s.HasLoops() && len(s.Strays)+len(s.Messages) == 0 && !s.HasHolds() &&
		!slices.ContainsFunc(s.Jobs, isOpen) && x.CanGoOn() && x.CouldEnd(x.Point)
}

// execute makes the moves of an execution, with or without its tail.
func (t *tails) execute(x *sample, began history.Work) {
	meter := x.Rules.Table.Meter
	reachesTail := x.goOn(x.isAtTail)
	if !reachesTail {
		return
	}
	t.credit += meter.Work - began
	if t.credit < 0 && t.cuts < maxCuts {
		t.cuts++
		return
	}
	began = meter.Work
	x.goOn(func() bool { return false })
	t.credit -= meter.Work - began
	t.cuts = 0
}
