package scenario

import (
	"cmp"
	"context"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/model"
)

// reducedAbove is the number of states up to which a search has never been reduced.
const reducedAbove = 1 << 16

// canDifferWhenStable reports whether a case that has failed with a report could pass with Options.StableCounts. It can
// state the counts or the path of an earlier release, or that a limit ends its search.
func canDifferWhenStable(c Case, r *explorer.Report) bool {
	o, wanted := c.Options, c.Want.Verdict
	switch {
	case r == nil || o.StableCounts || o.Resume != "" || cutByTime(r):
		return false
	case hasLateEnds(c) && o.Aim != explorer.AimAtDeepBugs: // an earlier release has other states
		isViolatedByNewRule := r.Violation != nil && (c.Want.acceptsSample() || wanted == explorer.Holds)
		return !isViolatedByNewRule && (!r.Endless || hasLimit(o) || !o.KeepGoing && hasFiniteViolation(&c.System, r))
	case o.Aim == explorer.AimAtDeepBugs: // no earlier release has it
		return false
	case r.Effort != nil: // in an earlier release, another search can have come first, or no proof at all
		isProvedUntested := r.Verdict == explorer.Untested && wanted == explorer.Incomplete
		hasOtherProof := r.Effort.Proved != nil && wanted != explorer.Violated
		isForbidden := caveats.Fails(r) && c.Want.acceptsSample()
		hasOnlyOtherDetails := c.Want.statesDetails() && (wanted == "" || wanted == r.Verdict) && !isForbidden
		if o.Effort == 0 { // the search was endless, so a second one ends only at a violation
			return hasOnlyOtherDetails && !o.KeepGoing && hasFiniteViolation(&c.System, r)
		}
		return hasOtherProof || isProvedUntested || hasOnlyOtherDetails
	case o.Effort > 0 && r.Violation != nil && c.Want.statesDetails(): // in an earlier release, the head start can have ended first
		return wanted == "" || wanted == r.Verdict
	case o.NoReduction:
		return false
	case !r.Reduced && r.States <= reducedAbove:
		return false
	case wanted != "" && wanted != r.Verdict && wanted != explorer.Incomplete && r.Verdict != explorer.Incomplete:
		return false // no reduction changes a verdict
	}
	stopsAtViolation := !o.KeepGoing && hasFiniteViolation(&c.System, r)
	return !r.Endless || hasLimit(o) || stopsAtViolation
}

// hasLateEnds reports whether Options.StableCounts would lower the MaxBehind of a case to 0.
func hasLateEnds(c Case) bool {
	return c.Options.Resume == "" && smaller.CanLowerBehind(&c.System)
}

// losesFinding reports whether the second search of a case has missed a violation or an "untested"
// that the first search has found. The second has fewer strategies and reductions, so it can see
// less. Its report can be nil.
//
// A case that wants Incomplete claims nothing about the system, so it can lose an "untested".
func losesFinding(w Want, first, stable *explorer.Report) bool {
	switch {
	case first.Violation != nil || caveats.Unrepeated(first) != nil:
		return stable == nil || stable.Violation == nil
	case stable != nil && stable.Verdict == explorer.Violated:
		return false
	case first.Verdict == explorer.Violated:
		return true
	case stable == nil || w.Verdict == explorer.Incomplete:
		return false
	}
	isExcused := false
	for i, p := range first.Properties {
		if p.Verdict != explorer.Untested || stable.Properties[i].Verdict == explorer.Untested {
			continue
		}
		if w.Properties[p.Name] != explorer.Incomplete {
			return true
		}
		isExcused = true
	}
	return first.Verdict == explorer.Untested && stable.Verdict != explorer.Untested && !isExcused
}

// hasMore reports whether the first search of a case has met something that its second search, with
// a MaxBehind of 0, has shown to be impossible. The second report can be nil.
func hasMore(first, stable *explorer.Report) bool {
	if stable == nil {
		return false
	}
	for i, p := range first.Properties {
		isRefuted := p.Verdict == explorer.Violated && stable.Properties[i].Verdict == explorer.Holds
		isReached := p.Verdict == explorer.Holds && stable.Properties[i].Verdict == explorer.NotReached
		if isRefuted || isReached {
			return true
		}
	}
	if !stable.Complete && stable.Violation != nil { // it has stopped at its violation
		return false
	}
	isNewHalt := func(u explorer.Unhandled) bool {
		return !slices.ContainsFunc(*stable.Unhandled, func(v explorer.Unhandled) bool { return u.AgentState == v.AgentState && u.Message == v.Message })
	}
	hasNewHalt := first.Unhandled != nil && stable.Unhandled != nil && slices.ContainsFunc(*first.Unhandled, isNewHalt)
	isOfEvent := func(c explorer.Caveat) bool {
		return c.Kind == explorer.CaveatHalt || c.Kind == explorer.CaveatPlainGo || c.Kind == explorer.CaveatOtherVersion
	}
	return hasNewHalt || first.Halted > 0 && stable.Halted == 0 || slices.ContainsFunc(caveats.Unaccepted(first.Caveats, stable.Caveats), isOfEvent)
}

// withStableCounts returns the options of the second search of a case. Its proofs come one after another, so they can need more work.
func withStableCounts(o explorer.Options, w Want) explorer.Options {
	o.StableCounts = true
	if o.Effort > 0 && o.Aim == explorer.NoAim && w.Verdict != explorer.Incomplete {
		o.Aim = explorer.AimAtHolds
	}
	return o
}

// hasFiniteViolation reports whether a report has a violation that ends a search of an infinite system.
func hasFiniteViolation(sys *model.System, r *explorer.Report) bool {
	isOfRuns := func(p model.Property) bool { return p.Name == r.Violation.Property && p.Kind.Liveness() }
	return r.Violation != nil && !slices.ContainsFunc(sys.Properties, isOfRuns)
}

// search returns the report of a case, and how it differs from the Want. A case whose first report
// differs can still pass with Options.StableCounts. A case that has these on tcp is first searched
// without them, because they check less. It also returns the options of the last search.
func search(ctx context.Context, t *testing.T, c Case, o explorer.Options) (_ *explorer.Report, _ explorer.Options, failure string, _ error) {
	t.Helper()
	mustBeStable := o.StableCounts && hasLateEnds(c)
	o.StableCounts = o.StableCounts && !mustBeStable
	first, err := explore(ctx, t, c, o)
	failure = mismatch(c.Want.current(&c.System, first, err), first, err)
	switch {
	case mustBeStable && first != nil:
		o.StableCounts = true
	case failure != "" && canDifferWhenStable(c, first):
		o = withStableCounts(o, c.Want)
	default:
		return first, o, failure, err
	}
	stable, errStable := explore(ctx, t, c, o)
	ofStable := mismatch(c.Want.current(&c.System, stable, errStable), stable, errStable)
	switch {
	case hasLateEnds(c) && hasMore(first, stable):
	case !losesFinding(c.Want, first, stable) && (ofStable == "" || mustBeStable):
		return stable, o, ofStable, errStable
	case mustBeStable && first.Violation != nil && c.Want.Verdict != explorer.Violated:
		failure = cmp.Or(failure, "The case is violated if each end of a connection notices a break by itself, which Options.StableCounts leaves out.")
	}
	return first, o, failure, err
}
