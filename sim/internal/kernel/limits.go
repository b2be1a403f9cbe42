package kernel

import (
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// maxActivity is the most activity in one simulated second. A loop that sleeps for nanoseconds, or a storm of messages, lets time
// pass, but so slowly that its execution would take hours.
const maxActivity = 6_000_000

// activity counts wake-ups, and packets and other events of the clock, which take about three times as long.
func (k *Kernel) activity() int { return k.wakeUps + 3*k.events.added }

// second is a simulated second, with the activity before it.
type second struct {
	before int
	until  time.Duration
}

// checkLimits refuses an execution that would exhaust the machine, before a task runs. It reports whether the execution can go on.
func (k *Kernel) checkLimits(t *task) bool {
	if k.now >= k.second.until {
		k.second = second{k.activity(), k.now + time.Second}
	}
	switch {
	case k.activity()-k.second.before > maxActivity && !k.Legacy.UnlimitedActivity:
		k.host.Refuse(t.process, "an execution makes almost no progress, with millions of wake-ups or packets in one simulated second: "+
			"look for a sleep without a unit, or for messages that multiply", t.thread.Stack())
	case bubble.LiveHeap() > k.Memory:
		k.refuseMemory(t.process, nil)
	}
	return !k.isStopped
}

func (k *Kernel) refuseMemory(p *Process, stack bubble.Stack) {
	k.LacksMemory = true
	k.host.Refuse(p, fmt.Sprintf("an execution needs more than %d MB of memory: "+
		"look for something that grows without end, make the caches and files of the nodes smaller, or raise the limit with GOMEMLIMIT", k.Memory>>20), stack)
}
