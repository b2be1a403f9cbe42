package kernel

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Blocked is a goroutine that does not run.
type Blocked struct {
	Thread bubble.Thread
	Since  time.Duration // its last turn

	process *Process
	turn    int64 // orders the goroutines
}

// noteTurn records that a task has had its turn. The runtime cannot list the goroutines of a process.
func (k *Kernel) noteTurn(t *task) {
	if !k.ListsBlocked {
		return
	}
	if hasEnded := len(t.thread.Stack()) == 0; hasEnded {
		delete(k.blocked, t.thread)
		return
	}
	k.blocked[t.thread] = Blocked{t.thread, k.now, t.process, k.Work}
}

// Blocked returns the goroutines of a machine in the order of their last turns, except for those of Waiters.
func (k *Kernel) Blocked(machine int) (all []Blocked) {
	isWaiter := map[bubble.Thread]bool{}
	for _, l := range k.locks.all {
		for _, c := range l.waitingClaims() {
			isWaiter[c.task.thread] = true
		}
	}
	for _, b := range k.blocked { //tidy:unordered they are sorted
		if b.process.Machine == machine && !b.process.IsDead && !isWaiter[b.Thread] {
			all = append(all, b)
		}
	}
	slices.SortFunc(all, func(a, b Blocked) int { return cmp.Compare(a.turn, b.turn) })
	return all
}
