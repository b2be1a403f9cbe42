package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/sys/memory"
)

// limits contains the limits of a search.
type limits struct {
	started  time.Time
	reported time.Time // the time of the last call of Progress
	noticed  time.Time // when the search first saw that it must end
	noted    string    // see NoteViolation
	isTold   bool      // Progress has named a violation
	memory   *memory.Limit
	pass     *pass // the current one, or nil
	checked  int   // the work of the table at the last check of WithinLimits

	isCheckingLiveness bool // see BeginLiveness
}

func newLimits(o *Options) limits {
	now := time.Now()
	return limits{started: now, reported: now, memory: new(memory.New(&o.MaxMemory))}
}

// cut records why the search ends early.
func (s *Search) cut(name string) {
	limits := map[string]any{OutOfTime: s.MaxTime.Seconds(), OutOfStates: s.MaxStates, OutOfMemory: s.limits.memory.Bytes()}
	s.Cut = &Cut{name, limits[name]}
}

// Interrupted reports whether the search was cancelled, or has reached its limit of time or work.
func (s *Search) Interrupted() bool {
	l := &s.limits
	switch {
	case s.Ctx.Err() != nil:
		s.cut(Interrupt)
	case s.MaxTime > 0 && time.Since(l.started) >= s.MaxTime:
		s.cut(OutOfTime)
	case s.MaxWork > 0 && s.Work() >= s.MaxWork:
		s.cut(OutOfWork)
	case s.MaxWork > 0 && s.Yield != nil && s.Cut == nil:
		if name := s.Yield(); name != "" {
			s.cut(name)
		}
	}
	return s.Cut != nil
}

// IsLate reports whether the search was cancelled, or has reached its limit of time. It is safe for concurrent use.
func (s *Search) IsLate() bool {
	isOutOfTime := s.MaxTime > 0 && time.Since(s.limits.started) >= s.MaxTime
	return s.Ctx.Err() != nil || isOutOfTime
}

// The time that a search has to complete its batch after an interrupt or the time limit.
const (
	grace       = 400 * time.Millisecond
	graceToSave = 10 * time.Second // an incomplete batch costs the checkpoint
)

// isOverdue reports whether the search must end even in the middle of a batch. If so, Cut is set. The processes of a
// group must stay in step, so they are never overdue.
func isOverdue(s *Search) bool {
	if s.MaxWork > 0 && !s.IsLate() {
		return s.Interrupted()
	}
	l := &s.limits
	if !s.IsLate() || s.Members > 1 {
		return false
	}
	allowed := grace
	if s.Checkpoint.Write != "" {
		allowed = graceToSave
	}
	if l.sinceNoticed() < allowed {
		return false
	}
	return s.Interrupted()
}

// sinceNoticed returns the time since its first call.
func (l *limits) sinceNoticed() time.Duration {
	if l.noticed.IsZero() {
		l.noticed = time.Now()
	}
	return time.Since(l.noticed)
}

// CheckLimits checks the limits, and reports the progress. It returns ErrCut if the search must end.
// It can also return ErrNoForest.
func (s *Search) CheckLimits(depth int, frontier int64) error {
	if s.forest != nil && !s.isForestSoFar() {
		return ErrNoForest
	}
	if !s.Interrupted() && s.MaxStates > 0 && s.States >= s.MaxStates {
		s.cut(OutOfStates)
	}
	if s.Cut == nil && s.GivesUp != nil && s.GivesUp(s) {
		s.cut(OutOfWork)
	}
	if err := s.Agree(); err != nil {
		return err
	}
	s.report(depth, frontier)
	return nil
}

// report calls Progress, if that is due.
func (s *Search) report(depth int, frontier int64) {
	l := &s.limits
	if now := time.Now(); s.Progress != nil && now.Sub(l.reported) >= time.Second {
		l.reported = now
		s.Progress(Progress{s.States, depth, frontier, memory.InUse(), s.Elapsed(), s.Unsaved, s.newViolation(), l.isCheckingLiveness})
	}
}

// ShowProgress calls Progress, if that is due, in long work that explores no states.
func (s *Search) ShowProgress() { s.report(s.Deepest, 0) }

// BeginLiveness lets Progress say that the properties of infinite runs are checked, until end is
// called.
func (s *Search) BeginLiveness() (end func()) {
	s.limits.isCheckingLiveness = true
	return func() { s.limits.isCheckingLiveness = false }
}

// NoteViolation lets Progress name a property that is known to be violated, although the search has not recorded that.
func (s *Search) NoteViolation(property string) { s.limits.noted = property }

// newViolation returns the name of a violated property, but only once.
func (s *Search) newViolation() string {
	if s.limits.isTold {
		return ""
	}
	name := cmp.Or(s.Violated(), s.limits.noted)
	s.limits.isTold = name != ""
	return name
}

// CheckMemory returns ErrCut if the search may not use this number of additional bytes.
func (s *Search) CheckMemory(need int64) error {
	for !s.Allows(need) {
		hasFreed := s.Cut == nil && s.MakeRoom != nil && s.MakeRoom()
		if !hasFreed {
			s.cut(OutOfMemory)
			return ErrCut
		}
	}
	return nil
}

// MemoryLimit returns the number of bytes that the process may use.
func (s *Search) MemoryLimit() int64 { return s.limits.memory.Bytes() }

// Bytes estimates the memory that the search holds. It serves only to compare searches.
func (s *Search) Bytes() int64 {
	const ofTableEntry = 256 // see local.Table.Work
	return s.StoredBytes + ofTableEntry*int64(s.Sys.Work())
}

// ShareMemory gives the search the memory limit of another, which can Enforce it for both. They must not run at the same time.
func (s *Search) ShareMemory(other *Search) { s.limits.memory = other.limits.memory }

// OutsideTime calls f, whose duration counts neither for Elapsed nor for the time limit.
func (s *Search) OutsideTime(f func()) {
	began := time.Now()
	f()
	s.limits.started = s.limits.started.Add(time.Since(began))
}

// Allows reports whether the search may use this number of additional bytes, in every process.
func (s *Search) Allows(need int64) bool {
	return !slices.Contains(Gather(s.Peers, s.limits.memory.Allows(need)), false)
}

// WithinLimits runs f, which adds to the table of local transitions, in a search of one process. It checks
// time and memory after each portion of work (see local.Table.Work), and returns ErrCut if they end f.
func (s *Search) WithinLimits(portion int, f func() error) error {
	s.Sys.Pause = func() bool {
		if s.Sys.Work() < s.limits.checked+portion {
			return s.MaxWork > 0 && s.Starts != nil && s.Interrupted() // one call with many choices can be much work
		}
		s.limits.checked = s.Sys.Work()
		return s.Interrupted() || s.CheckMemory(s.Sys.Need()) != nil
	}
	err := f()
	s.Sys.Pause = nil
	if err == local.ErrPaused {
		return ErrCut
	}
	return err
}

// Deadline returns a context that also ends at the time limit.
func (s *Search) Deadline() (context.Context, context.CancelFunc) {
	if s.MaxTime <= 0 {
		return context.WithCancel(s.Ctx)
	}
	return context.WithDeadline(s.Ctx, s.limits.started.Add(s.MaxTime))
}

// Enforce sets the memory limit of the Go runtime, until restore is called.
func (s *Search) Enforce() (restore func()) { return s.limits.memory.Enforce() }
