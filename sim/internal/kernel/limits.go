package kernel

import (
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
)

// maxActivity is the most wake-ups and system calls in one simulated second. A loop that sleeps for nanoseconds, or a storm of
// messages, lets time pass, but so slowly that its execution would take hours.
const maxActivity = 3_000_000

// activity counts the wake-ups and system calls of a simulated second.
type activity struct {
	count int
	until time.Duration
}

// checkLimits refuses an execution that would exhaust the machine, before a task runs. It reports whether the execution can go on.
func (k *Kernel) checkLimits(t *task) bool {
	if k.now >= k.activity.until {
		k.activity = activity{until: k.now + time.Second}
	}
	switch {
	case k.activity.count > maxActivity && !k.IsV1:
		k.host.Refuse(t.process, "an execution makes almost no progress, with millions of wake-ups and system calls in one simulated second: "+
			"look for a sleep without a unit, or for messages that multiply", t.thread.Stack())
	case bubble.LiveHeap() > k.Memory:
		k.refuseMemory(t.process, nil)
	}
	return !k.isStopped
}

func (k *Kernel) refuseMemory(p *Process, stack bubble.Stack) {
	k.LacksMemory = true
	k.host.Refuse(p, fmt.Sprintf("an execution needs more than %d MB, which is all that this machine can spare: "+
		"look for something that grows without end, or make the caches, buffers and files of the nodes smaller", k.Memory>>20), stack)
}
