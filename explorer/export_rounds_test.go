package explorer

import (
	"context"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// ExploreInRounds is Explore with AimAtDeepBugs and another unit of work. Each goroutine of this process
// calls before when it begins a round.
func ExploreInRounds(ctx context.Context, sys model.System, o Options, unit search.Work, before func(round int)) (*Report, error) {
	o.Aim = AimAtDeepBugs
	x, err := spenderWith(ctx, &sys, o, unit, nil)
	if err != nil {
		return nil, err
	}
	x.session.Engine = roundSpy{x, before}
	return x.spend(onlyCopies)
}

// roundSpy is an engine that announces the rounds.
type roundSpy struct {
	*spender
	before func(round int)
}

func (s roundSpy) Prepare(ctx context.Context, t effort.Task) (*search.Search, error) {
	// A digest and the replay of a violation also ignore the time, but have other amounts of work.
	if t.IgnoresTime && t.Work == schedule.Round.Of(s.session.Unit) {
		s.before(int(t.Seed % (1 << 22))) // the low bits are the number of the round
	}
	return s.spender.Prepare(ctx, t)
}
