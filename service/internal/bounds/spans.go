package bounds

import (
	"iter"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/rules"
)

// IsAtStop reports whether a pause has not begun, or has a length at which the search lets pending events happen.
func (b *Rules) IsAtStop(s *rules.State) bool {
	length := s.Pause.Length
	return length%b.Assume.Settle == 0 || slices.Contains(b.Delays, length) || length == b.NextReturn(s) || s.IsLastChance()
}

// nextStop returns how long a Wait lasts: until the next delay if anything could happen then.
func (b *Rules) nextStop(s *rules.State) rules.Span {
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
func (b *Rules) waited(s *rules.State) time.Duration {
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
func (b *Rules) hasPending(s *rules.State) bool {
	waits := func(j rules.Job) bool { return j.Phase == rules.Lost || j.Phase == rules.Failed && b.ExtraTries }
	hasLateCall := func(p rules.Process) bool { return p.HasLateCall() }
	switch {
	case len(s.Messages) > 0 && (s.Returns.Regular == 0 || b.EarlyReturns):
		return true
	case b.Clock == NoClock:
		return false
	case b.IdleFaults && b.Left(s).Total() > 0:
		return true
	case slices.ContainsFunc(s.Jobs, rules.Job.IsRunning): // it will probably wake up soon, and the tickers of others would run through a longer span in vain
		return true
	}
	return slices.ContainsFunc(s.Jobs, waits) || len(s.Strays) > 0 || s.HasLoops() || s.HasHolds() || slices.ContainsFunc(s.Processes, hasLateCall)
}

// stalls appends a Stall for each delay, and for each of the first wake-ups.
func (b *Rules) stalls(moves []rules.Move, m rules.Move) []rules.Move {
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

// AfterWait returns the moves that follow a Wait. Where only more time can pass, the pause goes on without a fault.
func (b *Rules) AfterWait(moves []rules.Move) (kept []rules.Move, goesOn bool) {
	goesOn = len(moves) > 0 && moves[0].Kind == rules.Wait && (len(moves) == 1 || moves[1].Kind.IsFault())
	if goesOn && (len(moves) == 1 || !b.IdleFaults) {
		if len(moves) > 1 && b.Clock != NoClock {
			b.Reached |= IdleFaults
		}
		return moves[:1], true
	}
	return moves, false
}

// StallEnds are the times at which the stalls of one state have ended. Several spans can end at the same one.
type StallEnds []time.Duration

// Add reports whether a move has led to a state to which no earlier stall has.
func (e *StallEnds) Add(m rules.Move, next *rules.State) bool {
	if next == nil || m.Kind == rules.Stall && slices.Contains(*e, next.Now) {
		return false
	}
	if m.Kind == rules.Stall {
		*e = append(*e, next.Now)
	}
	return true
}

// Every yields the state after each move of the rules, whatever the bounds: with their spans, and those of some other moves.
func (b *Rules) Every(s *rules.State, others []rules.Move) iter.Seq2[rules.Move, *rules.State] {
	return func(yield func(rules.Move, *rules.State) bool) {
		var stalls StallEnds
		for _, m := range b.Rules.Moves(nil, s) {
			for _, m := range b.variants(s, m, others) {
				next := b.Apply(s, m)
				isNew := stalls.Add(m, next)
				if isNew && !yield(m, next) {
					return
				}
			}
		}
	}
}

func (b *Rules) variants(s *rules.State, m rules.Move, others []rules.Move) []rules.Move {
	variants := []rules.Move{m}
	switch m.Kind {
	case rules.Wait:
		variants[0].Span = b.nextStop(s)
	case rules.Stall:
		variants = b.stalls(nil, m)
	}
	for _, other := range others {
		m.Span = other.Span
		m = m.WithPatience(other.Patience())
		if other == m && !slices.Contains(variants, m) {
			variants = append(variants, m)
		}
	}
	return variants
}

// Clock is how much of the passing of time the processes see.
type Clock uint8

// The clocks. Only FineClock is the true one; the others are for services that cannot tell the difference.
const (
	NoClock     Clock = iota // it stands still
	CoarseClock              // starts and errors take no time
	FineClock
)

// Shows returns what the clock shows at a time.
func (c Clock) Shows(t time.Duration) time.Duration {
	switch c {
	case NoClock:
		return 0
	case CoarseClock:
		return t.Truncate(time.Millisecond)
	}
	return t
}
