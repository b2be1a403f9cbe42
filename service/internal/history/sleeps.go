package history

import (
	"cmp"
	"math"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// A process cannot tell where the clock has stopped while it slept, nor how far a Pass would have gone if it had not woken up. Random
// executions differ in both, so each would give a loop new histories, and need new replays. A table that shares sleeps returns the same
// history for all ways of sleeping from one input to the same time. TestSharedSleeps compares that with a table that does not.

// ShareSleeps makes a new table share sleeps. The Parent of what Step returns for a Pass can then differ from the given history.
func (t *Table) ShareSleeps() { t.passes = map[pass]*Node{} }

// pass is a sleep that has begun after a history, and lasts until a limit.
type pass struct {
	from  *Node
	limit time.Duration // process.Never: the sleep has ended by a wake-up
}

// fellAsleep returns a history without its last quiet inputs. It returns nil if the table does not share the sleeps after it.
func (t *Table) fellAsleep(n *Node) *Node {
	if t.passes == nil || n.quietUntil == 0 { // its goroutines spin or wait for a mutex, so each Pass can matter
		return nil
	}
	for n.Quiet && !n.hasWoken && n.Parent.quietUntil > 0 {
		n = n.Parent
	}
	return n
}

// sharedPass returns a known history that is the same as one with a further Pass, or nil.
func (t *Table) sharedPass(n *Node, limit time.Duration) *Node {
	from := t.fellAsleep(n)
	woken := t.passes[pass{from, process.Never}]
	if woken != nil && woken.Now <= limit {
		return woken
	}
	if woken != nil && woken.extraTicks == n.extraTicks {
		n.quietUntil = max(n.quietUntil, woken.Now-time.Millisecond) // the time of a wake-up is rounded up
	}
	return t.passes[pass{from, limit}]
}

// sharePass records a new history whose last input is a Pass.
func (t *Table) sharePass(n *Node) {
	from := t.fellAsleep(n.Parent)
	switch {
	case from == nil || n.Failure != nil:
	case n.Now < n.Input.Time:
		t.passes[pass{from, process.Never}] = n
	default:
		t.passes[pass{from, n.Now}] = n
	}
}

// lookAhead lets the live process sleep on after a quiet Pass, so that longer ones need no replay.
func (t *Table) lookAhead(n *Node) {
	const farthest = 40 * 24 * time.Hour
	if t.isLookingInVain || n.quietUntil >= n.Now+farthest {
		return
	}
	p := t.live.process
	t.live.at = nil
	var until time.Duration
	err := t.run(func() { until = p.SleepOn(farthest) })
	if err != nil {
		t.isLookingInVain = true
		return
	}
	n.quietUntil = until
	if !n.hasWoken && n.extraTicks == n.Parent.extraTicks {
		n.Parent.quietUntil = until
	}
}

// TooManyTicks is the failure of a step that needs more than Table.MaxTickWork. The table does not remember such a step.
var TooManyTicks = process.Failure{Property: process.Refused, Reason: "the timers of the service fire too often"}

// countTicks calls a function in a process, and charges its extra ticks. If these exceed the limit, the process is of no further use.
func (t *Table) countTicks(p *process.Process, f func()) (ticks int, isExceeded bool) {
	price := t.tickWork() + countWork
	limit := cmp.Or(int(t.MaxTickWork/price), math.MaxInt)
	ticks = p.CountExtraTicks(limit, f)
	t.Meter.Work += Work(ticks) * price
	t.HasCutSleep = t.HasCutSleep || ticks > limit
	return ticks, ticks > limit
}
