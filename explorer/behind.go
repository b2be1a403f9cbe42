package explorer

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/bfs"
	"github.com/caulk-go/caulk/explorer/internal/checkpoint"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file chooses model.System.MaxBehind where a search cannot have the default: for the counts
// and the checkpoints of earlier releases, and for a proof that is too large.

// withStableLimit applies Options.StableCounts to a system.
func withStableLimit(sys model.System, o Options) model.System {
	if o.StableCounts && o.Resume == "" && smaller.CanLowerBehind(&sys) {
		sys.MaxBehind = new(0)
	}
	return sys
}

// resumedAtOnce is the note of a search that has got the limit 0 from its checkpoint.
const resumedAtOnce = "the checkpoint is of a search in which a connection breaks at both ends at once, and goes on as that: " +
	"a new search checks more, because each end then notices a break by itself"

// withLimitOfCheckpoint gives a system the limit of the search that it resumes, unless it has its own.
// It reports whether that limit is 0. An error in the checkpoint is left to the search.
func withLimitOfCheckpoint(sys model.System, o Options) (_ model.System, isAtOnce bool, err error) {
	if o.Resume == "" || !smaller.CanLowerBehind(&sys) {
		return sys, false, nil
	}
	var h bfs.Header
	if checkpoint.ReadHeader(o.Resume, &h) == nil {
		sys.MaxBehind = h.MaxBehind()
	}
	if o.Group != nil { // only the first member has the file
		all, _ := o.Group.Members()
		to := make([][]byte, all)
		for i := range to {
			to[i], _ = json.Marshal(sys.MaxBehind)
		}
		from, err := o.Group.Exchange(to)
		if err == nil {
			err = json.Unmarshal(from[0], &sys.MaxBehind)
		}
		if err != nil {
			return sys, false, err
		}
	}
	return sys, sys.MaxBehind != nil && *sys.MaxBehind == 0, nil
}

// provedAtOnce is the note of a proof with the limit 0 that stands in for one with the default.
const provedAtOnce = "the proof was too large if each end of a connection notices a break by itself, so that was only sampled, and showed no violation"

// deservesLowerLimit reports whether an effort should go on with a proof for the limit 0. Without an
// aim, that takes a forecast: the lower limit makes a proof smaller, but not a hopeless one possible. It saves only
// states that follow a break, so it cannot help a system that is too large without breaks. Without that rule, the row
// part/queue of the corpus takes twice the time. The remedy can be nil.
func deservesLowerLimit(sys *model.System, o Options, r *Report, remedy *effort.Remedy) bool {
	if !smaller.CanLowerBehind(sys) || !isUndecided(r) {
		return false
	}
	isHopeful := remedy != nil && remedy.Forecast != nil && !remedy.IsHopeless
	return o.Aim == AimAtHolds || o.Aim == NoAim && isHopeful
}

// isUndecided reports whether an effort has only run out of work or memory.
func isUndecided(r *Report) bool {
	for _, b := range r.Bounds {
		if b.IsEarly() && b.Name != BoundMemory {
			return false
		}
	}
	return r.Verdict == Incomplete && r.Effort != nil && hasNoEvent(r)
}

// hasNoEvent reports whether a search has met nothing that a report with the limit 0 could lack.
func hasNoEvent(r *Report) bool {
	isOfEvent := func(c Caveat) bool { return c.isOfEvent() || c.Kind == CaveatStall || c.Kind == CaveatSmallerViolation }
	return r.Halted == 0 && !slices.ContainsFunc(r.Caveats, isOfEvent)
}

// withoutTime returns the options of a search that follows another, which has begun at some time.
func withoutTime(o Options, began time.Time) Options {
	if o.MaxTime > 0 {
		o.MaxTime = max(1, o.MaxTime-time.Since(began))
	}
	return o
}

// follow adds to the report of a search with the limit 0 what the search before it has done.
func (r *Report) follow(first *Report) {
	r.Seconds += first.Seconds
	if r.Effort != nil && first.Effort != nil {
		r.Effort.Spent += first.Effort.Spent
	}
	if r.Violation == nil {
		r.Notes = append(r.Notes, provedAtOnce)
	}
}

