package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/call"
)

// checkPurity returns an error if a handler or a property remembers something where the search
// cannot see it. The search has called it in another order than any run would, and only once for
// all runs, so no verdict would be about the system.
func (r *reporter) checkPurity() (err error) {
	ctx, cancel := r.contextOfSample()
	defer cancel()
	r.OutsideTime(func() { err = r.repeatUserCode(ctx) })
	return err
}

func (r *reporter) repeatUserCode(ctx context.Context) error {
	if err := r.Sys.RepeatCalls(ctx, r.agents); err != nil {
		return err
	}
	if r.decision.Verdict == verdict.Violated { // checkStartsAgain serves the verdict Holds
		return r.Checker.RepeatEvaluations(ctx, r.names)
	}
	if r.spender == nil || !r.decision.UsesProof {
		return nil
	}
	ofProof := r.spender.completed.Load() // it can have calls far beyond those of the search that the report shows
	if ofProof == nil {
		return nil
	}
	return ofProof.RepeatCalls(ctx, r.agents)
}

// saveAgents keeps the values of the agents for checkPurity, until release is called.
func (x *spender) saveAgents() (release func()) {
	x.agents = call.SaveAgents(x.question.System)
	return x.agents.Close
}
