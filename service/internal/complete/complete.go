// Package complete tries all executions of a test that are within its bounds. Package verdict says "holds" only if this search
// has finished. It knows nothing of other strategies, or of how the work is divided.
//
// It goes in stages with more and more faults, so the simplest bug comes first. A round is one search of a stage, breadth first
// (round.go). Its shortcuts rest on guesses: that two histories have the same future (package merge), that a call can change nothing
// (inert.go), that a move commutes with all others (local.go), or that the service does not read the clock (probe.go).
//
//   - A violation counts only if a direct execution without any shortcut has it, too.
//   - A stage is complete only after a round whose guesses have all been checked. Otherwise another round follows, without
//     the wrong ones. Where a check is a test and no proof, the Result says so.
package complete

import (
	"iter"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/merge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/strategy"
)

// Search is the complete search of a test. It implements strategy.Strategy.
type Search struct {
	*strategy.Env
	precision strategy.Precision
	turn      strategy.Turn
	evidence  strategy.Evidence

	rules   *bounds.Rules
	classes *merge.Classes
	changes *merge.Changes
	prober  *prober

	completed  []rules.Budget // the stages without a violation
	isFinished bool           // these are all
	needed     history.Work   // the least work with which the next stage can be complete, too; 0 before the first is

	// A round must pause in the middle of recursive checks, so it runs as a coroutine.
	last   *round
	resume func() (struct{}, bool) // nil between rounds
	stop   func()
}

// New returns a search that has not begun. The caller must Close it.
func New(env *strategy.Env) *Search {
	s := &Search{Env: env, evidence: strategy.NewEvidence(), stop: func() {}}
	s.rules = env.Bounds.On(rules.New(env.Test.Test, nil), bounds.NoClock)
	return s
}

// Restart implements strategy.Strategy. With a new precision, the search begins at its first stage.
func (s *Search) Restart(p strategy.Precision) {
	if p != s.precision && s.HasCompletedAStage() {
		s.completed = nil
		s.needed = min(s.needed, s.turn.Used())
	}
	s.precision = p
	s.rules.Clock = p.Clock
	s.rules.Patience = p.Patience
	s.rules.Test, s.rules.Delays = s.UpTo(p.LongestDelay)
	s.rules.Table = s.NewTable(p.Guesses)
	s.rules.Table.Delays = s.rules.Delays
	s.classes = merge.New(s.rules, s.Takes(setup.Merging), s.Takes(setup.Probing))
	s.rules.Machine = s.classes
	s.changes = merge.NewChanges()
	s.prober = &prober{Test: s.Test, rules: s.rules, probed: map[*history.Node]bool{}, sites: map[site]bool{}}
	s.last = s.newRound(stage{}) // for the result of a search without stages
}

// Run implements strategy.Strategy. It pauses before each state, and often during the checks. The limit of the turn is all that the
// search can expect, so it is done as soon as its stage cannot be completed within that, unless the test demands this stage.
func (s *Search) Run(turn strategy.Turn) (strategy.Outcome, error) {
	s.turn = turn
	if s.resume == nil {
		next, ok := s.nextStage()
		if !ok {
			s.isFinished = len(s.completed) > 0
			return strategy.Outcome{Kind: strategy.Done}, nil
		}
		s.startRound(next)
	}
	_, isPaused := s.resume()
	if isPaused {
		return strategy.Outcome{Kind: strategy.Paused}, nil
	}
	s.resume = nil
	return s.last.outcome, s.last.err
}

func (s *Search) startRound(next stage) {
	s.rules.Budget = next.Budget
	s.rules.Table.MaxTickWork = 0
	if !next.isDemanded { // every later history would repeat such a sleep, so the stage is out of reach
		s.rules.Table.MaxTickWork = s.turn.Limit / 3
	}
	r := s.newRound(next)
	s.last = r
	s.resume, s.stop = iter.Pull(func(yield func(struct{}) bool) {
		r.pause = func() { r.isClosed = r.isClosed || !yield(struct{}{}) }
		r.outcome, r.err = r.run()
		s.Host.Processes.End() // a process finds its last goroutines by counting all, so it must not outlive this one
	})
}

// Close ends a round that has paused.
func (s *Search) Close() { s.stop() }

// Evidence implements strategy.Strategy. Tested is that of the largest round.
func (s *Search) Evidence() strategy.Evidence { return s.evidence }

// HasCompletedAStage reports whether any stage has been complete, also before a restart.
func (s *Search) HasCompletedAStage() bool { return s.needed > 0 }

// Cut returns the limit that has ended the last round early, or nil.
func (s *Search) Cut() *explorer.Bound { return s.last.cut }

// HasLeftOut reports whether a bound or a parked loop has kept the search from some executions.
func (s *Search) HasLeftOut() bool {
	return s.reachedBounds() != 0 || s.evidence.Met&rules.LoopParked != 0
}

// stage is a part of the complete search.
type stage struct {
	rules.Budget
	isDemanded bool // it is searched whatever that costs
}

// stages returns the budgets of the complete search, the smallest first.
func (s *Search) stages() []stage {
	all := func(from int, f rules.Faults, isDemanded bool) (list []stage) {
		for n := from; n <= s.Budget() && (n <= f.Total() || f == s.Faults); n++ {
			list = append(list, stage{rules.Budget{Faults: f, Together: n}, isDemanded})
		}
		return list
	}
	switch {
	case s.Options.Search == explorer.Random:
		return nil
	case s.Options.KeepGoing:
		return all(s.Budget(), s.Faults, s.Effort == 0 || s.Complete != nil) // there are no smaller stages
	case s.Effort == 0:
		return all(0, s.Faults, true)
	}
	list := []stage{{isDemanded: s.Complete != nil}}
	if c := s.Complete; c != nil { // the command line can allow fewer faults
		f := rules.Faults{Crashes: min(c.Crashes, s.Faults.Crashes), Timeouts: min(c.Timeouts, s.Faults.Timeouts), Cancels: min(c.Cancels, s.Faults.Cancels)}
		list = append(list, all(1, f, true)...)
	}
	for _, f := range []rules.Faults{{Crashes: s.Faults.Crashes}, {Cancels: s.Faults.Cancels}, {Timeouts: s.Faults.Timeouts}} {
		list = append(list, all(1, f, false)...)
	}
	return append(list, all(2, s.Faults, false)...)
}

// nextStage returns the first stage that is not complete, if there is one.
func (s *Search) nextStage() (stage, bool) {
	for _, next := range s.stages() {
		isComplete := slices.ContainsFunc(s.completed, func(b rules.Budget) bool { return covers(b, next.Budget) })
		needsSwitches := next.Together > s.Faults.Total() && len(s.completed) > 0
		if !isComplete && (!needsSwitches || s.Host.Control.Seen().Switches) {
			return next, true
		}
	}
	return stage{}, false
}

// covers reports whether every execution within one budget is within another.
func covers(large, small rules.Budget) bool {
	n := small.Together
	return large.Together >= n && large.Crashes >= min(small.Crashes, n) && large.Timeouts >= min(small.Timeouts, n) && large.Cancels >= min(small.Cancels, n)
}
