// Package search decides how many of the executions that package rules defines are tried. It has three strategies:
// the complete search within bounds (round.go), random executions (sampler.go), and the replay of a path
// (replay.go). effort.go divides the work between the first two.
//
// The complete search goes in stages with more and more faults, so the simplest bug comes first. Each of its shortcuts
// rests on a guess: that two histories have the same future (package merge), that a call can change nothing (inert.go), that a
// move commutes with all others (local.go), or that the service does not read the clock (probe.go).
//
//   - A violation counts only if a direct execution without any shortcut has it, too (direct.go).
//   - A round without a violation counts only after its guesses have been checked. Otherwise it is repeated without
//     the wrong ones. Where a check is a sample, the verdict says so.
package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/memory"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/merge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Test is a test without its type.
type Test struct {
	rules.Test
	Host       *process.Host
	Meter      *history.Meter
	Properties []model.Property
	Bounds     bounds.Bounds
	Timed      bool      // the user has chosen delays, so time matters
	Off        Shortcuts // those that are not taken

	Effort   int           // 0: the search must be complete
	Unit     history.Work  // of the effort; 0: EffortUnit
	Complete *rules.Faults // with an effort: the faults with which it must be complete all the same; can be nil
	Seed     uint64        // of the random executions

	// Large is called once if a search without an effort has had as much work as an effort of 1. It can be nil.
	Large func()

	// Slow is called once if a process takes longer than SlowStart to start, which no work accounts for. It can be nil.
	Slow      func(took time.Duration)
	SlowStart time.Duration

	// Inspect is called for each state of the last round, for tests of the search. It can be nil.
	Inspect func(v model.View, isEnd bool)
}

// Budget returns how many faults and preemptions the complete search has together.
func (t *Test) Budget() int { return t.Bounds.Most(&t.Test) }

// Shortcuts is a set of shortcuts.
type Shortcuts uint16

// The shortcuts.
const (
	Merging       Shortcuts = 1 << iota // of histories with the same future
	Symmetry                            // of processes with the same code
	DeadStrays                          // are dropped
	LocalMoves                          // go first
	EagerCalls                          // count as local moves, if they commute with everything
	Probing                             // for a service that does not read the clock
	EngineGuesses                       // see fake.Guesser
	Sampling                            // random executions; only tests of the complete search turn them off
	Retaining                           // of processes, in single executions

	AllShortcuts = Sampling - 1
)

// search is what the rounds of a search and its random executions have learned.
type search struct {
	Test
	limits
	options   explorer.Options
	reported  time.Time
	startWork history.Work
	judge     *judge.Judge
	sampler   *sampler
	restarts  int

	rules   *bounds.Rules
	classes *merge.Classes
	changes *merge.Changes
	prober  *prober

	met      rules.Cases
	stage    stage
	complete []rules.Budget // the stages without a violation
	needed   history.Work   // the least work with which the next can be complete, too
	states   int64          // of all rounds so far, for the progress

	violation *judge.Execution // direct; or nil
	foundAt   history.Work     // see Result.Work
	evidence  []evidence       // of each property
	errors    map[JobError]bool
	refuted   string // the last property whose violation has disappeared with more patience, or empty
}

// Run searches a test. An error means that the test cannot be checked.
func Run(ctx context.Context, t Test, o explorer.Options) (*Result, error) {
	if o.NoReduction || o.Search == explorer.Random { // a random search has no complete round that confirms guesses
		t.Off |= AllShortcuts
	}
	if o.NoReduction {
		t.Off |= Retaining
	}
	if t.Bounds.RareFaults { // their arguments count the faults, and those of an outage are not counted
		t.Off |= Merging | LocalMoves | EagerCalls
	}
	s := &search{Test: t, options: o, judge: t.newJudge(o.HandlerTime), errors: map[JobError]bool{}}
	s.limits = newLimits(ctx, &s.options)
	defer s.memory.Enforce()()
	s.reported = s.began
	s.evidence = make([]evidence, len(s.judge.All))
	s.rules = t.Bounds.On(rules.New(t.Test, nil), bounds.NoClock)
	if !s.takes(Probing) {
		s.rules.Clock = bounds.FineClock
	} else if t.Timed {
		s.rules.Clock = bounds.CoarseClock
	}
	if err := cmp.Or(s.checkOptions(), t.CheckFirstRun()); err != nil {
		return nil, err
	}
	s.startWork = t.Meter.Work
	s.sampler = newSampler(s)
	s.forget()
	t.Host.AfterInput = s.judge.CheckPurity
	last, err := s.searchStages()
	if err != nil {
		return nil, err
	}
	if s.violation == nil && (s.Effort > 0 || last.cut == nil) {
		effort{s}.sampleRest()
	}
	if o.Search == explorer.Random {
		last.cut = cmp.Or(s.limitOfSize(int(s.sampler.moves), 1), &explorer.Bound{Name: "walks", Limit: s.sampler.count})
	}
	return reporter{last}.result()
}

