package history

import (
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A table normally has one process. An execution that alternates between two then replays one of them at each switch, so its cost
// is the square of its length. A table that keeps processes suspends them instead.
//
// Which histories it keeps depends only on the steps that it is asked for, and so does its work. A process can be ended all the
// same, for example by another table. It is then replayed, at no charge.

// kept contains the processes of a table that wait for their next input.
type kept struct {
	all      []cursor
	onReplay func(n *Node) // only for a debugger
}

// cursor is a process with a history.
type cursor struct {
	process *process.Process // can be nil
	at      *Node            // nil if it takes no more inputs
	dozed   time.Duration    // how far its clock has advanced since, or 0; see FirstWakeUp
	logs    []string         // written meanwhile
}

// KeepProcesses makes a new table keep one process for each of the test's. Through package-level variables, these can
// change each other's statuses. So use it only if the host CanKeep, and Replay whatever matters.
func (t *Table) KeepProcesses() { t.kept = &kept{} }

// KeepForDebugger makes a new table keep all processes, so that the code of the service runs once. A history is replayed only
// if it gets a second next input, and onReplay is called before.
func (t *Table) KeepForDebugger(onReplay func(n *Node)) { t.kept = &kept{onReplay: onReplay} }

// Keeps reports whether the table was told to KeepProcesses.
func (t *Table) Keeps() bool { return t.kept != nil && !keeper{t}.isDebugged() }

// keeper has the methods of a table that decide which process is the live one.
type keeper struct{ *Table }

func (t keeper) isDebugged() bool { return t.kept != nil && t.kept.onReplay != nil }

// clear ends all processes, so that the next one runs alone.
func (t keeper) clear() {
	if t.kept != nil {
		t.Host.Processes.End()
		t.kept.all = nil
	}
	t.live = cursor{}
}

// switchTo makes the process with the most of a history the live one, before an input. If no process has any of it, that is
// the one to be replaced.
func (t keeper) switchTo(n *Node, in process.Input) {
	previous := t.live
	if previous.at != nil {
		t.kept.all = append(t.kept.all, previous)
	}
	if t.Host.Processes.Alone { // the others have been ended
		t.kept.all = slices.DeleteFunc(t.kept.all, func(c cursor) bool { return c.at != previous.at })
	}
	next := t.takeNearest(n, in)
	if next.at == nil {
		next.process = t.takeReplaced(n, in).process
	}
	account(t).chargeSwitch(previous, next, n)
	if next.at != n {
		next.dozed, next.logs = 0, nil
	}
	if next.process != previous.process {
		if previous.at != nil {
			t.Host.Processes.Suspend(previous.process)
		}
		t.Host.Processes.Resume(next.process)
	}
	t.live = next
}

// advanceTo records that the live process has taken the last input of a history.
func (t keeper) advanceTo(n *Node) {
	if t.kept != nil && n.Parent != nil {
		account(t).chargeInput(n.Now - max(n.Parent.Now, t.live.dozed))
	}
	t.live = cursor{process: t.live.process, at: n}
	if t.Keeps() && n.Input.Kind == process.LateEffect {
		t.live.at = nil
	}
}

// takeNearest takes the process that needs the fewest inputs to get a history, and can then take one more.
func (t keeper) takeNearest(n *Node, in process.Input) cursor {
	for ; n != nil; n, in = n.Parent, n.Input {
		c := t.take(func(c cursor) bool {
			isInTime := c.dozed == 0 || in.Kind == process.Pass && in.Time >= c.dozed
			return c.at == n && isInTime || t.isDebugged() && c.at.Parent == n && c.at.onlyWaits()
		})
		if c.at != nil {
			c.at = n
			return c
		}
	}
	return cursor{}
}

// onlyWaits reports whether the input is the Effect of a call that has to wait. That should change nothing in its process, and
// a debugger relies on it.
func (n *Node) onlyWaits() bool {
	return n.Input.Kind == process.Effect && n.Effect.Answer == nil && n.Failure == nil
}

// takeReplaced takes the process in whose place a new one gets a history and an input.
func (t keeper) takeReplaced(n *Node, in process.Input) cursor {
	if t.isDebugged() || in.Kind == process.LateEffect { // which leaves nothing to keep
		return cursor{}
	}
	if n != nil {
		in = n.boot.Input
	}
	return t.take(func(c cursor) bool { return c.at.boot.Input.Job == in.Job })
}

// take removes a kept process that a function accepts, and returns it; or the zero cursor.
func (t keeper) take(accepts func(cursor) bool) (c cursor) {
	if i := slices.IndexFunc(t.kept.all, accepts); i >= 0 {
		c = t.kept.all[i]
		t.kept.all = slices.Delete(t.kept.all, i, i+1)
	}
	return c
}

var errFrozen = errors.New("the table is frozen")

// Frozen returns a copy of the table that runs no process: each new step fails. To the rules, every call then
// has an effect, and changes its fake.
func (t *Table) Frozen() *Table {
	frozen := *t
	frozen.err = errFrozen
	frozen.effects.table = &frozen
	return &frozen
}
