package explorer

import (
	"context"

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
