package sample

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/rules"
)

// A constructor can make more calls than the jobs. It would then get most of the faults, and one job would often end before
// the next process has started. So in most executions, the constructors finish first.

// isStarting reports whether a process is at a call of its constructor.
func isStarting(p rules.Process) bool { return !p.Built && len(p.Calls) > 0 }

// finishStarts makes the steps of processes whose constructors have not returned, as long as there are any.
func (x *sample) finishStarts() {
	for x.CanGoOn() && x.startMoves < longestWay {
		s := x.Last()
		x.list = x.faultless.Moves(x.list[:0], s)
		i := slices.IndexFunc(x.list, func(m rules.Move) bool {
			return m.Process >= 0 && !s.Processes[m.Process].Built && s.IsStep(m) && !s.Costs(m)
		})
		if i < 0 || !x.Make(x.list[i]) {
			return
		}
		x.startMoves++
	}
}
