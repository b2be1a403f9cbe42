package history

import (
	"slices"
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
	clientFactor Work = 8    // for these and a turn, if the process has real clients
	tickFactor   Work = 8    // for a tick under caulk check, whose hook sees each operation
	countWork    Work = 2    // for counting a tick
	switchWork   Work = 15   // from one retained process to another
	turnWork     Work = 15   // of a retained process, which advances its clock or takes one input
	commandWork  Work = 100  // a command to an engine
	countedWork  Work = 500  // a command or a property, if an engine counts the work of its server
	queryWork    Work = 1000 // a property that asks engines
	sessionWork  Work = 3000 // one in a session, which the engine must restore with its data, unless it counts that itself
)

// operationsPerWork is how many operations of a tick cost one unit under caulk check.
const operationsPerWork = 2

// Meter counts the work of the tables of one test.
type Meter struct {
	Work       Work
	Longest    Work // of the replays so far
	hasClients bool
	leaks      int          // see chargeLeak
	accounts   []*fake.Fake // whose accounts are open
}

// openAccount prepares for a command to a fake.
func (m *Meter) openAccount(f *fake.Fake) {
	if f.Accountant != nil && !slices.Contains(m.accounts, f) {
		m.accounts = append(m.accounts, f)
		f.Accountant.OpenAccount()
	}
}

// ChargeProperty counts a property that reads new data.
func (m *Meter) ChargeProperty() {
	m.Work += inputWork
	if len(m.accounts) > 0 {
		m.Work += countedWork
	} else if m.hasClients {
		m.Work += queryWork
	}
}

// chargeCommand counts a command. An engine restores nothing to see that one still has to wait.
func (m *Meter) chargeCommand(r *fake.Request, waits bool) {
	m.hasClients = true
	switch a := r.Fake.Accountant; {
	case a != nil:
		m.Work += countedWork + Work(a.TakeWork())
	case r.Session == "" || waits:
		m.Work += commandWork
	default:
		m.Work += sessionWork
	}
}

// chargeRun counts what a process does, and the ticks while it sleeps.
func (t *Table) chargeRun(w Work, sleep time.Duration) {
	if t.Meter.hasClients {
		w *= clientFactor
	}
	ticks := Work(t.Host.TicksPerHour * max(sleep, 0).Hours())
	t.Meter.Work += w + ticks*t.tickWork()
}

// tickWork returns the work of one tick. In most, a goroutine only looks at something. But a client and a server that both run in
// the process exchange whole requests.
func (t *Table) tickWork() Work {
	if t.Host.Control != nil {
		return max(tickFactor, Work(t.Host.OperationsPerTick/operationsPerWork))
	}
	return 1
}

// chargeReplay counts a new process that gets a history, which can be nil.
func (t *Table) chargeReplay(n *Node) {
	before := t.Meter.Work
	t.chargeRun(startWork, 0)
	if n != nil {
		t.chargeRest(n.boot, n, 0)
	}
	t.Meter.Longest = max(t.Meter.Longest, t.Meter.Work-before)
	if t.Host.Leaks {
		t.Meter.chargeLeak()
	}
}

// chargeLeak counts a replay that leaves goroutines behind. Each garbage collection and each stack dump visits all of them, so the
// cost of one grows with their number. An effort thus bounds their memory, too.
func (m *Meter) chargeLeak() {
	const free = 2000
	m.leaks++
	m.Work += Work(max(m.leaks-free, 0))
}

// chargeRest counts the inputs that lead from one history to another, in a process whose clock can have advanced.
func (t *Table) chargeRest(from, to *Node, advanced time.Duration) {
	var inputs Work
	for n := to; n != from; n = n.Parent {
		inputs++
	}
	t.chargeRun(inputs*inputWork, to.Now-max(from.Now, advanced))
	t.Meter.Work += Work(to.extraTicks-from.extraTicks) * t.tickWork()
}

// chargeSwitch counts that a retained process takes the place of the live one, and gets the rest of a history.
func (t *Table) chargeSwitch(live, next cursor, n *Node) {
	if next.at == nil {
		t.chargeReplay(n)
		return
	}
	if next.at != live.at {
		t.Meter.Work += switchWork
	}
	t.chargeRest(next.at, n, next.advanced)
}

// chargeInput counts a new input of a retained process, in which that sleeps for some time.
func (t *Table) chargeInput(sleep time.Duration) {
	t.chargeRun(turnWork+inputWork, sleep)
}

// chargeAdvance counts that a retained process advances its clock. Its clients have nothing to do.
func (t *Table) chargeAdvance(sleep time.Duration) {
	t.Meter.Work += turnWork
	t.chargeRun(0, sleep)
}

// chargeStep counts a history when Step returns it for the first time. That takes a replay, unless it continues the last
// such history, or only time passes in it. Whether it really did depends on timing, because a process can be ended meanwhile.
func (t *Table) chargeStep(n *Node) {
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
	t.chargeRun(inputWork, sleep)
	t.charged = n
	if n.Input.Kind == process.LateEffect {
		t.charged = nil
	}
}
