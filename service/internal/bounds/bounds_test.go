package bounds_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
)

func count(moves []rules.Move, kind rules.Kind) (n int) {
	for _, m := range moves {
		if m.Kind == kind {
			n++
		}
	}
	return n
}

func TestBoundsSelectMovesOfTheRules(t *testing.T) {
	plain := counter.Rules(t, rules.Faults{Timeouts: 1}, counter.Increment)
	start := plain.Start()
	for _, c := range []struct {
		holds         bool
		clock         bounds.Clock
		stalls, held  int
		namesTheBound bool
	}{
		{false, bounds.FineClock, 4 + 2, 0, true},
		{true, bounds.FineClock, 4 + 2, 1, false},
		{false, bounds.NoClock, 1, 0, false}, // nobody can tell a slow process
	} {
		r := bounds.Bounds{Delays: bounds.UsualDelays(), WakeUps: 2, Holds: c.holds}.On(plain, c.clock)
		moves := r.Moves(nil, start)
		if count(moves, rules.Stall) != c.stalls || count(moves, rules.Hold) != c.held || (r.Reached&bounds.Holds != 0) != c.namesTheBound {
			t.Errorf("%+v: the moves are %v, and the bounds %b", c, moves, r.Reached)
		}
		if slices.ContainsFunc(moves, func(m rules.Move) bool { return !plain.Allows(start, m) }) {
			t.Errorf("%+v: the rules do not have all of %v", c, moves)
		}
	}
}
