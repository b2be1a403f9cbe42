package explorer

import (
	"cmp"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/endless"
)

// IfEndless says what a breadth-first search does when it has proved that messages on a bag pile up for ever, so that it cannot be
// complete. It can go on as an effort without a limit, which hunts for a violation, and tries to prove the properties for the same agents on
// a set. The search then ends as soon as only properties of infinite runs are undecided, and Report.Effort describes the proof.
// After a violation, it goes on to a shortest path, unless Options.AnyPath is set.
//
// The sweep calls handlers with impossible pairs of a state and a message. So it begins only after
// the other searches have spent an effort of 1 without a verdict, and then gets an effort of 1.
//
// A search with a Depth, an Effort or a Group makes no such attempt.
type IfEndless int

// The choices.
const (
	// TrySetIfUnlimited is TrySet for a search without MaxStates, MaxTime and MaxMemory. Any other continues up to its limit.
	TrySetIfUnlimited IfEndless = iota

	// TrySet goes on as an effort.
	TrySet

	// TrySetAndStop spends an effort of 1, and then one on the sweep. If that decides too little,
	// the search ends, with the Bound "endless".
	TrySetAndStop
)

// searchOnAsEffort runs the search, which goes on as an effort if it is endless and the options permit that. It returns the report of
// both together, or nil if the effort adds nothing to that of the search.
func (r *reporter) searchOnAsEffort() (*Report, error) {
	o := r.opts
	isLimited := o.MaxStates > 0 || o.MaxTime > 0 || o.MaxMemory > 0
	if o.Group != nil || (o.IfEndless == TrySetIfUnlimited && isLimited) {
		return nil, r.search()
	}
	var x *spender
	options := endless.Options{Stops: o.IfEndless == TrySetAndStop, AnyPath: o.AnyPath && !o.KeepGoing}
	continuation := endless.Watch(r.Search, options, func() (*effort.Session, effort.Question) {
		x = r.spenderOfEndless()
		return x.session, x.question
	})
	err := r.search()
	answer := continuation.End()
	if err != nil || answer == nil {
		return nil, err
	}
	report, err := x.report(answer, r.mode)
	if err != nil {
		return nil, err
	}
	report.Endless = true
	if report.Verdict == Holds && len(report.Effort.OnSet) > 0 {
		report.Notes = append(report.Notes, advice.ProvedDespite(r.Search))
	}
	return report, nil
}

// spenderOfEndless returns the spender of the effort that continues the search.
func (r *reporter) spenderOfEndless() *spender {
	o := r.opts
	o.Effort, o.Search, o.Depth, o.KeepGoing, o.MaxStates, o.Checkpoint, o.Resume = 1, BFS, nil, false, 0, "", ""
	o.Aim = cmp.Or(o.Aim, AimAtHolds)
	o.Progress = func(Progress) { r.ShowProgress() }
	x, _ := newSpender(r.Ctx, r.System(), o, effort.Unit) // the search has been prepared with these options
	x.asked, x.agents = r.Search, r.agents
	x.started = time.Now().Add(r.Earlier - r.Elapsed())
	x.question.Space = nil // the report must be about the system itself
	return x
}
