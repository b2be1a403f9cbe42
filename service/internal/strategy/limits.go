package strategy

import (
	"context"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/deadline"
	"github.com/caulk-go/caulk/internal/sys/memory"
)

// Limits applies the limits of explorer.Options and the user's interrupt, and reports the progress.
type Limits struct {
	Options explorer.Options
	Began   time.Time
	Memory  memory.Limit
	States  int64 // that have been expanded so far, also before restarts

	ctx      context.Context
	reported time.Time
}

// LimitOfTime returns the bound of a search that the user has interrupted or whose time is over; otherwise nil.
func (l *Limits) LimitOfTime() *explorer.Bound {
	switch {
	case l.ctx.Err() != nil:
		return &explorer.Bound{Name: explorer.BoundInterrupted, IsDeadline: deadline.HasEnded(l.ctx)}
	case l.Options.MaxTime > 0 && time.Since(l.Began) > l.Options.MaxTime:
		return &explorer.Bound{Name: explorer.BoundTime, Limit: l.Options.MaxTime.Seconds()}
	}
	return nil
}

// IsLate reports whether there is a LimitOfTime.
func (l *Limits) IsLate() bool { return l.LimitOfTime() != nil }

// hasUsedHalf reports whether half of the time that was left at some moment is over.
func (l *Limits) hasUsedHalf(since time.Time) bool {
	left := l.Options.MaxTime - since.Sub(l.Began)
	return l.Options.MaxTime > 0 && time.Since(since) > left/2
}

// LimitOfSize returns the bound of a search that has too many states, or nil. Only some of its steps measure the memory.
func (l *Limits) LimitOfSize(states, step int) *explorer.Bound {
	const every, bytesToGrow = 64, 256 // for each state, when the tables double
	switch {
	case l.Options.MaxStates > 0 && int64(states) >= l.Options.MaxStates:
		return &explorer.Bound{Name: explorer.BoundStates, Limit: l.Options.MaxStates}
	case step%every == 0 && !l.Memory.Allows(int64(states)*bytesToGrow):
		return &explorer.Bound{Name: explorer.BoundMemory, Limit: l.Memory.Bytes(), OfMachine: l.Options.MaxMemory == 0}
	}
	return nil
}

// ShowProgress reports the progress, at most once a second.
func (l *Limits) ShowProgress(depth, frontier int) {
	if l.Options.Progress == nil || time.Since(l.reported) < time.Second {
		return
	}
	l.reported = time.Now()
	l.Options.Progress(explorer.Progress{States: l.States, Depth: depth, Frontier: int64(frontier), Memory: memory.InUse(), Elapsed: time.Since(l.Began)})
}
