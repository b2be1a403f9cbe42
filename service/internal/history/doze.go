package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/process"
)

// Time passes for all processes until the first wakes up. One that has slept beyond that is useless, because no clock goes back.
// So kept processes take turns: each dozes for as long as no other has a timer. That is a part of the Pass which follows, and
// adds no history.

// sleep is what is known about a history without further inputs.
type sleep struct {
	until time.Duration // it does not wake up before this time; 0 if nothing is known
	wakes bool          // it does then
}

// FirstWakeUp returns a limit for the Pass of some histories with which the first wakes up at the same time as with
// the given one. It is that time, if the table keeps processes and knows their timers.
func (t *Table) FirstWakeUp(limit time.Duration, all []*Node) time.Duration {
	for t.Keeps() && !t.Host.Processes.Alone && len(all) > 1 && t.err == nil {
		slices.SortStableFunc(all, func(a, b *Node) int { return cmp.Compare(a.sleep.until, b.sleep.until) })
		first, second := all[0].sleep, all[1].sleep
		switch {
		case first.until == 0 || first.until >= limit:
			return limit
		case first.wakes:
			return min(limit, process.RoundUp(first.until))
		}
		keeper{t}.doze(all[0], min(limit, process.RoundUp(second.until))-1)
	}
	return limit
}

// doze extends what is known about the sleep of a history up to a time.
func (t keeper) doze(n *Node, until time.Duration) {
	var known sleep
	t.at(n, process.Input{Kind: process.Pass, Time: until}, func(p *process.Process) {
		t.takeLogs()
		known.until, known.wakes = process.Timers{Process: p}.Doze(until)
		t.live.logs = append(t.live.logs, t.takeLogs()...)
	})
	n.sleep = known
	if known.wakes {
		until = known.until
	}
	account(t).chargeDoze(until - max(n.Now, t.live.dozed))
	t.live.dozed = until
}
