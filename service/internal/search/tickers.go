package search

import (
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A ticker that makes no call cannot be parked, so a replay takes all its ticks: almost a million in 25 hours,
// if it ticks ten times a second. Probes therefore have a budget of ticks. A search with a clock and the random executions,
// whose every replay can span all delays, leave out those with too many ticks, and the verdict says so. A violation
// still counts only if it also happens with all of them.

// The limits of ticks.
const (
	ticksPerDelay  = 13_000  // between the usual intervals, so that an estimate suffices
	ticksPerProbes = 300_000 // for all delays of an hour or more
)

// ticks returns about how often timers fire while a process sleeps.
func (t *Test) ticks(d time.Duration) int { return int(t.Host.TicksPerHour * d.Hours()) }

// affordableDelays returns the delays that a search with a clock uses, if it has begun without one.
func (t *Test) affordableDelays() []time.Duration {
	least := 2
	if t.Host.Control != nil { // there, a ticker alone turns the clock on
		least = 1
	}
	delays := t.Bounds.Delays
	for len(delays) > least && t.ticks(delays[len(delays)-1]) > ticksPerDelay {
		delays = delays[:len(delays)-1]
	}
	return delays
}

// settlingAfter returns the test as if everything had settled after the last of some delays.
func (t *Test) settlingAfter(delays []time.Duration) rules.Test {
	test := t.Test
	if len(delays) < len(t.Bounds.Delays) {
		test.Assume.Settle = delays[len(delays)-1]
		test.Assume.Forever = test.Assume.Settle * max(t.Assume.Forever/t.Assume.Settle, 1)
	}
	return test
}

// withAllDelays adapts moves that were made with some delays, and have led to a state: it lets more time pass where they
// need it. If they have reached the end, it continues without faults to the end.
func (t *Test) withAllDelays(delays []time.Duration, moves []rules.Move, last *rules.State) (adapted []rules.Move) {
	if len(delays) == len(t.Bounds.Delays) {
		return moves
	}
	toEnd := last.Pause.Over || last.Failure != nil && last.Failure.Property != process.Accepted // others can need all delays
	r := rules.New(t.Test, keeping{t}.newTable(true))
	s := r.Start()
	for s != nil && s.Failure == nil && (len(moves) > 0 || toEnd && !s.Pause.Over) {
		var m rules.Move
		switch {
		case len(moves) > 0 && r.Allows(s, moves[0]):
			m = moves[0]
			moves = moves[1:]
			if m.Kind == rules.Wait {
				r.Patience = m.Patience()
			}
		case s.Pause.Over:
			return adapted
		default:
			m = r.Next(s)
		}
		adapted = append(adapted, m)
		s = r.Apply(s, m)
	}
	return adapted
}
