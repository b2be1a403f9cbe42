package explorer

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// IfEndless says what a breadth-first search does when it has proved that messages on a bag pile up for ever, so that
// it cannot be complete. It can still find a violation. Or it can try, for a few seconds, to prove the properties for the same
// agents on a set, as an effort does. If that decides them, the search ends, and Report.Effort describes the proof.
//
// A search with a Depth, an Effort or a Group makes no such attempt.
type IfEndless int

// The choices.
const (
	// TrySetIfUnlimited is TrySet for a search without MaxStates, MaxTime and MaxMemory. Any other continues up to its limit.
	TrySetIfUnlimited IfEndless = iota

	// TrySet tries the proof on a set. If that fails, the search continues.
	TrySet

	// TrySetAndStop tries the proof on a set. If that fails, the search ends, with the Bound "endless".
	TrySetAndStop
)

// workBeforeSet is what an endless search spends before it tries the set. Most violations are found earlier.
const workBeforeSet = effort.Unit / 15

// setAttempt is the attempt of an endless search to prove its properties on a set.
type setAttempt struct {
	*search.Search
	opts    Options
	isMade  bool
	outcome *Report // nil unless the attempt has decided the verdict
}

// attemptIfEndless lets a search make the attempt when it is due, if the options permit that.
func attemptIfEndless(s *search.Search, o Options) *setAttempt {
	a := &setAttempt{Search: s, opts: o}
	isLimited := o.MaxStates > 0 || o.MaxTime > 0 || o.MaxMemory > 0
	if o.Group == nil && (o.IfEndless != TrySetIfUnlimited || !isLimited) {
		s.EndsEndless = a.endsSearch
	}
	return a
}

// endsSearch implements search.Options.EndsEndless.
//
// If the attempt finds a violation, the search continues, because it will find the shortest path, and the report must not depend on
// how long that takes. The path of the attempt is reported only if a limit or an interrupt comes first.
func (a *setAttempt) endsSearch() bool {
	if a.isMade || a.Work() < workBeforeSet {
		return false
	}
	a.isMade = true
	a.outcome = a.make()
	if a.outcome != nil && a.outcome.Violation != nil {
		a.NoteViolation(a.outcome.Violation.Property)
	}
	isDecided := a.outcome != nil && isFinal(a.outcome)
	return a.opts.IfEndless == TrySetAndStop || isDecided
}

// isFinal reports whether no search of the system can add anything to a report.
func isFinal(r *Report) bool {
	isOpen := func(p PropertyReport) bool { return p.Verdict == Incomplete }
	return r.Violation == nil && !slices.ContainsFunc(r.Properties, isOpen)
}

// make returns the report of the attempt, or nil if it has no verdict. An error of user code counts as that: the search
// would meet it only later, or never.
func (a *setAttempt) make() *Report {
	o := a.opts
	o.Effort, o.KeepGoing, o.MaxStates, o.Checkpoint, o.Resume = 1, false, 0, "", ""
	o.Progress = func(Progress) { a.ShowProgress() }
	if o.MaxTime > 0 {
		o.MaxTime = max(1, o.MaxTime-(a.Elapsed()-a.Earlier))
	}
	r, err := exploreWithEffort(a.Ctx, a.Sys.Model, o, effort.EndlessWork, func(q effort.Question) (*effort.Answer, error) {
		q.Schedule = effort.EndlessSchedule()
		return effort.Spend(q)
	})
	if err != nil || r.Verdict == Incomplete {
		return nil
	}
	return r
}

// report returns the report of the attempt if only that has a verdict, and otherwise nil.
func (a *setAttempt) report() *Report {
	r := a.outcome
	if r == nil || a.Cut == nil || a.Violated() != "" {
		return nil
	}
	r.Endless = true
	r.Bounds = slices.DeleteFunc(r.Bounds, func(b Bound) bool { return b.Name == search.OutOfWork })
	if r.Verdict == Holds && r.Effort != nil && len(r.Effort.OnSet) > 0 {
		r.Notes = append(r.Notes, advice.ProvedDespite(a.Search))
	}
	r.Seconds = a.Elapsed().Seconds()
	r.StatesPerSecond = float64(r.States) / r.Seconds
	return r
}
