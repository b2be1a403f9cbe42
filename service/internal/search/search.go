// Package search lets the strategies of a test take turns, and restarts one whose precision has turned out to be too low. It knows how
// the work is divided (shares.go), but not how a strategy chooses its moves, or what a verdict says.
package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/complete"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/sample"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/strategy"
)

// Result is the result of a search.
type Result struct {
	Env       *strategy.Env
	Violation *judge.Execution // a direct execution, or nil
	Work      history.Work     // up to the violation, before that was shrunk; otherwise all
	Cut       *explorer.Bound  // the limit that has kept the search from being complete, or nil
	Refuted   string           // the last property whose violation has disappeared with more patience, or empty

	Complete complete.Result
	Samples  sample.Stats
	Evidence []strategy.Evidence // of each strategy; the first is that of the complete search
}

// search is a search that runs.
type search struct {
	*strategy.Env
	result   Result
	stale    int // the restarts after history.ErrStale
	complete *complete.Search
	sampler  *sample.Sampler

	entries                     []*entry // in the order of their turns
	completeEntry, samplerEntry *entry
}

// entry is a strategy with all that the search has learned and counted for it.
type entry struct {
	strategy.Strategy
	share     func() history.Work // how much work it should have had by the end of its next turn
	precision strategy.Precision
	work      history.Work
	isDone    bool
}

// Run searches a test. An error means that the test cannot be checked.
func Run(ctx context.Context, t setup.Test, o explorer.Options) (*Result, error) {
	t.Off |= forbiddenShortcuts(&t, o)
	s := &search{Env: strategy.NewEnv(ctx, &t, o)}
	defer s.Memory.Enforce()()
	if err := cmp.Or(s.checkOptions(), t.CheckFirstRun()); err != nil {
		return nil, err
	}
	watchPace := s.paceWatcher(time.Now)
	t.Host.AfterInput = func() {
		s.Judge.CheckPurity()
		watchPace()
	}
	s.addStrategies()
	if err := s.alternate(); err != nil {
		return nil, err
	}
	return s.finish(), nil
}

// addStrategies lists the strategies, each with its share of the work and its first precision. The complete search comes first.
func (s *search) addStrategies() {
	clock := bounds.NoClock
	if !s.Takes(setup.Probing) {
		clock = bounds.FineClock
	} else if s.Timed {
		clock = bounds.CoarseClock
	}
	s.complete = complete.New(s.Env)
	s.completeEntry = s.add(s.complete, s.completeShare, clock, s.Assume.Settle)
	s.sampler = sample.New(s.Env)
	s.samplerEntry = s.addGenerator(s.sampler)
}

// addGenerator adds a strategy that makes single executions.
func (s *search) addGenerator(g strategy.Generator) *entry {
	return s.add(strategy.NewRunner(s.Env, g), s.generatorShare, bounds.FineClock, s.AffordableDelay())
}

func (s *search) add(added strategy.Strategy, share func() history.Work, clock bounds.Clock, longestDelay time.Duration) *entry {
	canGuess := slices.ContainsFunc(s.Host.Fakes, func(f *fake.Fake) bool { return f.Guesser != nil })
	p := strategy.Precision{Clock: clock, LongestDelay: longestDelay, Guesses: canGuess && s.Takes(setup.EngineGuesses)}
	added.Restart(p)
	e := &entry{Strategy: added, share: share, precision: p}
	s.entries = append(s.entries, e)
	return e
}

// alternate gives the strategies turns up to a violation. When the complete search is done, each of the others has a last turn.
func (s *search) alternate() error {
	defer s.complete.Close()
	for !s.completeEntry.isDone {
		for _, e := range s.entries {
			s.MicrosecondsMatter = s.completeEntry.precision.Clock == bounds.FineClock
			err := s.giveTurn(e)
			if err != nil || s.result.Violation != nil {
				return err
			}
		}
		s.warnIfLarge()
	}
	return nil
}