func (s *search) checkOptions() error {
	o := s.options
	if shard := o.Shard; shard != (explorer.Shard{}) && (o.Search != explorer.Random || shard.Number < 1 || shard.Number > shard.Of) {
		return fmt.Errorf("shard %s: only a random search has shards, which are numbered from 1 to their total", shard)
	}
	var names []string
	for _, p := range s.judge.All {
		if !p.IsImplicit {
			names = append(names, p.Name)
		}
	}
	for _, name := range o.Properties {
		if !s.judge.Has(name) {
			return fmt.Errorf("the test has no property %q: it has %q", name, names)
		}
	}
	return nil
}

// searchStages returns the round with a violation, the one that a limit has ended, or that of the last stage. A random
// search has no stages, and gets a round that has not begun.
func (s *search) searchStages() (last *round, err error) {
	last = newRound(s)
	for s.nextStage() {
		last = newRound(s)
		isFinal, err := last.run()
		switch {
		case errors.Is(err, history.ErrStale) && s.restarts < maxRestarts:
			s.restarts++
			s.forget()
		case err != nil || isFinal:
			return last, err
		}
	}
	return last, nil
}

// nextStage selects the first stage that is not complete, and reports whether there is one.
func (s *search) nextStage() bool {
	for _, stage := range (effort{s}).stages() {
		isComplete := slices.ContainsFunc(s.complete, func(b rules.Budget) bool { return covers(b, stage.Budget) })
		needsSwitches := stage.Together > s.Faults.Total() && len(s.complete) > 0
		if !isComplete && (!needsSwitches || s.Host.Control.Seen().Switches) {
			s.stage = stage
			s.rules.Budget = stage.Budget
			return true
		}
	}
	return false
}

// maxRestarts limits how often a search forgets all histories. Each feature of a service costs one, and another for the samples.
const maxRestarts = 24

func (t *Test) takes(s Shortcuts) bool { return t.Off&s == 0 }

func (t *Test) newTable(direct bool) *history.Table {
	table := history.New(t.Host, direct)
	table.Meter = t.Meter
	if !direct && t.takes(EngineGuesses) {
		table.Guesses = history.GuessesOf(t.Host.Fakes)
	}
	return table
}

// forget forgets all histories and data.
func (s *search) forget() {
	s.rules.Table = s.newTable(false)
	s.rules.Table.Delays = s.rules.Delays
	s.classes = merge.New(s.rules, s.takes(Merging), s.takes(Probing))
	s.rules.Machine = s.classes
	s.changes = merge.NewChanges()
	s.prober = &prober{Test: &s.Test, rules: s.rules, probed: map[*history.Node]bool{}}
}

// refineClock lets the processes see more of the time.
func (s *search) refineClock() {
	if s.rules.Clock == bounds.NoClock {
		s.useDelays(s.affordableDelays())
	}
	s.rules.Clock++
	s.startOver()
}

func (s *search) useDelays(delays []time.Duration) {
	s.rules.Delays = delays
	s.rules.Test = s.settlingAfter(delays)
}

// startOver searches from the first stage on.
func (s *search) startOver() {
	s.complete = nil
	s.needed = min(s.needed, effort{s}.searchWork())
	s.forget()
}

var errNotDirect = errors.New("the search has found a violation that does not happen when its path is executed directly: " +
	"the function of a CallExact depends on more than its arguments (use Call), or the service or a property keeps state outside of New and the fakes")

// takeFewerShortcuts reacts to a violation that a direct execution does not have, although no guess was
// found to be wrong.
func (s *search) takeFewerShortcuts() error {
	if len(s.rules.Delays) < len(s.Bounds.Delays) {
		s.useDelays(s.Bounds.Delays)
		s.startOver()
		return nil
	}
	if s.rules.Clock < bounds.FineClock { // the probes have missed something
		s.refineClock()
		return nil
	}
	if s.rules.Table.Guesses.Any() { // the rules notice whether data changes, even where nobody reads it
		s.Off |= EngineGuesses
		s.startOver()
		return nil
	}
	return errNotDirect
}

// showProgress reports the progress, at most once a second.
func (s *search) showProgress(depth, frontier int) {
	if s.options.Progress == nil || time.Since(s.reported) < time.Second {
		return
	}
	s.reported = time.Now()
	s.options.Progress(explorer.Progress{States: s.states, Depth: depth, Frontier: int64(frontier), Memory: memory.InUse(), Elapsed: time.Since(s.began)})
}
