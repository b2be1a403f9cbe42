// Package sample makes random executions of a test. They obey its rules and its faults, but no bound, and they never prove anything.
// It knows nothing of other strategies, or of how the work is divided.
//
// It takes three shortcuts, after each of which a direct execution confirms a violation: an engine can leave out data that nobody
// seems to read, delays with too many ticks are left out, and processes can be retained instead of being replayed.
package sample

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/strategy"
)

// Sampler makes the random executions of a search. It implements strategy.Generator.
type Sampler struct {
	Stats
	env       *strategy.Env
	generator *generator // nil before the first execution
}

// Stats counts the random executions.
type Stats struct {
	Executions int // without the Duplicates
	Duplicates int // were cut before they had made a new step
	Moves      int64

	Cut, GivenUp int    // see Ending
	Unmet        string // a property of the end that did not hold where an execution was given up; can be empty
	Loop         string // what the loop does that has taken most work; can be empty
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
func New(env *strategy.Env) *Sampler { return &Sampler{env: env} }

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

// Next implements strategy.Generator.
func (s *Sampler) Next(m *judge.Monitor) *judge.Execution {
	if s.hasEnough() {
		return nil
	}
	s.prepare(m)
	o := s.env.Options
	table := m.Rules.Table
	histories := table.Size
	number := s.Started()*max(o.Shard.Of, 1) + max(o.Shard.Number-1, 0)
	e, ending := s.generator.next(rand.New(rand.NewPCG(s.env.Seed+o.Seed, uint64(number))))
	isMadeAgain := table.Err() != nil || e.Violated() == "" && s.generator.isOutdated()
	if !isMadeAgain {
		s.Loop = s.generator.corpus.loops.describe()
		s.add(e, ending, table.Size > histories)
	}
	return e
}

// The shares of the executions in which answers take time. Without these executions, TestReadingsOfTheClockDiffer fails, and
// with the lower share alone, it needs six times as many.
const (
	slowShare     = 0.02
	fineSlowShare = 0.25 // if microseconds are known to matter
)

// prepare provides a generator that suits what the search knows now.
func (s *Sampler) prepare(m *judge.Monitor) {
	env := s.env
	if s.generator == nil || s.generator.monitor != m {
		_, delays := env.UpTo(m.Rules.Assume.Settle)
		s.generator = newGenerator(m, delays, tails{test: env.Test.Test, canEnd: env.CanAfford(time.Hour)})
		s.generator.corpus.writes.isOff = env.Extra != schedule.NoExtra // the first search has tried them, and one would take most of this work
		s.generator.isOutdated = func() bool { return !m.Rules.Table.Retains() && env.ShouldRetain() }
	}
	s.generator.slowShare = slowShare
	if env.MicrosecondsMatter {
		s.generator.slowShare = fineSlowShare
	}
}
