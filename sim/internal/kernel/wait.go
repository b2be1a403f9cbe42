package kernel

import (
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Queue contains goroutines that wait for something. The zero value is empty.
type Queue struct{ tasks []*task }

// Wait blocks the caller until the next Wake of a queue.
func (k *Kernel) Wait(q *Queue) {
	q.tasks = append(q.tasks, k.current)
	k.current.loop = loop{}
	k.park()
}

// Wake wakes all goroutines in a queue.
func (k *Kernel) Wake(q *Queue) {
	for _, t := range q.tasks {
		k.wake(t)
	}
	q.tasks = q.tasks[:0]
}

// Sleep blocks the caller for a span.
func (k *Kernel) Sleep(d time.Duration) {
	k.current.loop = loop{}
	k.hold(d)
}

// hold is Sleep for a goroutine that has not asked for it, and can still be in a loop that never blocks.
func (k *Kernel) hold(d time.Duration) {
	t := k.current
	k.After(d, func() { k.wake(t) })
	k.park()
}

// Yield lets other goroutines run first.
func (k *Kernel) Yield() {
	k.wake(k.current)
	k.park()
}

// preempt is Yield for a goroutine at a point.
//
// Functions of sync/atomic can be so frequent that being late at a part of them would stop a process for minutes. So they make it
// late for at most a tenth of the time.
func (k *Kernel) preempt(at Point) {
	k.switches-- // more points must not bring an execution closer to maxSwitches
	p, lag := k.current.process, k.noise.Lag
	isLimited := at.IsAtomic && !k.Legacy.UnlimitedAtomics
	if isLimited && k.now < p.onTimeUntil {
		lag = 0
	}
	isLate := k.wakeWithin(k.current, lag)
	if isLimited && isLate {
		p.onTimeUntil = k.now + 10*lag
	}
	k.park()
}

// yieldToAll lets the other goroutines run until all are blocked.
func (k *Kernel) yieldToAll() {
	k.current.priority = 0
	k.ready = append(k.ready, k.current)
	k.park()
}

// Halt blocks the caller for ever.
func (k *Kernel) Halt() { k.park() }

func (k *Kernel) park() {
	k.current.thread = bubble.Running() // a coroutine of iter.Pull runs in the turn of its caller
	bubble.Park()
}
