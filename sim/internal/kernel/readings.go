package kernel

import (
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// Epoch is the date at which the time of a kernel is 0.
var Epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Readings says how the clocks that programs read differ from the time of the kernel, apart from their drift.
type Readings struct {
	Wall  [plan.MaxNodes + 1]time.Duration // by how much the wall clock of each machine is ahead
	ticks int64
}

// Tick advances all clocks by a nanosecond, so that a program never measures that a change of its disk has taken no time. Timers are
// not affected, so those that were due together still race. Nothing else ticks, because tests can compare times exactly.
func (k *Kernel) Tick() {
	if !k.IsV1 {
		k.ticks++
	}
}

// uptime is what the monotonic clocks show at the start.
const uptime = time.Hour

// Read implements bubble.Clocks.
func (k *Kernel) Read(node *bubble.Node, local int64) (wall, monotonic int64) {
	local += k.ticks
	if !k.IsV1 {
		monotonic = local - Epoch.UnixNano() + int64(uptime)
	}
	return local + int64(k.Wall[k.processes[node.ID].Machine]), monotonic
}

// Monotonic returns what the monotonic clock of the running goroutine shows.
func (k *Kernel) Monotonic() time.Duration {
	return time.Since(Epoch) - k.Wall[k.Current().Machine] + uptime
}
