package sample

import (
	"fmt"
	"maps"
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Loops in the background go on when the jobs are done. Their turns up to the end can cost a hundred times as much as the jobs,
// and are much the same in every execution. So most executions are short, and a few are long:
//
//   - An execution has an allowance of work for the turns of loops. When that is used up, it hurries: it makes no more faults, and ends
//     its holds and outages. Most allowances are small.
//   - An execution is cut where it has become calm: it would pass if it ended, and the loops have done their work.
//   - The rest is its tail. Some bugs show only there, so tails get a share of the work. Nobody knows how long one must be: a worker tries
//     again after a second, or cleans up after a day. So their limits are 1, 2, 1, 4, 1, 2, 1, 8 … times the shortest, which gives
//     each length the same work, as in Luby, Sinclair and Zuckerman (1993).
//   - Beyond these limits, an execution goes on only if a forecast suggests that it will fail.
//
// TestTails, TestCostlyTails and the group "workers" of bench/bugs.sh need these rules.

const (
	leastAllowance history.Work = 15_000    // a few turns with real clients
	mostAllowance  history.Work = 3_000_000 // that of an execution which seems to fail
	shortestTail   history.Work = 100_000   // most tails without real clients need less
	calmingWork    history.Work = 200_000   // the most for becoming calm, after the jobs

	tailRatio = 7   // the work before tails, as a multiple of that in costly ones; cheap ones get half of the work
	maxCuts   = 200 // the most tails in a row that are left out
)

// drawAllowance returns the allowance of an execution, from a Pareto distribution: four times as much is an eighth as likely.
func drawAllowance(rng *rand.Rand) history.Work {
	allowance := float64(leastAllowance) / math.Pow(1-rng.Float64(), 2.0/3)
	return history.Work(min(allowance, float64(mostAllowance)))
}

// chargeLoops counts the work of the last move against the allowance, if loops run. An outage ends the pause with each
// failure, so it hides them.
func (x *execution) chargeLoops(w history.Work) {
	s := x.Last()
	if !s.HasLoops() && !(len(s.Outages) > 0 && areJobsDone(s)) {
		return
	}
	x.loopWork += w
	x.isLong = x.isLong || areJobsDone(s) && slices.ContainsFunc(s.Processes, hasBusyLoop)
	if x.loopWork > x.allowance {
		x.hurry()
	}
	if i := len(x.Moves) - 1; x.Moves[i].Kind.IsOfCall() {
		x.corpus.loops.add(siteOf(x.States[i].Call(x.Moves[i]).Call), w)
	}
}

// makeNext makes the next move where the time of a chosen one could not pass, and reports whether it has. That is a held step, or
// else a wait with more ticks than the allowance. The service itself can need such waits, so they get half of the work (TestLongWaitOfTicks).
func (x *execution) makeNext() bool {
	m := x.Next()
	if m.Kind != rules.Wait {
		return x.Make(m)
	}
	if x.corpus.tickCredit < 0 {
		return false
	}
	began := x.work()
	x.Rules.Table.MaxTickWork = mostAllowance
	isMade := x.Make(m)
	x.corpus.tickCredit -= 2 * (x.work() - began)
	return isMade
}

// loopCosts counts the work of each call that loops make, for the verdict.
type loopCosts struct {
	work      map[site]history.Work
	costliest site
	total     history.Work
}

func (c *loopCosts) add(call site, w history.Work) {
	c.work[call] += w
	c.total += w
	if c.work[call] > c.work[c.costliest] {
		c.costliest = call
	}
}

// describe returns what the costliest loop does, as in "calls SELECT (poll.go:12)", or "" if there is none.
// A library has many loops. Unless one takes most of the work, slowing it down would only put the next in its place.
func (c *loopCosts) describe() string {
	isOneOfMany := c.costliest.line == "" && 2*c.work[c.costliest] < c.total
	if c.costliest == (site{}) || isOneOfMany {
		return ""
	}
	return fmt.Sprintf("calls %.40s%s", strings.Join(strings.Fields(c.costliest.method), " "), c.costliest.line)
}

// hurry makes an execution take the shortest way to its end.
func (x *execution) hurry() {
	x.isHurried = true
	x.withholds = false
	x.faults = 0
	x.outage = 0
	x.patience = x.MinPatience
}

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

	credit history.Work // the work before tails, less what they have been charged
	cuts   int          // in a row
	count  uint         // of those that were not left out

	// finished contains the writes of executions whose loops have had time to do their work. The first had no fault.
	finished []writes
}

// writes is a set of calls that have changed data.
type writes map[site]bool

// writesSoFar returns the calls that have changed data in an execution. The result grows with it.
func (x *execution) writesSoFar() writes {
	for ; x.scanned < len(x.Moves); x.scanned++ {
		if isWrite(x.Execution, x.scanned) {
			x.writes[siteOf(x.States[x.scanned].Call(x.Moves[x.scanned]).Call)] = true
		}
	}
	return x.writes
}

