package search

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
}

// Bound is a set of fields of Bounds.
type Bound uint8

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
)

// UsualDelays returns the default of Bounds.Delays.
func UsualDelays() []time.Duration {
	return []time.Duration{time.Second, time.Minute, time.Hour, 25 * time.Hour}
}

// bounded are the rules as the complete search applies them: with fewer moves, and a few spans for each.
type bounded struct {
	*rules.Rules
	Bounds
	Clock   Clock
	Reached Bound // those that have left out a move

	exact bool // the user has chosen the delays, so they do not end at round times
	all   []rules.Move
}

func (t *Test) bounded(r *rules.Rules, clock Clock) *bounded {
	return &bounded{Rules: r, Bounds: t.Bounds, Clock: clock, exact: !slices.Equal(t.Bounds.Delays, UsualDelays())}
}

// Budget returns how many faults and preemptions the complete search has together. Few bugs need all of both.
func (t *Test) Budget() int {
	return min(cmp.Or(t.Bounds.Together, max(t.Faults.Total(), t.Preemptions)), t.Faults.Total()+t.Preemptions)
}

// Moves appends the moves of a state that are within the bounds.
func (b *bounded) Moves(moves []rules.Move, s *rules.State) []rules.Move {
	b.all = b.Rules.Moves(b.all[:0], s)
	for _, m := range b.all {
		bound := b.excludes(s, m)
		b.Reached |= b.touched(s, m, bound)
		switch {
		case bound != 0:
		case m.Kind == rules.Stall:
			moves = b.stalls(moves, m)
		case m.Kind == rules.Wait:
			m.Span = b.nextStop(s)
			moves = append(moves, m)
		default:
			moves = append(moves, m)
		}
	}
	return moves
}

