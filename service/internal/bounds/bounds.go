// Package bounds has every limit by which the complete search of a service leaves out executions. It selects moves of the
// rules, and chooses their spans.
//
// It knows no property, and makes no guess: the verdict names each bound that has left out a move.
package bounds

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Bounds are the limits by which the complete search leaves out executions. Package service documents them.
type Bounds struct {
	Delays       []time.Duration // in ascending order; the last is Assumptions.Settle
	WakeUps      int
	Holds        bool
	ExtraTries   bool
	EarlyReturns bool
	IdleFaults   bool
	Together     int
	RareFaults   bool
	DeadSessions bool
}

// Bound is a set of fields of Bounds.
type Bound uint16

// The bounds.
const (
	Delays Bound = 1 << iota
	WakeUps
	Holds
	ExtraTries
	EarlyReturns
	IdleFaults
	Together
	RareFaults
	DeadSessions
)

// UsualDelays returns the default of Bounds.Delays.
func UsualDelays() []time.Duration {
	return []time.Duration{time.Second, time.Minute, time.Hour, 25 * time.Hour}
}

// Rules are the rules as the complete search applies them: with fewer moves, and a few spans for each.
type Rules struct {
	*rules.Rules
	Bounds
	Clock    Clock
	Patience rules.Patience // of each Wait
	Reached  Bound          // those that have left out a move

	exact bool // the user has chosen the delays, so they do not end at round times
	all   []rules.Move
}

// On returns some rules within the bounds.
func (b Bounds) On(r *rules.Rules, clock Clock) *Rules {
	return &Rules{Rules: r, Bounds: b, Clock: clock, exact: !slices.Equal(b.Delays, UsualDelays())}
}

// Most returns how many faults and preemptions the complete search has together. Few bugs need all of both.
func (b Bounds) Most(t *rules.Test) int {
	return min(cmp.Or(b.Together, max(t.Faults.Total(), t.Preemptions)), t.Faults.Total()+t.Preemptions)
}

// Moves appends the moves of a state that are within the bounds.
func (b *Rules) Moves(moves []rules.Move, s *rules.State) []rules.Move {
	b.all = b.Rules.Moves(b.all[:0], s)
	if i := slices.IndexFunc(b.all, func(m rules.Move) bool { return b.comesAtOnce(s, m) }); i >= 0 && len(b.all) > 1 {
		b.Reached |= DeadSessions
		return append(moves, b.all[i])
	}
	for _, m := range b.all {
		bound := b.excludes(s, m)
		b.Reached |= b.touched(s, m, bound)
		switch {
		case bound != 0:
		case m.Kind == rules.Stall:
			moves = b.stalls(moves, m)
		case m.Kind == rules.Wait:
			m.Span = b.nextStop(s)
			moves = append(moves, m.WithPatience(b.Patience))
		default:
			moves = append(moves, m)
		}
	}
	return moves
}

// touched returns the bounds that make a difference to a move, given the one that excludes it. If a service cannot tell the
// time, delays and holds only change the order of what waits for a pause.
func (b *Rules) touched(s *rules.State, m rules.Move, excluding Bound) Bound {
	isPending := m.Kind > rules.Wait && !m.Kind.IsFault()
	switch {
	case b.Clock == FineClock && m.Kind == rules.Answer: // it could take a moment
		return Delays
	case b.Clock != NoClock && (isPending || m.Kind.IsFault()): // it could also come at another time
		return excluding | Delays
	case b.Clock != NoClock:
		return excluding
	case slices.ContainsFunc(s.Data, hasMessages) || s.Met&rules.RetriedConflict != 0:
		return excluding
	}
	return excluding &^ (Delays | Holds)
}