// seemsFinished reports whether an execution has made all writes of the first one, or just those of another that did no more. A test
// need not have a property of the end that says so. Without this, TestWorkerGetsTimeToRecover fails.
func (t *tails) seemsFinished(x *execution) bool {
	if len(t.finished) == 0 {
		return false
	}
	made := x.writesSoFar()
	for usual := range t.finished[0] { //tidy:unordered any missing one has the same result
		if !made[usual] {
			return slices.ContainsFunc(t.finished, func(w writes) bool { return maps.Equal(w, made) })
		}
	}
	return true
}

func areJobsDone(s *rules.State) bool {
	return !slices.ContainsFunc(s.Jobs, func(j rules.Job) bool { return j.Phase != rules.Done })
}

// hasOnlyLoops reports whether time has just passed, and only loops are left.
func (x *execution) hasOnlyLoops() bool {
	hasWaited := len(x.Moves) > 0 && x.Moves[len(x.Moves)-1].Kind == rules.Wait
	return hasWaited && areOnlyLoopsLeft(x.Last())
}

func areOnlyLoopsLeft(s *rules.State) bool {
	return s.HasLoops() && !s.Pause.Over && len(s.Messages) == 0 && areJobsDone(s)
}

// hasPolled reports whether a loop has made a whole turn since data last changed. A heartbeat never does, so a few turns count, too.
func hasPolled(p rules.Process) bool {
	return slices.ContainsFunc(p.Loops, func(l rules.Loop) bool { return l.Idle > 1 }) || hasBusyLoop(p)
}

func hasBusyLoop(p rules.Process) bool {
	return slices.ContainsFunc(p.Loops, func(l rules.Loop) bool { return l.Turns-l.Idle > 3 })
}

// isCalm reports whether an execution in which only loops are left would pass if it ended, and has nothing more in store.
func (t *tails) isCalm(x *execution) bool {
	s := x.Last()
	isPending := s.HasHolds() || len(s.Strays) > 0 && !x.isLossy || len(s.Outages) > 0 && x.outage > 0
	return (x.isHurried || !isPending && slices.ContainsFunc(s.Processes, hasPolled)) && t.seemsFinished(x) && x.CouldEnd(x.Point)
}

// pollUntil is goOn up to a state in which only loops are left, and which a function accepts or which comes after some work.
func (x *execution) pollUntil(limit history.Work, accepts func(*execution) bool) (isReached bool) {
	began := x.work()
	return x.goOn(func() bool { return x.hasOnlyLoops() && (x.work()-began > limit || accepts(x)) })
}

func never(*execution) bool { return false }

// execute makes the moves of an execution, with or without its tail.
func (t *tails) execute(x *execution, began history.Work) Ending {
	if x.awaitsRecovery {
		return t.awaitRecovery(x)
	}
	isPolling := x.goOn(x.hasOnlyLoops)
	if !isPolling {
		return x.ending()
	}
	isPolling = x.pollUntil(max(calmingWork, x.allowance), t.isCalm)
	isCalm := isPolling && t.isCalm(x)
	if !t.seemsFinished(x) {
		t.finished = append(t.finished, maps.Clone(x.writesSoFar()))
	}
	switch {
	case !isPolling:
		return x.ending()
	case !isCalm:
		return t.conclude(x)
	}
	t.credit += x.work() - began
	if t.credit <= 0 && t.cuts < maxCuts && !x.awaitsRetry && x.patience == x.MinPatience {
		t.cuts++
		return Cut
	}
	began = x.work()
	ending := t.executeTail(x)
	cheap := min(x.work()-began, leastAllowance)
	t.credit -= cheap + tailRatio*(x.work()-began-cheap)
	return ending
}

func (t *tails) executeTail(x *execution) Ending {
	t.cuts = 0
	t.count++
	limit := shortestTail << bits.TrailingZeros(t.count)
	x.allowance = x.loopWork + limit
	x.isLong = true
	isPolling := x.pollUntil(limit, never)
	if !isPolling {
		return x.ending()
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
	case !t.canEnd || !hasFailed && x.Last().Spent() == 0 || x.passesForecast(t.test):
		return Cut
	}
	x.hurry()
	x.allowance = mostAllowance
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
	if x.Violated() == "" && areOnlyLoopsLeft(x.Last()) && x.CouldEnd(x.Point) {
		return Cut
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

// next returns the patience of the execution that follows some others. Each higher one costs four times as much, and is half as frequent.
func (p *patienceBudget) next(executions int) rules.Patience {
	const least rules.Patience = 16
	if p.credit <= 0 || executions < 2*patientShare { // the first ones find most bugs, and must not wait for a costly one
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
