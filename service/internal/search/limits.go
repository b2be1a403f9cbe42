package search

import (
	"context"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/memory"
)

// The names of bounds in reports.
const (
	depthBound  = "depth"
	TimeBound   = "time"
	EffortBound = "effort"
)

// limits are those of explorer.Options, and the user's interrupt.
type limits struct {
	ctx    context.Context
	most   *explorer.Options
	began  time.Time
	memory memory.Limit
}

func newLimits(ctx context.Context, o *explorer.Options) limits {
	return limits{ctx, o, time.Now(), memory.New(&o.MaxMemory)}
}

// limit returns the bound of a search that the user has interrupted or whose time is over; otherwise nil.
func (l *limits) limit() *explorer.Bound {
	switch {
	case l.ctx.Err() != nil:
		return &explorer.Bound{Name: "interrupted"}
	case l.most.MaxTime > 0 && time.Since(l.began) > l.most.MaxTime:
		return &explorer.Bound{Name: TimeBound, Limit: l.most.MaxTime.Seconds()}
	}
	return nil
}

func (l *limits) isLate() bool { return l.limit() != nil }

// limitOfSize returns the bound of a search that has too many states, or nil. Only some of its steps measure the memory.
func (l *limits) limitOfSize(states, step int) *explorer.Bound {
	const every, bytesToGrow = 64, 256 // for each state, when the tables double
	switch {
	case l.most.MaxStates > 0 && int64(states) >= l.most.MaxStates:
		return &explorer.Bound{Name: "states", Limit: l.most.MaxStates}
	case step%every == 0 && !l.memory.Allows(int64(states)*bytesToGrow):
		return &explorer.Bound{Name: "memory", Limit: l.memory.Bytes(), OfMachine: l.most.MaxMemory == 0}
	}
	return nil
}
