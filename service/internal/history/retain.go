package history

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A table normally has one process. An execution that alternates between two then replays one of them at each switch, so its cost
// is the square of its length. A table that retains processes suspends them instead.
//
// Which histories it retains depends only on the steps that it is asked for, and so does its work. A process can be ended all the
// same, for example by another table. It is then replayed, at no charge.

// retained contains the processes of a table that wait for their next input.
type retained struct {
	all      []cursor
	onReplay func(n *Node) // only for a debugger
}

// cursor is a process with a history.
type cursor struct {
	process  *process.Process // can be nil
	at       *Node            // nil if it takes no more inputs
	advanced time.Duration    // how far its clock has advanced since, or 0; see FirstWakeUp
	logs     []string         // written meanwhile
}

// RetainProcesses makes a new table retain one process for each of the test's. Through package-level variables, these can
// change each other's statuses. So use it only if the host CanRetain, and Replay whatever matters.
func (t *Table) RetainProcesses() { t.retained = &retained{} }

// RetainForDebugger makes a new table retain all processes, so that the code of the service runs once. A history is replayed only
// if it gets a second next input, and onReplay is called before.
func (t *Table) RetainForDebugger(onReplay func(n *Node)) { t.retained = &retained{onReplay: onReplay} }

// Retains reports whether the table was told to RetainProcesses.
func (t *Table) Retains() bool { return t.retained != nil && !t.isDebugged() }

func (t *Table) isDebugged() bool { return t.retained != nil && t.retained.onReplay != nil }

// endProcesses ends all processes, so that the next one runs alone.
func (t *Table) endProcesses() {
	if t.retained != nil {
		t.Host.Processes.End()
		t.retained.all = nil
	}
	t.live = cursor{}
}

// switchTo makes the process with the most of a history the live one, before an input. If no process has any of it, that is
// the one to be replaced.
func (t *Table) switchTo(n *Node, in process.Input) {
	previous := t.live
	if previous.at != nil {
		t.retained.all = append(t.retained.all, previous)
	}
	if t.Host.Processes.Alone { // the others have been ended
		t.retained.all = slices.DeleteFunc(t.retained.all, func(c cursor) bool { return c.at != previous.at })
	}
	next := t.takeNearest(n, in)
	if next.at == nil {
		next.process = t.takeReplaced(n, in).process
	}
	t.chargeSwitch(previous, next, n)
	if next.at != n {
		next.advanced, next.logs = 0, nil
	}
	if next.process != previous.process {
		if previous.at != nil {
			t.Host.Processes.Suspend(previous.process)
		}
		t.Host.Processes.Resume(next.process)
	}
	t.live = next
}

// recordInput records that the live process has taken the last input of a history.
func (t *Table) recordInput(n *Node) {
	if t.retained != nil && n.Parent != nil {
		t.chargeInput(n.Now - max(n.Parent.Now, t.live.advanced))
	}
	t.live = cursor{process: t.live.process, at: n}
	if t.Retains() && n.Input.Kind == process.LateEffect {
		t.live.at = nil
	}
}

// takeNearest takes the process that needs the fewest inputs to get a history, and can then take one more.
func (t *Table) takeNearest(n *Node, in process.Input) cursor {
	for ; n != nil; n, in = n.Parent, n.Input {
		c := t.takeRetained(func(c cursor) bool {
			isInTime := c.advanced == 0 || in.Kind == process.Pass && in.Time >= c.advanced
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
func (t *Table) takeReplaced(n *Node, in process.Input) cursor {
	if t.isDebugged() || in.Kind == process.LateEffect { // which leaves nothing to retain
		return cursor{}
	}
	if n != nil {
		in = n.boot.Input
	}
	return t.takeRetained(func(c cursor) bool { return c.at.boot.Input.Job == in.Job })
}

// takeRetained removes a retained process that a function accepts, and returns it; or the zero cursor.
func (t *Table) takeRetained(accepts func(cursor) bool) (c cursor) {
	if i := slices.IndexFunc(t.retained.all, accepts); i >= 0 {
		c = t.retained.all[i]
		t.retained.all = slices.Delete(t.retained.all, i, i+1)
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

// Time passes for all processes until the first wakes up. One that has slept beyond that is useless, because no clock goes back.
// So retained processes take turns: each advances its clock up to the next timer of another. That is a part of the Pass which follows, and
// adds no history.

// sleep is what is known about a history without further inputs.
type sleep struct {
	until time.Duration // it does not wake up before this time; 0 if nothing is known
	wakes bool          // it does then
}

// FirstWakeUp returns a limit for the Pass of some histories with which the first wakes up at the same time as with
// the given one. It is that time, if the table retains processes and knows their timers.
func (t *Table) FirstWakeUp(limit time.Duration, all []*Node) time.Duration {
	for t.Retains() && !t.Host.Processes.Alone && len(all) > 1 && t.err == nil {
		slices.SortStableFunc(all, func(a, b *Node) int { return cmp.Compare(a.sleep.until, b.sleep.until) })
		first, second := all[0].sleep, all[1].sleep
		switch {
		case first.until == 0 || first.until >= limit:
			return limit
		case first.wakes:
			return min(limit, process.RoundUp(first.until))
		}
		t.advanceClock(all[0], min(limit, process.RoundUp(second.until))-1)
	}
	return limit
}

// advanceClock extends what is known about the sleep of a history up to a time.
func (t *Table) advanceClock(n *Node, until time.Duration) {
	var known sleep
	var isCut bool
	t.at(n, process.Input{Kind: process.Pass, Time: until}, func(p *process.Process) {
		t.takeLogs()
		_, isCut = t.countTicks(p, func() { known.until, known.wakes = p.AdvanceClock(until) })
		t.live.logs = append(t.live.logs, t.takeLogs()...)
	})
	if isCut {
		n.sleep = sleep{}
		t.live.at = nil
		return
	}
	n.sleep = known
	if known.wakes {
		until = known.until
	}
	t.chargeAdvance(until - max(n.Now, t.live.advanced))
	t.live.advanced = until
}
