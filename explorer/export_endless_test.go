package explorer

import (
	"context"
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/endless"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// ProvedLoop returns the loop with which a search of ExploreReduced has proved that it is endless, or nil.
func ProvedLoop(ctx context.Context, sys model.System, o Options, from int64) (loop []model.Move, err error) {
	o.HandlerTime, o.Workers = call.DefaultLimit, 1
	s, err := prepare(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	s.ReduceFrom, s.ReduceAlways = from, true
	if _, err := explore(s, o, onlyCopies); err != nil || !s.IsEndless() {
		return nil, err
	}
	for _, m := range s.Pile.Loop {
		loop = append(loop, s.Sys.ModelMove(m))
	}
	return loop, nil
}

// ExploreEndless is Explore for an endless system that its effort must prove. An effort of 1 has
// the given work.
func ExploreEndless(ctx context.Context, sys model.System, stops bool, unit search.Work) (*Report, error) {
	o := Options{MaxStates: 1_000_000}.withDefaults()
	s, err := prepare(ctx, &sys, o)
	if err != nil {
		return nil, err
	}
	r := &reporter{retracer: retracer{Search: s, opts: o}}
	x := r.spenderOfEndless()
	x.session.Unit, x.question.Unit, x.question.Work = unit, unit, unit
	continuation := endless.Watch(s, endless.Options{Stops: stops}, func() (*effort.Session, effort.Question) { return x.session, x.question })
	err = r.search()
	answer := continuation.End()
	if err != nil || answer == nil {
		return nil, errors.Join(err, errors.New("the effort has proved nothing"))
	}
	return x.report(answer, onlyCopies)
}
