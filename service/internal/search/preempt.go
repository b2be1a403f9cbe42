package search

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// preemptsInVain reports whether a move is a preemption after which every execution has the same data and results as one
// without it.
func (r *round) preemptsInVain(s *rules.State, m rules.Move) bool {
	if !r.takes(LocalMoves) || !s.Preempts(m) {
		return false
	}
	// Only TryLock can see that a mutex is still held. Any other operation waits for the Unlock, or commutes with it.
	return s.Thread(m).Unlocks() && !r.assumed.triesLocks || isUndisturbed(r.rules, s, m.Process)
}

// isUndisturbed reports whether a process could get no input while its running goroutine is preempted. Other processes do
// not see its memory, so to them a preemption would look like a later last input. A crash could come before that, too.
func isUndisturbed(r *bounds.Rules, s *rules.State, i int) bool {
	preempted := *s
	preempted.Preempted++
	left := r.Left(&preempted)
	p := &s.Processes[i]
	if len(p.Ready)+len(p.Calls) > 0 || p.Choice.More || left.Cancels > 0 || left.Timeouts > 0 && r.Clock != bounds.NoClock {
		return false
	}
	for j, job := range s.Jobs {
		waits := len(s.Processes) == 1 && slices.ContainsFunc(r.Jobs[j].After, func(k int) bool { return !s.Jobs[k].Succeeded() })
		isQuiet := r.Attempt(s, j).Running || job.Phase == rules.Done && job.Queues == 0 || waits
		if r.Jobs[j].Process == i && !isQuiet {
			return false
		}
	}
	return true
}
