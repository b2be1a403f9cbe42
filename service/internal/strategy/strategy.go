// Package strategy is the contract between package search and the ways of choosing executions, such as those of packages sample and
// complete. It has what all strategies share: the limits, and the confirmation of a violation. It knows none of them.
package strategy

import (
	"context"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/memory"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// Strategy looks for a violation. It never calls another strategy, and never starts again by itself. One that makes single
// executions needs only a Generator.
type Strategy interface {
	// Run goes on from where the last call has stopped. After the error history.ErrStale, the search calls Restart. Any other error
	// means that the test cannot be checked. Before Run uses an execution, it must return the error of its table and of the host, if
	// there is one: after such an error, moves are no longer judged.
	Run(turn Turn) (Outcome, error)

	// Restart forgets all tables, and whatever rests on another precision. The search also calls it before the first Run.
	Restart(p Precision)

	// Evidence returns what the executions have shown. The search calls it once, at its end.
	Evidence() Evidence
}

// Turn is the work that a call of Run may do. Its amounts include the earlier turns of the strategy.
type Turn struct {
	Limit    history.Work // the sampler pauses there; the complete search gives up the stages that the test does not demand
	meter    *history.Meter
	ofOthers history.Work
}

// NewTurn returns a turn that begins now, for a strategy that has used some of the work on a meter.
func NewTurn(m *history.Meter, used, limit history.Work) Turn { return Turn{limit, m, m.Work - used} }

// Used returns the work of the strategy up to now.
func (t Turn) Used() history.Work { return t.meter.Work - t.ofOthers }

// Precision is how closely a strategy follows a direct execution. It starts low where that saves work, and only package search raises it.
type Precision struct {
	Clock        bounds.Clock   // a strategy that does not simplify time has bounds.FineClock
	LongestDelay time.Duration  // longer delays are left out; see setup.Test.UpTo
	Patience     rules.Patience // in any wait, loops that poll get at least this before they are parked
	Guesses      bool           // engines may guess: see fake.Guesser
}

// Outcome is the reason why Run has returned.
type Outcome struct {
	Kind Kind

	// The rest comes from ConfirmExecution or ConfirmShortest.
	Execution *judge.Execution // of Violated and NeedsPatience: the direct execution with the violation
	FoundAt   history.Work     // of Violated: the work of the test before the violation was shrunk
	Patience  rules.Patience   // of NeedsPatience
	Retained  bool             // of FalseAlarm: the processes were retained
}

// Kind is the kind of an outcome.
type Kind uint8

// The kinds of outcomes. After each of the last three, the search raises the precision, and restarts the strategy.
const (
	Paused        Kind = iota // the turn is over, and the strategy can go on if it gets another one; in a small test, it may not
	Again                     // it has finished a part of its work, or has corrected a guess of its own, and goes on in this turn
	Done                      // it has nothing more to try, or a limit has ended it for good; it gets no further turn
	Violated                  // a direct execution violates a property
	NeedsClock                // the service notices time that the clock leaves out
	NeedsPatience             // a violation disappears if loops get more turns
	FalseAlarm                // a violation does not happen in a direct execution
)

// Evidence is what a strategy has seen, apart from a violation. Properties are given by their indexes in judge.Judge.All.
type Evidence struct {
	Met       rules.Cases
	Errors    map[JobError]bool
	Tested    map[int]int64        // in how many states or executions each property has applied
	Witnesses map[int][]rules.Move // a path to each Sometimes property that was reached; it counts if a direct execution agrees, so see script.WithAllDelays
}

// JobError is an error that is the result of a job.
type JobError struct {
	Text     string
	Expected bool // see process.Result
}

// NewEvidence returns the evidence of no execution.
func NewEvidence() Evidence {
	return Evidence{Errors: map[JobError]bool{}, Tested: map[int]int64{}, Witnesses: map[int][]rules.Move{}}
}

// AddResult records the result of a job if it is an error.
func (v *Evidence) AddResult(spec rules.JobSpec, job rules.Job) {
	if job.Result != nil && !job.Succeeded() {
		v.Errors[JobError{spec.Name + " ends: " + job.Result.Text, job.Result.Expected}] = true
	}
}

// AddExecution records all that an execution shows. Of two witnesses, it keeps the shorter.
func (v *Evidence) AddExecution(e *judge.Execution) {
	v.Met |= e.Last().Met
	for i, m := range e.Moves {
		if m.Kind == rules.End {
			v.AddResult(e.Rules.Jobs[m.Job], e.States[i+1].Jobs[m.Job])
		}
	}
	for i, states := range e.Reached {
		if e.Tested[i] {
			v.Tested[i]++
		}
		known, isReached := v.Witnesses[i]
		if states > 0 && (!isReached || states <= len(known)) {
			v.Witnesses[i] = slices.Clone(e.Moves[:states-1])
		}
	}
}

// Env is what the strategies of one search share.
type Env struct {
	*setup.Test
	Limits
	Judge   *judge.Judge
	LeftOut LeftOut

	// MicrosecondsMatter is set by the search when the complete search needs the fine clock.
	MicrosecondsMatter bool
}

// NewEnv returns the environment of a search whose limits count from now on.
func NewEnv(ctx context.Context, t *setup.Test, o explorer.Options) *Env {
	env := &Env{Test: t, Judge: t.NewJudge(o.HandlerTime)}
	env.Limits = Limits{Options: o, Began: time.Now(), ctx: ctx, reported: time.Now()}
	env.Memory = memory.New(&env.Options.MaxMemory)
	return env
}

// NewMonitor returns a monitor for single executions with a precision, on a new table. Its executions stop at the limits of time and depth.
func (env *Env) NewMonitor(p Precision) *judge.Monitor {
	test, _ := env.UpTo(p.LongestDelay)
	m := env.Judge.Monitor(rules.New(test, env.NewTable(p.Guesses)), env.Options.Properties)
	m.Rules.Table.ShareSleeps()
	m.MinPatience = p.Patience
	depth := env.Options.Depth
	m.MustStop = func(e *judge.Execution) bool {
		isAtDepth := depth != nil && len(e.Moves) >= *depth
		return env.IsLate() || isAtDepth
	}
	return m
}

// The most work for simplifying the path of a violation.
const (
	shrinkWork history.Work = 1_000_000
	tidyWork   history.Work = 200_000
)

// ConfirmExecution shrinks an execution that has a violation at some precision, and executes it directly. The outcome is Violated,
// NeedsPatience or FalseAlarm.
func (env *Env) ConfirmExecution(found *judge.Execution, p Precision) (Outcome, error) {
	foundAt := env.Meter.Work
	_, delays := env.UpTo(p.LongestDelay)
	small := script.Shrink(found, delays, env.stopAfter(shrinkWork, found))
	outcome := Outcome{Kind: FalseAlarm, Retained: found.Rules.Table.Retains()}
	for _, candidate := range []*judge.Execution{small, found} {
		moves := script.WithAllDelays(env.Test, p.LongestDelay, candidate.Moves, candidate.Last())
		e, err := script.Execute(env.Test, moves, found.Violated(), env.Options.HandlerTime)
		if err == nil && e.Violated() != "" {
			outcome, err = env.checkParking(e, p, foundAt)
		}
		if err != nil || outcome.Kind == Violated {
			return outcome, err
		}
	}
	return outcome, nil
}

// ConfirmShortest is ConfirmExecution for a shortest path to the violation of a property, which needs no shrinking. The moves must
// be valid with all delays.
func (env *Env) ConfirmShortest(moves []rules.Move, property string, p Precision) (Outcome, error) {
	foundAt := env.Meter.Work
	e, err := script.Execute(env.Test, moves, property, env.Options.HandlerTime)
	if err != nil || e.Violated() == "" {
		return Outcome{Kind: FalseAlarm}, err
	}
	e = script.Tidy(e, env.stopAfter(tidyWork, e))
	if err := script.Refusal(e); err != nil {
		return Outcome{}, err
	}
	return env.checkParking(e, p, foundAt)
}

// checkParking returns the outcome of a direct execution with a violation.
func (env *Env) checkParking(e *judge.Execution, p Precision, foundAt history.Work) (Outcome, error) {
	needed, err := script.RefutingPatience(env.Test, e, p.Patience)
	if needed > 0 {
		return Outcome{Kind: NeedsPatience, Execution: e, Patience: needed}, err
	}
	return Outcome{Kind: Violated, Execution: e, FoundAt: foundAt}, err
}

// stopAfter returns a function that reports whether the shrinking of an execution, which begins now, must end. It tells the
// violation if that takes long, because the test can be ended before its report.
func (env *Env) stopAfter(work history.Work, e *judge.Execution) func() bool {
	limit := env.Meter.Work + work
	began := time.Now()
	tell := env.SlowShrinking
	return func() bool {
		isLate := env.IsLate() || env.hasUsedHalf(began) // the rest is for the direct execution, which can be slow
		isSlow := isLate || time.Since(began) > env.QuickShrinking
		if isSlow && tell != nil {
			tell(e.Violated(), e.Failures[0].Reason)
			tell = nil
		}
		return env.Meter.Work > limit || isLate || e.Rules.Table.Err() != nil
	}
}