// giveTurn runs a strategy until it pauses or ends. This is the only loop in which a strategy starts again. It ends, because each restart
// raises a precision or counts against setup.MaxStale.
func (s *search) giveTurn(e *entry) error {
	turn := strategy.NewTurn(s.Meter, e.work, e.share())
	defer func() { e.work = turn.Used() }()
	for !e.isDone {
		outcome, err := e.Run(turn)
		switch {
		case errors.Is(err, history.ErrStale) && s.stale < setup.MaxStale:
			s.stale++
			e.Restart(e.precision)
		case err != nil || outcome.Kind == strategy.Paused:
			return err
		case outcome.Kind == strategy.Again:
		case outcome.Kind == strategy.Done:
			e.isDone = true
		case outcome.Kind == strategy.Violated:
			s.result.Violation = outcome.Execution
			s.result.Work = outcome.FoundAt
			return nil
		default:
			if err := s.raise(&e.precision, outcome); err != nil {
				return err
			}
			e.Restart(e.precision)
		}
	}
	return nil
}

// raise raises a precision after an outcome that shows it to be too low. A false alarm does not tell its cause, so one shortcut after
// another is given up. If none is left, the test cannot be checked.
func (s *search) raise(p *strategy.Precision, o strategy.Outcome) error {
	switch {
	case o.Kind == strategy.NeedsPatience:
		p.Patience = o.Patience
		s.result.Refuted = o.Execution.Violated()
	case o.Kind == strategy.FalseAlarm && p.LongestDelay < s.Assume.Settle:
		p.LongestDelay = s.Assume.Settle
	case p.Clock == bounds.NoClock: // the outcome is NeedsClock, or the probes have missed something
		p.Clock = bounds.CoarseClock
		p.LongestDelay = s.AffordableDelay()
	case p.Clock == bounds.CoarseClock:
		p.Clock = bounds.FineClock
	case p.Guesses: // the rules notice whether data changes, even where nobody reads it
		p.Guesses = false
	case o.Retained: // an audit leaves out the late effects of calls
		s.Host.Processes.Alone = true
	default:
		return errNotDirect
	}
	return nil
}

var errNotDirect = errors.New("the search has found a violation that does not happen when its path is executed directly: " +
	"the function of a CallExact depends on more than its arguments (use Call), or the service or a property keeps state outside of New and the fakes")

// finish collects the results of the strategies.
func (s *search) finish() *Result {
	r := &s.result
	r.Env = s.Env
	r.Complete = s.complete.Result()
	r.Samples = s.sampler.Stats
	r.Cut = s.complete.Cut()
	if s.Options.Search == explorer.Random {
		r.Cut = cmp.Or(s.LimitOfSize(int(r.Samples.Moves), 1), &explorer.Bound{Name: explorer.BoundWalks, Limit: r.Samples.Started()})
	}
	if r.Violation == nil {
		r.Work = s.Meter.Work
	}
	for _, e := range s.entries {
		r.Evidence = append(r.Evidence, e.Evidence())
	}
	return r
}

// forbiddenShortcuts returns the shortcuts that some options, or the bounds of a test, do not allow.
func forbiddenShortcuts(t *setup.Test, o explorer.Options) (off setup.Shortcuts) {
	if o.NoReduction || o.Search == explorer.Random { // a random search has no complete round that confirms guesses
		off |= setup.AllShortcuts
	}
	if o.NoReduction {
		off |= setup.Retaining
	}
	if o.Graph != explorer.NoGraph { // an arrow must be one move, of the job that the path names
		off |= setup.LocalMoves | setup.EagerCalls | setup.Symmetry
	}
	if t.Bounds.RareFaults { // their arguments count the faults, and those of an outage are not counted
		off |= setup.Merging | setup.LocalMoves | setup.EagerCalls
	}
	return off
}

func (s *search) checkOptions() error {
	o := s.Options
	if o.Search < explorer.BFS || o.Search > explorer.Random {
		return fmt.Errorf("a search of %d: use explorer.BFS, DFS or Random", o.Search)
	}
	if shard := o.Shard; shard != (explorer.Shard{}) && (o.Search != explorer.Random || shard.Number < 1 || shard.Number > shard.Of) {
		return fmt.Errorf("shard %s: only a random search has shards, which are numbered from 1 to their total", shard)
	}
	var names []string
	for _, p := range s.Judge.All {
		if !p.IsImplicit {
			names = append(names, p.Name)
		}
	}
	for _, name := range o.Properties {
		if !s.Judge.Has(name) {
			return fmt.Errorf("the test has no property %q: it has %q", name, names)
		}
	}
	return nil
}
