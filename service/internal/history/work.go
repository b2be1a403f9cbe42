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
	sessionWork  Work = 3000 // one in a session, which the engine must restore with its data, unless it counts that itself
)

// Meter counts the work of the tables of one test.
type Meter struct {
	Work       Work
	hasClients bool
	accounts   map[*fake.Fake]accountant
}

// accountant is an engine that counts its own work. It does so without regard to time and to earlier searches. Like those of a
// fake.Guesser, its methods must not change.
type accountant interface {
	// OpenAccount starts the count for a search.
	OpenAccount()

	// TakeWork returns the work for commands and properties since the last call.
	TakeWork() int64
}

// openAccount prepares for a command to a fake.
func (m *Meter) openAccount(f *fake.Fake) {
	a, ok := f.Guesser.(accountant)
	if !ok || m.accounts[f] != nil {
		return
	}
	if m.accounts == nil {
		m.accounts = map[*fake.Fake]accountant{}
	}
	m.accounts[f] = a
	a.OpenAccount()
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
	switch a := m.accounts[r.Fake]; {
	case a != nil:
		m.Work += commandWork + Work(a.TakeWork())
	case r.Session == "" || waits:
		m.Work += commandWork
	default:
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
