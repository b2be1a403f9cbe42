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

	isOff   [plan.MaxNodes + 1]bool
	setBack [plan.MaxNodes + 1]time.Duration // what the monotonic clock of each machine has lost in power failures
}

// Tick advances all clocks by a nanosecond, so that a program never measures that a change of its disk has taken no time. Timers are
// not affected, so those that were due together still race. Nothing else ticks, because tests can compare times exactly.
func (k *Kernel) Tick() {
	if !k.Legacy.NoDiskTicks {
		k.ticks++
	}
}

const (
	uptime   = time.Hour        // what the monotonic clocks show at the start
	bootTime = 10 * time.Second // what they show when the first process starts after a power failure
)

// PowerOff makes Monotonic begin again with the next process of a machine. The readings in a time.Time go on: a program cannot store
// them, but a test can compare those of different processes.
func (k *Kernel) PowerOff(machine int) { k.isOff[machine] = !k.Legacy.KeepsUptime }

func (k *Kernel) powerOn(machine int, drift int64) {
	if k.isOff[machine] {
		k.isOff[machine] = false
		local := k.now + k.now/1e6*time.Duration(drift)
		k.setBack[machine] = uptime + local - bootTime
	}
}

// Read implements bubble.Clocks.
func (k *Kernel) Read(node *bubble.Node, local int64) (wall, monotonic int64) {
	local += k.ticks
	if !k.Legacy.NoMonotonicReading {
		monotonic = local - Epoch.UnixNano() + int64(uptime)
	}
	return local + int64(k.Wall[k.processes[node.ID].Machine]), monotonic
}

// Monotonic returns what the monotonic clock of the running goroutine shows.
func (k *Kernel) Monotonic() time.Duration {
	machine := k.Current().Machine
	return time.Since(Epoch) - k.Wall[machine] + uptime - k.setBack[machine]
}