// proveFixAtOnce searches twins again with the limit 0, if the first report has no proof. Only
// a bug that needs no late end can be proved fixed so.
func proveFixAtOnce(first *TwinsReport, broken, fixed Twin, explore func(broken, fixed Twin) (*TwinsReport, error)) (*TwinsReport, error) {
	isOpen := first.Proof == nil && first.Fixed != nil && isUndecided(first.Fixed)
	if !isOpen || !smaller.CanLowerBehind(&broken.System) || !smaller.CanLowerBehind(&fixed.System) {
		return first, nil
	}
	broken.System.MaxBehind, fixed.System.MaxBehind = new(0), new(0)
	broken.Property = first.Broken.Violation.Property
	second, err := explore(broken, fixed)
	if err != nil || second.Proof == nil || second.Fixed.Verdict == Violated {
		return first, err
	}
	second.Fixed.follow(first.Fixed)
	return second, nil
}

// canRepeatAtOnce reports whether a search has had the default limit, and can be made again with the
// limit 0. All parts of a divided search must have the same limit.
func canRepeatAtOnce(sys *model.System, o Options) bool {
	isWhole := o.Group == nil && o.Shard == Shard{}
	return isWhole && !o.StableCounts && smaller.CanLowerBehind(sys)
}

// repeatAtOnce returns the report of Explore, given that of a search with the default limit that has
// begun at some time. Where the default limit has cost a result of v0.1.9, it searches again with the limit 0.
func repeatAtOnce(ctx context.Context, sys model.System, o Options, began time.Time, first *Report) (*Report, error) {
	if !canRepeatAtOnce(&sys, o) || first.MaxBehind != nil { // a checkpoint can have its own limit
		return first, nil
	}
	sys.MaxBehind = new(0)
	o = withoutTime(o, began)
	if o.Resume == "" && panicsAtIdleBreak(&sys, first) {
		second, err := exploreIn(ctx, sys, o, withPlainRuns)
		noteIdleBreak(second)
		return second, err
	}
	if !endsAtSize(first, o) {
		return first, nil
	}
	o.Resume, o.Checkpoint = "", "" // these are of the first search
	second, err := exploreIn(ctx, sys, o, withPlainRuns)
	if err != nil {
		return first, nil
	}
	isProved := second.Verdict == Holds && hasNoEvent(first)
	if !isProved && second.Violation == nil {
		return first, nil
	}
	second.follow(first)
	return second, nil
}

// endsAtSize reports whether a limit on the depth or the states has ended a search without a violation.
// With a MaxBehind of 0, there are fewer states, and paths lack the moves of the kind Reconnect. So the
// same limit can suffice there. A search with a checkpoint goes on instead.
func endsAtSize(r *Report, o Options) bool {
	if o.KeepGoing || r.Verdict == Violated {
		return false
	}
	end := r.EndedBy().Name
	return end == BoundDepth || end == BoundStates && o.Search != Random && o.Checkpoint == ""
}

// panicsAtIdleBreak reports whether a search has ended because the observer has got a model.Break,
// although no agent has the method Disconnected. Up to v0.1.9, each Disconnect of such a system had
// a message, as it still has with the limit 0. The report can be nil.
func panicsAtIdleBreak(sys *model.System, r *Report) bool {
	if r == nil || r.Violation == nil || r.Violation.Property != noPanic || len(r.Violation.Path) == 0 {
		return false
	}
	last := r.Violation.Path[len(r.Violation.Path)-1]
	idleBreak := model.Move{Kind: model.Disconnect, From: last.From, To: last.To, Body: connection.Idle}
	return last.Label == idleBreak.Label() && sys.Observer != nil && !call.HasNotices(sys)
}

// twinPanicsAtIdleBreak reports whether twins must be searched again with the limit 0 for their observer.
func twinPanicsAtIdleBreak(r *TwinsReport, broken, fixed Twin, o Options) bool {
	canRepeat := canRepeatAtOnce(&broken.System, o) && canRepeatAtOnce(&fixed.System, o)
	return canRepeat && (panicsAtIdleBreak(&broken.System, r.Broken) || panicsAtIdleBreak(&fixed.System, r.Fixed))
}

// noteIdleBreak says why a search has got the limit 0 after panicsAtIdleBreak. The report can be nil.
func noteIdleBreak(r *Report) {
	const note = "the observer panics if the body of a disconnect is a model.Break, so a connection breaks at both ends at once: " +
		"to check more, let the observer test the type of that body"
	if r != nil {
		r.Notes = append(r.Notes, note)
	}
}
