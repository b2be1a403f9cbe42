package recheck

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// findRun returns a list of labels as the path of an infinite run that violates a property, if it is one. Such a
// list names neither a property nor a loop. replayed is its outcome, in which nothing fails.
func findRun(sys *model.System, replayed trace.Outcome) (run trace.Path, found bool, err error) {
	moves := len(replayed.Made)
	run.Steps = replayed.Steps()
	for from := range moves + 1 {
		if !replayed.State(from).Equal(replayed.State(moves)) {
			continue
		}
		for _, p := range sys.Properties {
			if !p.Kind.Liveness() {
				continue
			}
			run.Property, run.LoopFrom = p.Name, &from
			o, err := trace.Replay(sys, run)
			if err != nil || o.Verdict == trace.StillFails {
				return run, true, err
			}
		}
	}
	return run, false, nil
}

// timeoutLimit returns the budget of timeouts if a path fails only because of it, and otherwise nil: without
// the budget, a timer would have to expire at the path's end or in its loop.
func timeoutLimit(sys *model.System, p trace.Path, failed trace.Outcome) *int {
	limit, limited := sys.Budgets[model.Timeouts]
	isOfWholeRun := func(f stepper.Failure) bool {
		return slices.ContainsFunc(sys.Properties, func(q model.Property) bool {
			return q.Name == f.Property && (q.Kind == model.KindAtEnd || q.Kind.Liveness())
		})
	}
	if !limited || !slices.ContainsFunc(failed.Failures, isOfWholeRun) {
		return nil
	}
	unlimited := *sys
	unlimited.Budgets = maps.Clone(sys.Budgets)
	delete(unlimited.Budgets, model.Timeouts)
	if o, _, err := trace.ReplayPossible(&unlimited, p); err == nil && o.Verdict == trace.StillFails {
		return nil
	}
	return &limit
}
