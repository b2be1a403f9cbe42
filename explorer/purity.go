package explorer

import "github.com/caulk-go/caulk/explorer/internal/verdict"

// checkPurity returns an error if a handler or a property remembers something where the search
// cannot see it. The search has called it in another order than any run would, and only once for
// all runs, so no verdict would be about the system.
func (r *reporter) checkPurity() (err error) {
	ctx, cancel := r.contextOfSample()
	defer cancel()
	r.OutsideTime(func() {
		err = r.Sys.RepeatCalls(ctx, r.agents)
		if err == nil && r.decision.Verdict == verdict.Violated { // checkStartsAgain serves the verdict Holds
			err = r.Checker.RepeatEvaluations(ctx, r.names)
		}
	})
	return err
}
