package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/sys/deadline"
)

// A report can need another pass over all states or local transitions, for labels or coverage. That can take
// longer than the search, so it has limits, too. They are checked by the work done and not by the time, so all
// processes of a group check them at the same point, and a small pass is always completed.

// A unit of work is about five nanoseconds.
const (
	graceWork = 1 << 24 // a pass can always do this much
	pollWork  = 1 << 18 // between two checks of the limits
)

// Ending is the reason why a pass has ended.
type Ending int

// The reasons.
const (
	Completed Ending = iota
	TooMuchWork
	Overtime // a fifth beyond MaxTime
	Cancelled
)

// Cause names what has ended a pass of the search.
func (s *Search) Cause(e Ending) string {
	if e == Cancelled && deadline.HasEnded(s.Ctx) {
		return "the deadline"
	}
	return [...]string{"nothing", "the limit on its work", "the time limit", "the interrupt"}[e]
}

type pass struct {
	spent, polled int64
	most          int64 // 0: no limit
	ending        Ending
}

// Pass runs f, which must call Spend for its work, equally in all processes. The methods Expanded and Unexpanded
// of Found do so, and return early if the pass has ended. most limits the work; 0: no limit.
func (s *Search) Pass(most int64, f func()) Ending {
	p, outer := &pass{most: most}, s.limits.pass
	s.limits.pass = p
	defer func() { s.limits.pass = outer }()
	f()
	return p.ending
}

// Spend counts work, and reports whether the current pass can continue. Without one, it returns true.
func (s *Search) Spend(work int) bool {
	p := s.limits.pass
	if p == nil {
		return true
	}
	p.spent += int64(work)
	switch {
	case p.ending != Completed:
	case p.most > 0 && p.spent > p.most:
		p.ending = TooMuchWork
	case p.spent >= max(graceWork, p.polled+pollWork):
		p.polled = p.spent
		p.ending = s.Overdue()
		s.ShowProgress()
	}
	return p.ending == Completed
}

// Abandon ends the current pass, because its result is no longer wanted.
func (s *Search) Abandon() { s.limits.pass.ending = TooMuchWork }

// CutBy records that the search ends, because a pass that it needs has ended at an interrupt or at the time limit.
func (s *Search) CutBy(e Ending) {
	if e == Cancelled {
		s.cut(Interrupt)
	} else {
		s.cut(OutOfTime)
	}
}

// Overdue returns why the work after a search must end now in all processes, or Completed if it need not.
func (s *Search) Overdue() Ending {
	return slices.Max(Gather(s.Peers, s.overdueHere()))
}

func (s *Search) overdueHere() Ending {
	switch {
	case s.Ctx.Err() != nil:
		return Cancelled
	case s.MaxTime > 0 && time.Since(s.limits.started)-s.MaxTime >= s.MaxTime/5:
		return Overtime
	}
	return Completed
}

// MustHurry reports whether this process has been overdue for a moment. It is for a pass that calls handlers, whose time
// its work does not tell.
func (s *Search) MustHurry() bool {
	if s.overdueHere() == Completed {
		return false
	}
	return s.limits.sinceNoticed() >= grace
}

// IsBeyond reports, in a pass, whether a state that the search has taken to expand is outside the boundary.
func (s *Search) IsBeyond(f *global.State) bool {
	if s.Beyond == 0 {
		return false
	}
	s.Spend(workOfCall(f))
	return s.Checker.Beyond(f)
}

// SpendOnMoves is Spend for listing and labelling the moves of a state.
func (s *Search) SpendOnMoves(f *global.State, moves int) {
	each := 64 + f.Net.Total()/8
	if len(s.Sys.Model.Assumptions) > 0 {
		each += workOfCall(f)
	}
	s.Spend(moves * each)
}

// workOfCall estimates the work of user code that reads a state.
func workOfCall(f *global.State) int { return 400 + 64*f.Net.Total() }
