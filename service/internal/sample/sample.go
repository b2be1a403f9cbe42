// Package sample makes random executions of a test. They obey its rules and its faults, but no bound, and they never prove anything.
// It knows nothing of other strategies, or of how the work is divided.
//
// It takes three shortcuts, after each of which a direct execution confirms a violation: an engine can leave out data that nobody
// seems to read, delays with too many ticks are left out, and processes can be retained instead of being replayed.
package sample

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/strategy"
)

// Sampler makes the random executions of a search. It implements strategy.Strategy.
type Sampler struct {
	Stats
	env       *strategy.Env
	precision strategy.Precision
	generator *generator // nil after a restart
	evidence  strategy.Evidence
}

// Stats counts the random executions.
type Stats struct {
	Executions int // without the Duplicates
	Duplicates int // were cut before they had made a new step
	Moves      int64

	Cut, GivenUp int    // see Ending
	Unmet        string // a property of the end that did not hold where an execution was given up; can be empty
	HasCutSleep  bool   // a wait was left out for its ticks
	HasBacklog   bool   // an execution has ended with process.Backlog
	Loop         string // what the loop does that has taken most work; empty if there is no loop
	Refusal      string // why an execution could not be completed; empty if all were
}

// Started returns the number of all executions.
func (n *Stats) Started() int { return n.Executions + n.Duplicates }

func (n *Stats) add(e *judge.Execution, ending Ending, isNew bool) {
	n.Moves += int64(len(e.Moves))
	if ending == Cut && !isNew {
		n.Duplicates++
		return
	}
	n.Executions++
	switch {
	case ending == Cut:
		n.Cut++
	case ending == GivenUp && e.Violated() == "":
		n.GivenUp++
		n.Unmet = cmp.Or(n.Unmet, e.Unmet(e.Point))
	}
}

// New returns a sampler that has made no execution.
func New(env *strategy.Env) *Sampler { return &Sampler{env: env, evidence: strategy.NewEvidence()} }

// Restart implements strategy.Strategy. The counts stay.
func (s *Sampler) Restart(p strategy.Precision) {
	s.precision = p
	s.generator = nil
}

// Run implements strategy.Strategy. It makes whole executions, until the work of the turn is used or one has a violation.
func (s *Sampler) Run(turn strategy.Turn) (strategy.Outcome, error) {
	for turn.Used() < turn.Limit {
		if s.env.IsLate() || s.hasEnough() {
			return strategy.Outcome{Kind: strategy.Done}, nil
		}
		e, err := s.next()
		switch {
		case err != nil:
			return strategy.Outcome{}, err
		case e.Last().Failure == &process.Backlog:
			s.HasBacklog = true
		case e.Violated() == process.Refused:
			s.Refusal = e.Failures[0].Reason
		case e.Violated() != "":
			return s.env.ConfirmExecution(e, s.precision)
		}
		s.env.ShowProgress(0, 0)
	}
	return strategy.Outcome{Kind: strategy.Paused}, nil
}

// Evidence implements strategy.Strategy.
func (s *Sampler) Evidence() strategy.Evidence {
	witnesses := s.evidence.Witnesses
	for _, i := range slices.Sorted(maps.Keys(witnesses)) {
		witnesses[i] = script.WithAllDelays(s.env.Test, s.precision.LongestDelay, witnesses[i], &rules.State{})
	}
	return s.evidence
}

// effortSamples is the most random executions for an effort of 1. A test in which they are cheap needs no more.
const effortSamples = 10_000

// hasEnough reports whether there are as many executions as the effort needs, or as many states as a random search may have.
func (s *Sampler) hasEnough() bool {
	o := s.env.Options
	isRandom := o.Search == explorer.Random
	if isRandom && o.MaxStates > 0 && s.Moves >= o.MaxStates {
		return true
	}
	return (isRandom || s.env.Effort > 0) && s.Started() >= max(s.env.Effort, 1)*effortSamples
}

// next makes one random execution, and records it.
func (s *Sampler) next() (*judge.Execution, error) {
	s.prepare()
	o := s.env.Options
	table := s.generator.monitor.Rules.Table
	histories := table.Size
	number := s.Started()*max(o.Shard.Of, 1) + max(o.Shard.Number-1, 0)
	e, ending := s.generator.next(rand.New(rand.NewPCG(s.env.Seed+o.Seed, uint64(number))))
	if s.needsAudit(e) {
		e.Audit()
	}
	if err := cmp.Or(table.Err(), s.env.Host.Err()); err != nil {
		return nil, err
	}
	if e.Violated() == "" && s.generator.isOutdated() { // it has stopped early, and is made again
		return e, nil
	}
	s.evidence.AddExecution(e)
	s.Loop = s.generator.corpus.loops.describe()
	s.HasCutSleep = s.HasCutSleep || table.HasCutSleep
	s.add(e, ending, table.Size > histories)
	return e, nil
}

// maxHistories limits the memory of a table. A new one then takes its place.
const maxHistories = 100_000

// The shares of the executions in which answers take time. Without these executions, TestReadingsOfTheClockDiffer fails, and
// with the lower share alone, it needs six times as many.
const (
	slowShare     = 0.02
	fineSlowShare = 0.25 // if microseconds are known to matter
)

// prepare provides a generator that suits what the search knows now.
func (s *Sampler) prepare() {
	env := s.env
	retains := env.ShouldRetain()
	if g := s.generator; g == nil || g.monitor.Rules.Table.Size > maxHistories || g.monitor.Rules.Table.Retains() != retains {
		m := env.NewMonitor(s.precision)
		if retains {
			m.Rules.Table.RetainProcesses()
		}
		_, delays := env.UpTo(s.precision.LongestDelay)
		s.generator = newGenerator(m, delays, tails{test: env.Test.Test, canEnd: env.CanAfford(time.Hour)})
		s.generator.isOutdated = func() bool { return !retains && env.ShouldRetain() }
	}
	s.generator.slowShare = slowShare
	if env.MicrosecondsMatter {
		s.generator.slowShare = fineSlowShare
	}
}

// auditEvery is how many random executions there are for each that is audited without a reason.
const auditEvery = 8

// needsAudit reports whether the retained processes of a new execution must be replayed alone.
func (s *Sampler) needsAudit(e *judge.Execution) bool {
	for i, states := range e.Reached {
		known, isReached := s.evidence.Witnesses[i]
		if states > 0 && (!isReached || states < len(known)) {
			return true
		}
	}
	return e.Violated() != "" || s.Started()%auditEvery == 0
}
