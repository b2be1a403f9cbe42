package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/sys/sweeps"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// ExploreNear looks for the violation of a stored path in a system that can have changed since. It first searches the
// paths that resemble the stored one. It matches their moves by kind, sender and receiver, so a new field or a new name
// does not matter. Unless that finds a violation, it goes on as Explore does with Options.Effort, but searches no smaller setting.
//
// Without an Effort, it spends about a sixteenth of an effort of 1, and can prove only a small system.
func ExploreNear(ctx context.Context, sys model.System, p trace.Path, o Options) (*Report, error) {
	if err := checkGenericMethods(&sys); err != nil {
		return nil, err
	}
	ctx, finish := guardProgress(withTypeWarnings(sweeps.Scope(ctx)), &o)
	defer finish()
	isBrief := o.Effort == 0
	o = withImplied(&sys, o.withDefaults())
	o.Effort = max(1, o.Effort)
	x, err := newSpender(ctx, &sys, o, effort.Unit)
	if err != nil {
		return nil, err
	}
	x.question.Near = new(hunt.ScriptOfKept(&sys, p))
	x.question.Space, x.deep = nil, nil
	if isBrief {
		x.question.Terms, x.question.Strategies = schedule.Brief(effort.Unit), effort.BriefStrategies()
	}
	return x.spend(withPlainRuns)
}
