package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/memory"
)

// limits contains the limits of a search.
type limits struct {
	started  time.Time
	reported time.Time // the time of the last call of Progress
	memory   memory.Limit
}

func newLimits(o *Options) limits {
	now := time.Now()
	return limits{started: now, reported: now, memory: memory.New(&o.MaxMemory)}
}

// cut records why the search ends early.
func (s *Search) cut(name string) {
	limits := map[string]any{"time": s.MaxTime.Seconds(), "states": s.MaxStates, "memory": s.MaxMemory}
	s.Cut = &Cut{name, limits[name]}
}

// Interrupted reports whether the search was cancelled, or has reached its time limit.
func (s *Search) Interrupted() bool {
	l := &s.limits
	switch {
	case s.Ctx.Err() != nil:
		s.cut("interrupted")
	case s.MaxTime > 0 && time.Since(l.started) >= s.MaxTime:
		s.cut("time")
	}
	return s.Cut != nil
}

// CheckLimits checks the limits, and reports the progress. It returns ErrCut if the search must end.
func (s *Search) CheckLimits(depth int, frontier int64) error {
	if !s.Interrupted() && s.MaxStates > 0 && s.States >= s.MaxStates {
		s.cut("states")
	}
	if err := s.Agree(); err != nil {
		return err
	}
	l := &s.limits
	if now := time.Now(); s.Progress != nil && now.Sub(l.reported) >= time.Second {
		l.reported = now
		s.Progress(Progress{s.States, depth, frontier, memory.InUse(), s.Elapsed(), s.Unsaved})
	}
	return nil
}

// CheckMemory returns ErrCut if the search may not use this number of additional bytes.
func (s *Search) CheckMemory(need func() int64) error {
	if s.MaxMemory == 0 || s.Allows(need()) {
		return nil
	}
	s.cut("memory")
	return ErrCut
}

// Allows reports whether the search may use this number of additional bytes, in every process.
func (s *Search) Allows(need int64) bool {
	return s.MaxMemory == 0 || !slices.Contains(Gather(s.Peers, s.limits.memory.Allows(need)), false)
}

// Enforce sets the memory limit of the Go runtime, until restore is called.
func (s *Search) Enforce() (restore func()) { return s.limits.memory.Enforce() }
