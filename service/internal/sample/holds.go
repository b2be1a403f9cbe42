package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A slow process does harm if it goes on while another is in the middle of the work that it has taken over. That can be a few
// seconds after a lease of any length, and priorities seldom meet it. So in some executions, a held step comes only when the
// others have changed data, and now let time pass. Further faults wait for it.

// timeHolds removes the held steps from the listed moves, or all others.
func (x *sample) timeHolds(s *rules.State) {
	isOther := func(m rules.Move) bool { return !s.IsHeld(m) && !rules.IsOptional(s, m) }
	if !slices.ContainsFunc(x.list, s.IsHeld) || !slices.ContainsFunc(x.list, isOther) {
		return
	}
	if slices.ContainsFunc(x.list, isWait) && hasWritten(x.Execution) && x.rng.IntN(2) == 0 {
		x.list = slices.DeleteFunc(x.list, func(m rules.Move) bool { return !s.IsHeld(m) })
		return
	}
	x.list = slices.DeleteFunc(x.list, s.IsHeld)
}

// hasWritten reports whether data has changed since the last wait or hold.
func hasWritten(e *judge.Execution) bool {
	i := len(e.Moves)
	for i > 0 && e.Moves[i-1].Kind != rules.Wait && e.Moves[i-1].Kind != rules.Hold {
		i--
	}
	return !slices.Equal(e.States[i].Data, e.Last().Data)
}
