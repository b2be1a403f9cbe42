package search

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/value"
)

// round is one search breadth first, with one budget and one set of guesses.
type round struct {
	*search
	graph   *graph
	inert   *inert
	keys    keyer
	assumed premises
	scratch []*scratch // for each depth of successors
	path    [maxLocalMoves]rules.Move

	next        int             // the first vertex that has not been expanded
	cut         *explorer.Bound // the limit that has ended it, or nil
	counts      counts
	tested      []int64  // of each property
	reached     []uint32 // of each property: the first vertex, or none
	isConfirmed bool     // it has found the violation of the search
	errors      map[jobResult]rules.Job
	deadline    bool           // a call has had a deadline
	several     bool           // a process has had several open calls
	stallFailed bool           // see Result
	orphan      *schedule.Site // the first at an end
}

// counts are those of a report.
type counts struct{ transitions, terminal int64 }

type jobResult struct {
	job    int
	result *process.Result
}

// premises are what a round takes for granted until it sees otherwise.
type premises struct {
	met          rules.Cases
	readsResults bool
	triesLocks   bool
	hidesLocks   int // the number of such fakes
}

func (s *search) premises() premises {
	p := premises{
		met:          s.met & (rules.FailureWithoutFault | rules.NewRestarted | rules.RetriedConflict | rules.CrashChangedData),
		readsResults: s.judge.ReadsResults,
		triesLocks:   s.Host.Control.Seen().TryLock,
	}
	for _, f := range s.Host.Fakes {
		p.hidesLocks += value.Flags(f.HidesLocks())
	}
	return p
}

func newRound(s *search) *round {
	r := &round{search: s, assumed: s.premises(), errors: map[jobResult]rules.Job{}}
	r.inert = &inert{rules: s.rules, changes: s.changes, known: map[inertKey]inertness{}}
	anonymous := !s.Host.Features().Identity && r.assumed.met&rules.CrashChangedData == 0
	r.keys = keyer{
		test:      &s.Test.Test,
		timeless:  s.rules.Clock == bounds.NoClock && s.takes(Merging),
		lives:     !anonymous,
		results:   r.assumed.readsResults,
		symmetric: anonymous && !r.assumed.readsResults && s.takes(Symmetry) && len(s.Host.Jobs) > 1,
	}
	r.tested = make([]int64, len(s.judge.All))
	r.reached = slices.Repeat([]uint32{none}, len(s.judge.All))
	r.graph = newGraph(s.judge.Monitor(s.rules.Rules, s.options.Properties), &r.keys, r.saw)
	s.judge.Suspect()
	return r
}

// run searches once, and checks its guesses. It reports whether the search ends here, before its last stage is complete.
func (r *round) run() (isFinal bool, err error) {
	began := effort{r.search}.searchWork()
	r.explore()
	if err := cmp.Or(r.sampler.err, r.rules.Table.Err(), r.Host.Err()); err != nil {
		return false, err
	}
	switch {
	case r.violation != nil: // of a random execution
		return true, nil
	case r.needsClock():
		r.refineClock()
		return false, nil
	case r.isOutdated():
		return false, nil
	}
	found, err := retracer{r}.confirm()
	if found != nil && err == nil {
		needed, err := parking{&r.Test}.refutingPatience(found, r.rules.Patience)
		if err != nil {
			return false, err
		}
		if needed > 0 {
			r.rules.Patience = needed
			r.refuted = found.Violated()
			r.startOver()
			return false, nil
		}
	}
	isCut := r.cut != nil && r.cut.Name != depthBound // a round is complete up to its depth
	isSuspect := r.graph.violating != none && found == nil
	if err != nil || found != nil && !r.options.KeepGoing || isCut && !isSuspect {
		r.keep(found)
		return true, err
	}
	right, err := r.checkGuesses()
	switch {
	case errors.Is(err, errStopped):
		r.cut = cmp.Or(r.limit(), &explorer.Bound{Name: EffortBound, Limit: r.Effort})
		r.keep(found)
		return true, nil
	case err != nil || !right:
		return false, err
	case isSuspect:
		return false, r.takeFewerShortcuts()
	}
	r.keep(found)
	if found != nil {
		return true, nil
	}
	r.complete = append(r.complete, r.stage.Budget)
	work := effort{r.search}.searchWork()
	r.needed = work + growth*(work-began)
	return false, nil
}

// checkGuesses reports whether all guesses of a round were right. If not, the next round does not make
// the wrong ones.
func (r *round) checkGuesses() (right bool, err error) {
	right = r.inert.confirm(r.mustStop)
	if !right {
		return false, r.poll()
	}
	leaves, right, err := r.classes.Verify(r.changes, r.poll)
	if !right || err != nil {
		return false, err
	}
	notices, err := r.prober.probe(leaves, r.poll)
	if notices && err == nil {
		r.refineClock()
	}
	return !notices, err
}

// keep records what a round has shown, and its violation, which can be nil. What a round with wrong guesses
// shows need not be possible.
func (r *round) keep(found *judge.Execution) {
	for e, job := range r.errors { //tidy:unordered they go into a set
		r.addResult(e.job, job)
	}
	for i := range r.evidence {
		e := &r.evidence[i]
		e.tested = max(e.tested, r.tested[i])
		if !e.isReached {
			e.moves, e.isReached = retracer{r}.witness(i)
		}
	}
	r.isConfirmed = found != nil
	r.violation = cmp.Or(found, r.violation)
}

// isOutdated reports whether a premise of the round has turned out to be false.
func (r *round) isOutdated() bool { return r.premises() != r.assumed }

// needsClock reports whether the round has seen, without any probe, that time matters.
func (r *round) needsClock() bool {
	table := r.rules.Table
	switch {
	case table.TicksReadClock || table.Resolution%time.Millisecond != 0:
		return r.rules.Clock < bounds.FineClock
	case r.deadline || table.Resolution > 0 || r.Host.Control.Seen().Clock: // the fine clock differs from the coarse one by less than a millisecond
		return r.rules.Clock == bounds.NoClock
	}
	return false
}

var errStopped = errors.New("the search was stopped")

// mustStop reports whether the checks of a round have to end.
func (r *round) mustStop() bool {
	return r.isLate() || (effort{r.search}).isExhausted() || r.sampler.isDone()
}

// poll is called often while guesses are checked. It returns an error if that must end.
func (r *round) poll() error {
	r.showProgress(0, 0)
	effort{r.search}.keepUp()
	if r.mustStop() {
		return errStopped
	}
	return r.rules.Table.Err()
}
