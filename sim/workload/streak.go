package workload

import (
	"errors"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// streak says how often a check must succeed in a row. If each read chooses a replica at random, a retry gets the right value by
// luck, although one replica never has it. So a success after a wrong result is checked again. If a wrong result then returns, the
// results vary, and only a long streak counts.
type streak struct {
	successes int // since the last wrong result
	repeats   int // that must follow the first success
}

// longStreak is so long that reads of five replicas avoid one of them in one try of a thousand.
const longStreak = 30

// complete calls a check until the streak is long enough, or the check fails. Only a wrong result breaks the streak, because a store
// with a rate limit never answers many reads in a row.
func (s *streak) complete(w *world.World, check func() error) error {
	for s.successes <= s.repeats {
		err := w.Untimed(check)
		if _, isWrong := errors.AsType[*world.Unmet](err); isWrong {
			s.restart()
		}
		if err != nil {
			return err
		}
		s.successes++
	}
	return nil
}

func (s *streak) restart() {
	s.repeats = max(s.repeats, 1)
	if s.successes > 0 {
		s.repeats = longStreak
	}
	s.successes = 0
}

// confirmed returns a check with a streak of its own.
func confirmed(w *world.World, check func() error) func() error {
	var s streak
	return func() error { return s.complete(w, check) }
}