// excludes returns the bound that leaves out a move of the last list, or 0.
func (b *Rules) excludes(s *rules.State, m rules.Move) Bound {
	switch {
	case s.IsStep(m):
		return 0
	case !b.RareFaults && b.IsRare(s, m):
		return RareFaults
	case m.Kind == rules.Hold && !b.Holds:
		return Holds
	case m.Kind.IsFault() && !b.ExtraTries && slices.ContainsFunc(s.Jobs, rules.Job.HasHadExtraTry):
		return ExtraTries
	case m.Kind.IsFault() && !b.IdleFaults && b.OnlyPolls(s):
		return IdleFaults
	case m.Kind.IsFault():
		return 0
	case m.Kind == rules.Wait:
		return b.excludesWait(s)
	case m.Kind == rules.Land || m.Kind == rules.Effect:
		return b.excludesLanding(s)
	case m.Kind == rules.Repeat && s.Jobs[m.Job].Phase == rules.Failed && !b.ExtraTries && !b.isRace(s, m.Job):
		return ExtraTries
	case m.Kind == rules.Return && m.Call != rules.All && !b.EarlyReturns && !b.isTaken(s):
		return EarlyReturns
	case !b.IsAtStop(s):
		return Delays
	}
	return 0
}

func backsOff(j rules.Job) bool { return j.Backoff > 0 }

func hasMessages(d *fake.Data) bool { return d.Visible+len(d.Hidden) > 0 }

// isRace reports whether an extra try is one of a race: after a single fault, all failed jobs try again together,
// when their leases have expired.
func (b *Rules) isRace(s *rules.State, job int) bool {
	if s.Used.Total() != 1 || s.Jobs[job].Extra > 0 {
		return false
	}
	isFirst := !slices.ContainsFunc(s.Jobs, rules.Job.HasHadExtraTry)
	for j, other := range s.Jobs {
		canBegin := other.Phase == rules.Failed && slices.Contains(b.all, rules.Move{Kind: rules.Begin, Process: b.Jobs[j].Process, Job: j})
		isRacing := other.Phase == rules.Running && other.Extra > 0 && s.Pause.Length == 0
		if j != job && (isFirst && canBegin || isRacing) {
			return true
		}
	}
	return false
}

// isTaken reports whether an early return can be the result of a fault, and has another job to race with.
func (b *Rules) isTaken(s *rules.State) bool {
	return len(s.Jobs) > 1 && s.Returns.Early < s.Used.Total() && s.Pause.Length == 0
}

// excludesWait lets a lost job wait for each delay only once. It lets messages return as soon as they are due, except for the
// first time. Without a clock, waiting longer
// matters only for their order with a job that backs off.
func (b *Rules) excludesWait(s *rules.State) Bound {
	isDue := slices.ContainsFunc(b.all, func(m rules.Move) bool { return m.Kind == rules.Return && m.Call == rules.All })
	if slices.ContainsFunc(b.all, func(m rules.Move) bool { return m.Kind == rules.Repeat && s.Jobs[m.Job].Waited >= b.Assume.Settle }) {
		return Delays
	}
	if !isDue || b.EarlyReturns || !b.IsAtStop(s) {
		return 0
	}
	if s.Returns.Regular > 0 || b.Clock == NoClock && !slices.ContainsFunc(s.Jobs, backsOff) {
		return Delays
	}
	return 0
}

// excludesLanding lets a request in flight land beside idle loops only where the clock has stopped for it.
func (b *Rules) excludesLanding(s *rules.State) Bound {
	if b.IdleFaults || b.IsAtStop(s) && !s.IsStep(b.all[0]) || !b.OnlyPolls(s) {
		return 0
	}
	return IdleFaults
}

// A session whose connection is gone keeps its locks until its end arrives, and every step of the others can come before
// that. But they can only wait for these locks, which hardly differs from coming a little later. It does differ for a deadlock
// with the dead session, a wait that begins with an old snapshot, and a number that it draws from a sequence.

// comesAtOnce reports whether a move is the end of a session that can no longer commit, and whose locks nobody can notice.
func (b *Rules) comesAtOnce(s *rules.State, m rules.Move) bool {
	if b.DeadSessions || m.Kind != rules.Land {
		return false
	}
	end := s.Stray(m)
	if !end.EndsSession() || !b.Table.Host.Fakes[end.Call.Fake].HidesLocks() {
		return false
	}
	data := s.Data[end.Call.Fake]
	canCommit := func(request rules.Stray) bool {
		if request == end || request.Call.Session != end.Call.Session {
			return false
		}
		o := b.LateOutcome(request, data, s.Now)
		return o.Answer == nil || b.LateOutcome(end, o.Data, s.Now).Data != b.LateOutcome(end, data, s.Now).Data
	}
	return !slices.ContainsFunc(s.Strays, canCommit)
}
