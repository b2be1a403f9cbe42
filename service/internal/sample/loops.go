package sample

import (
	"math/bits"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Loops in the background go on when the jobs are done. Their turns up to the end can cost a hundred times as much as the jobs,
// and are much the same in every execution. So from where an execution would pass if it ended, the rest is its tail, and the tails get
// about as much work as all that comes before them.
//
// Nobody knows how long a tail must be: a worker tries again after a second, or cleans up after a day. So their limits are
// 1, 2, 1, 4, 1, 2, 1, 8 … times the shortest, which gives each length the same work, as in Luby, Sinclair and Zuckerman (1993).
// Beyond its limit, an execution goes on only if a forecast suggests that it will fail. TestTails and TestCostlyTails need both.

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
func (x *execution) hasOnlyLoops() bool {
	s := x.Last()
	isOpen := func(j rules.Job) bool { return j.Phase != rules.Done }
	hasWaited := len(x.Moves) > 0 && x.Moves[len(x.Moves)-1].Kind == rules.Wait
	return hasWaited && s.HasLoops() && !s.Pause.Over && len(s.Messages) == 0 && !slices.ContainsFunc(s.Jobs, isOpen)
}

// areFaultsOver reports whether no fault is still to come, or to have its effect.
func (x *execution) areFaultsOver() bool {
	return x.faults == 0 && len(x.Last().Strays) == 0 && !x.Last().HasHolds()
}

// execute makes the moves of an execution, with or without its tail.
func (t *tails) execute(x *execution, began history.Work) Ending {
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

func (t *tails) executeTail(x *execution) Ending {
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
	if x.awaitsRetry { // the worker will try again; without this, TestRiverWorker needs more work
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
func (t *tails) conclude(x *execution) Ending {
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

func (x *execution) ending() Ending {
	if slices.ContainsFunc(x.States, func(s *rules.State) bool { return s.Pause.Over }) {
		return Reached
	}
	return GivenUp
}

// A worker that takes over the task of a crashed one needs minutes, in which the other loops make hundreds of calls. A forecast
// parks every loop at once, and stops the clock only a few times after each delay: one turn finds that a task is stuck, the next
// schedules it, and a third runs it. The assumptions of the test do not allow that, so a forecast shows no violation: it only selects the executions that go on.

// The stops of a forecast after each delay.
const (
	forecastStops    = 5
	forecastInterval = time.Minute
)

// passesForecast reports whether an execution in which only loops are left will probably pass. It looks after one delay if the
// execution could end now, and otherwise after each.
func (x *execution) passesForecast(test rules.Test) bool {
	test.Assume.IdleTurns = 0
	couldEnd := x.CouldEnd(x.Point)
	rest := x.Fork()
	rest.Monitor = x.Under(rules.New(test, x.Rules.Table))
	rest.MinPatience = 0
	for _, delay := range x.delays {
		if delay < forecastInterval {
			continue
		}
		for range forecastStops {
			waitUntil(rest, max(delay, rest.Last().Pause.Length)+forecastInterval)
			if rest.Violated() != "" || rest.Last().Failure != nil {
				return false
			}
			if !couldEnd && rest.CouldEnd(rest.Point) {
				return true
			}
		}
		if couldEnd {
			break
		}
	}
	return rest.CouldEnd(rest.Point)
}

// waitUntil makes the next moves until the pause has a length, and no step is possible.
func waitUntil(e *judge.Execution, pause time.Duration) {
	for goesOn := true; goesOn && e.CanGoOn() && !e.Last().Pause.Over; {
		m := e.Next()
		if m.Kind == rules.Wait && e.Last().Pause.Length >= pause {
			return
		}
		if m.Kind == rules.Wait {
			m.Span = rules.Span{Length: pause, Exact: true}
		}
		goesOn = e.Make(m)
	}
}

// Parking can hide a bug, such as a poll that sends a reminder again and again, but only from minute 10 to 15. So some random
// executions are patient: they give loops more turns. Without them, TestSamplesGiveLoopsMoreTurns fails.

// patientShare is the part of the work that patient executions get, as its inverse.
const patientShare = 8

// patienceBudget decides which executions are patient.
type patienceBudget struct {
	count  uint
	credit history.Work // the work of all executions, less patientShare times that of the patient ones
}

// next returns the patience of the next execution. Each higher one costs four times as much, and is half as frequent.
func (p *patienceBudget) next() rules.Patience {
	const least rules.Patience = 16
	if p.credit <= 0 {
		return 0
	}
	p.count++
	return min(least<<(2*bits.TrailingZeros(p.count)), rules.MaxPatience)
}

func (p *patienceBudget) charge(w history.Work, isPatient bool) {
	p.credit += w
	if isPatient {
		p.credit -= patientShare * w
	}
}