// touched returns the bounds that make a difference to a move, given the one that excludes it. If a service cannot tell the
// time, delays and holds only change the order of what waits for a pause.
func (b *bounded) touched(s *rules.State, m rules.Move, excluding Bound) Bound {
	isPending := m.Kind > rules.Wait && !m.Kind.IsFault()
	switch {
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
func (b *bounded) excludes(s *rules.State, m rules.Move) Bound {
	switch {
	case s.IsStep(m):
		return 0
	case !b.RareFaults && b.IsRare(s, m):
		return RareFaults
	case m.Kind == rules.Hold && !b.Holds:
		return Holds
	case m.Kind.IsFault() && !b.ExtraTries && slices.ContainsFunc(s.Jobs, hasHadExtraTry):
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
	case !b.isAtStop(s):
		return Delays
	}
	return 0
}

func backsOff(j rules.Job) bool { return j.Backoff > 0 }

func hasMessages(d *fake.Data) bool { return d.Visible+len(d.Hidden) > 0 }

func isRunning(j rules.Job) bool { return j.Phase == rules.Running }

func hasHadExtraTry(j rules.Job) bool { return j.Extra > 0 }

// isRace reports whether an extra try is one of a race: after a single fault, all failed jobs try again together,
// when their leases have expired.
func (b *bounded) isRace(s *rules.State, job int) bool {
	if s.Used.Total() != 1 || s.Jobs[job].Extra > 0 {
		return false
	}
	isFirst := !slices.ContainsFunc(s.Jobs, hasHadExtraTry)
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
func (b *bounded) isTaken(s *rules.State) bool {
	return len(s.Jobs) > 1 && s.Returns.Early < s.Used.Total() && s.Pause.Length == 0
}

// excludesWait lets a lost job wait for each delay only once. It lets messages return as soon as they are due, except for the
// first time. Without a clock, waiting longer
// matters only for their order with a job that backs off.
func (b *bounded) excludesWait(s *rules.State) Bound {
	isDue := slices.ContainsFunc(b.all, func(m rules.Move) bool { return m.Kind == rules.Return && m.Call == rules.All })
	if slices.ContainsFunc(b.all, func(m rules.Move) bool { return m.Kind == rules.Repeat && s.Jobs[m.Job].Waited >= b.Assume.Settle }) {
		return Delays
	}
	if !isDue || b.EarlyReturns || !b.isAtStop(s) {
		return 0
	}
	if s.Returns.Regular > 0 || b.Clock == NoClock && !slices.ContainsFunc(s.Jobs, backsOff) {
		return Delays
	}
	return 0
}

// excludesLanding lets a request in flight land beside idle loops only where the clock has stopped for it.
func (b *bounded) excludesLanding(s *rules.State) Bound {
	if b.IdleFaults || b.isAtStop(s) && !s.IsStep(b.all[0]) || !b.OnlyPolls(s) {
		return 0
	}
	return IdleFaults
}

// isAtStop reports whether a pause has not begun, or has a length at which the search lets pending events happen.
func (b *bounded) isAtStop(s *rules.State) bool {
	length := s.Pause.Length
	return length%b.Assume.Settle == 0 || slices.Contains(b.Delays, length) || length == b.NextReturn(s) || s.IsLastChance()
}

// nextStop returns how long a Wait lasts: until the next delay if anything could happen then.
func (b *bounded) nextStop(s *rules.State) rules.Span {
	var length time.Duration
	i, _ := slices.BinarySearch(b.Delays, max(s.Pause.Length, b.waited(s))+1)
	if i < len(b.Delays) && b.hasPending(s) {
		length = b.Delays[i]
	}
	if next := b.NextReturn(s); next > s.Pause.Length && (length == 0 || next < length) {
		length = next
	}
	return rules.Span{Length: length, Exact: b.exact && length > 0}
}

// waited returns the delay for which all lost jobs have waited already, unless a message waits, too.
func (b *bounded) waited(s *rules.State) time.Duration {
	least := time.Duration(-1)
	for _, job := range s.Jobs {
		if job.Phase == rules.Lost && len(s.Messages) == 0 && (least < 0 || job.Waited < least) {
			least = job.Waited
		}
	}
	return max(least, 0)
}

// hasPending reports whether something can happen after any delay. Without a clock, only the order of such events
// matters, and a request or a repeat can as well come before the pause.
func (b *bounded) hasPending(s *rules.State) bool {
	waits := func(j rules.Job) bool { return j.Phase == rules.Lost || j.Phase == rules.Failed && b.ExtraTries }
	hasLateCall := func(p rules.Process) bool { return p.HasLateCall() }
	switch {
	case len(s.Messages) > 0 && (s.Returns.Regular == 0 || b.EarlyReturns):
		return true
	case b.Clock == NoClock:
		return false
	case b.IdleFaults && b.Left(s).Total() > 0:
		return true
	case slices.ContainsFunc(s.Jobs, isRunning): // it will probably wake up soon, and the tickers of others would run through a longer span in vain
		return true
	}
	return slices.ContainsFunc(s.Jobs, waits) || len(s.Strays) > 0 || s.HasLoops() || s.HasHolds() || slices.ContainsFunc(s.Processes, hasLateCall)
}

// stalls appends a Stall for each delay, and for each of the first wake-ups.
func (b *bounded) stalls(moves []rules.Move, m rules.Move) []rules.Move {
	for _, d := range b.Delays {
		m.Span = rules.Span{Length: d, Exact: b.exact}
		moves = append(moves, m)
		if b.Clock == NoClock {
			return moves
		}
	}
	for range b.WakeUps {
		m.Span.WakeUps++
		moves = append(moves, m)
	}
	return moves
}

// afterWait returns the moves that follow a Wait. Where only more time can pass, the pause goes on without a fault.
func (b *bounded) afterWait(moves []rules.Move) (kept []rules.Move, goesOn bool) {
	goesOn = len(moves) > 0 && moves[0].Kind == rules.Wait && (len(moves) == 1 || moves[1].Kind.IsFault())
	if goesOn && (len(moves) == 1 || !b.IdleFaults) {
		if len(moves) > 1 && b.Clock != NoClock {
			b.Reached |= IdleFaults
		}
		return moves[:1], true
	}
	return moves, false
}

// stallEnds are the times at which the stalls of one state have ended. Several spans can end at the same one.
type stallEnds []time.Duration

// isNew reports whether a move has led to a state to which no earlier stall has.
func (e *stallEnds) isNew(m rules.Move, next *rules.State) bool {
	if next == nil || m.Kind == rules.Stall && slices.Contains(*e, next.Now) {
		return false
	}
	if m.Kind == rules.Stall {
		*e = append(*e, next.Now)
	}
	return true
}
