package sample

import (
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Loops in the background go on when the jobs are done. Their turns up to the end can cost a hundred times as much as the jobs,
// and are much the same in every execution. So from where an execution would pass if it ended, the rest is its tail, and the tails get
// about as much work as all that comes before them.
//
// Nobody knows how long a tail must be: a worker tries again after a second, or cleans up after a day. So their limits are
// 1, 2, 1, 4, 1, 2, 1, 8 … times the shortest, which gives each length the same work, as in Luby, Sinclair and Zuckerman (1993).
// Beyond its limit, an execution goes on only if a forecast suggests that it will fail.

const (
	maxCuts                   = 20      // the most tails in a row that are left out
	shortestTail history.Work = 100_000 // most tails without real clients need less
)

// Ending is how an execution without a violation has stopped.
type Ending uint8

// The endings.
const (
	Reached Ending = iota // at the end
	Cut                   // only loops were left, and the properties of the end held, then or in a forecast
	GivenUp               // before they held
)

// tails decides how much of each tail is executed.
type tails struct {
	test   rules.Test // with its own assumptions, for forecasts
	canEnd bool       // the tickers of the service allow minutes for a forecast, and the true end to confirm a violation there

	credit history.Work // the work before tails, less that in them
	cuts   int          // in a row
	count  uint         // of those that were not left out
}

// hasOnlyLoops reports whether time has just passed, and only loops are left.
func (x *sample) hasOnlyLoops() bool {
	s := x.Last()
	isOpen := func(j rules.Job) bool { return j.Phase != rules.Done }
	hasWaited := len(x.Moves) > 0 && x.Moves[len(x.Moves)-1].Kind == rules.Wait
	return hasWaited && s.HasLoops() && !s.Pause.Over && len(s.Messages) == 0 && !slices.ContainsFunc(s.Jobs, isOpen)
}

// areFaultsOver reports whether no fault is still to come, or to have its effect.
func (x *sample) areFaultsOver() bool {
	return x.faults == 0 && len(x.Last().Strays) == 0 && !x.Last().HasHolds()
}

// execute makes the moves of an execution, with or without its tail.
func (t *tails) execute(x *sample, began history.Work) Ending {
	meter := x.Rules.Table.Meter
	if !x.goOn(x.hasOnlyLoops) {
		return x.ending()
	}
	waiting := meter.Work
	if !x.goOn(func() bool { return x.hasOnlyLoops() && (x.CouldEnd(x.Point) || meter.Work-waiting > 2*shortestTail) }) {
		return x.ending()
	}
	if !x.CouldEnd(x.Point) {
		return t.conclude(x)
	}
	t.credit += meter.Work - began
	began = meter.Work
	ending := t.executeTail(x)
	t.credit -= meter.Work - began
	return ending
}

func (t *tails) executeTail(x *sample) Ending {
	meter := x.Rules.Table.Meter
	isLeftOut := t.credit < 0 && t.cuts < maxCuts && !x.awaitsRetry && x.patience == x.MinPatience
	limit := shortestTail
	if isLeftOut {
		t.cuts++
	} else {
		t.cuts = 0
		t.count++
		limit <<= bits.TrailingZeros(t.count)
	}
	if x.awaitsRetry { // the worker will try again
		limit = max(limit, 2*shortestTail)
	}
	began := meter.Work
	if !x.goOn(func() bool {
		return x.hasOnlyLoops() && (meter.Work-began > limit || isLeftOut && x.areFaultsOver() && x.CouldEnd(x.Point))
	}) {
		return x.ending()
	}
	if x.CouldEnd(x.Point) && (isLeftOut || x.Last().Spent() == 0) {
		return Cut
	}
	return t.conclude(x)
}

// conclude forecasts the rest of an execution, and executes it if it seems to fail.
func (t *tails) conclude(x *sample) Ending {
	const tries = 4 // times the work of other executions
	hasFailed := !x.CouldEnd(x.Point)
	switch {
	case !t.canEnd && hasFailed:
		return GivenUp
	case !t.canEnd || x.passesForecast(t.test):
		return Cut
	}
	x.faults = 0
	x.patience = x.MinPatience
	for range tries {
		x.Execution = x.Fork()
		isRepaired := x.goOn(func() bool { return hasFailed && x.hasOnlyLoops() && x.CouldEnd(x.Point) })
		if isRepaired {
			return Cut
		}
		if x.Last().Pause.Over {
			break
		}
	}
	return x.ending()
}

func (x *sample) ending() Ending {
	if slices.ContainsFunc(x.States, func(s *rules.State) bool { return s.Pause.Over }) {
		return Reached
	}
	return GivenUp
}
