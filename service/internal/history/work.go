package history

import (
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Work is an amount of computation. It is counted, and not measured, so it is the same on every machine. The unit is about a
// microsecond.
type Work int64

// What things cost.
const (
	startWork    Work = 60   // a new process
	inputWork    Work = 6    // an input
	clientFactor Work = 8    // for both, if the process has real clients
	tickFactor   Work = 8    // for a tick under caulk check, whose hook sees each operation
	commandWork  Work = 100  // a command to an engine
	queryWork    Work = 1000 // a property that asks engines
	sessionWork  Work = 3000 // one in a session, which the engine must restore with its data
)

// Meter counts the work of the tables of one test.
type Meter struct {
	Work       Work
	hasClients bool
}

// ChargeProperty counts a property that reads new data.
func (m *Meter) ChargeProperty() {
	m.Work += inputWork
	if m.hasClients {
		m.Work += queryWork
	}
}

// chargeCommand counts a command. An engine restores nothing to see that one still has to wait.
func (m *Meter) chargeCommand(r *fake.Request, waits bool) {
	m.hasClients = true
	if r.Session == "" || waits {
		m.Work += commandWork
	} else {
		m.Work += sessionWork
	}
}

// account charges the work of a table to its meter.
type account struct{ *Table }

// chargeRun counts the start of processes, their inputs, and the ticks while they sleep.
func (t account) chargeRun(starts, inputs int, sleep time.Duration) {
	w := Work(starts)*startWork + Work(inputs)*inputWork
	if t.Meter.hasClients {
		w *= clientFactor
	}
	ticks := Work(t.Host.TicksPerHour * max(sleep, 0).Hours())
	if t.Host.Control != nil {
		ticks *= tickFactor
	}
	t.Meter.Work += w + ticks
}

// chargeReplay counts a new process that gets a history, which can be nil.
func (t account) chargeReplay(n *Node) {
	inputs := 0
	var sleep time.Duration
	for ; n != nil && n.Parent != nil; n = n.Parent {
		inputs++
		sleep += n.Now - n.Parent.Now
	}
	t.chargeRun(1, inputs, sleep)
}

// chargeStep counts a history when Step returns it for the first time. That takes a replay, unless it continues the last
// such history, or only time passes in it. Whether it really did depends on timing, because of lookAhead.
func (t account) chargeStep(n *Node) {
	if n.isCharged || n == t.void {
		return
	}
	n.isCharged = true
	parent := n.Parent
	var sleep time.Duration
	if parent != nil {
		sleep = n.Now - parent.Now
	}
	if n.Quiet && t.Host.TicksPerHour*sleep.Hours() < 1 && t.Host.Control == nil { // under caulk check, all else is slower
		t.Meter.Work += inputWork
		if parent == t.charged {
			t.charged = n
		}
		return
	}
	if parent == nil || parent != t.charged {
		t.chargeReplay(parent)
	}
	t.chargeRun(0, 1, sleep)
	t.charged = n
	if n.Input.Kind == process.LateEffect {
		t.charged = nil
	}
}
