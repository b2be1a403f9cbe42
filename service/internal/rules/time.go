package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Pause is the time since the last Begin, End, pending event, held step or fault.
type Pause struct {
	Length  time.Duration // without what spans have added to get to a round time
	Polling bool          // only loops run, and they change nothing
	Over    bool          // this is the end of the test
}

func (s *State) endPause() {
	s.Pause = Pause{}
	for i := range s.Processes {
		s.Processes[i].Loops = nil
	}
}

// waits appends the Wait, unless one of the possible steps or a pending event must come first.
func (x execution) waits(moves, steps []Move) []Move {
	isUrgent := func(m Move) bool { return !x.s.IsHeld(m) }
	switch length := x.s.Pause.Length; {
	case x.s.Pause.Over || slices.ContainsFunc(steps, isUrgent):
	case len(steps) > 0 && length >= x.longestHold():
	case length >= x.Assume.Settle && (x.anyWaits(Lost) || x.areMessagesDue()):
	default:
		return append(moves, Move{Kind: Wait, Process: -1, Job: -1})
	}
	return moves
}

// longestHold returns the pause that ends a hold, just before everything would count as settled.
func (x execution) longestHold() time.Duration { return x.Assume.Settle - time.Millisecond }

// wait lets time pass. It reports whether that is possible.
func (x execution) wait(span Span, patience Patience) (possible bool) {
	polls := loops{x, patience}
	limit := x.pauseLimit()
	isHolding := x.s.HasHolds() && len(x.steps(nil)) > 0
	if isHolding {
		limit = min(limit, x.longestHold())
	}
	x.checkMutexes()
	span.Length = min(cmp.Or(span.Length, limit), limit)
	span = polls.shorten(span)
	if span.Length > x.s.Pause.Length && x.s.Failure == nil {
		x.extendPause(span, polls)
	}
	if isHolding && (x.s.Failure == &history.SleepsWithMutex || x.s.hasMutexWait()) {
		return false
	}
	if x.s.Pause.Length >= x.Assume.Settle {
		x.s.Outages = nil
	}
	x.endBackoffs()
	if x.s.Failure == nil && x.failedNew() < 0 && !x.isAwaited() && x.s.Pause.Length >= x.lastPause() && len(x.steps(nil)) == 0 {
		x.endTest()
	}
	return true
}

// pauseLimit returns how long the pause can get in one Wait.
func (x execution) pauseLimit() time.Duration {
	limit := x.lastPause()
	if x.isAwaited() {
		limit = x.Assume.Settle
	}
	for _, job := range x.s.Jobs {
		limit = min(limit, cmp.Or(job.Backoff, limit))
	}
	return min(limit, x.s.Pause.Length.Truncate(x.Assume.Settle)+x.Assume.Settle)
}

// isAwaited reports whether a job or a message waits for the pause to get longer.
func (x execution) isAwaited() bool {
	return len(x.s.Messages) > 0 || x.anyWaits(Lost) || x.anyWaits(Failed) ||
		slices.ContainsFunc(x.s.Jobs, func(j Job) bool { return j.Backoff > 0 })
}

// lastPause returns the length of the pause before the end.
func (x execution) lastPause() time.Duration {
	switch {
	case x.unfinishedJob() >= 0:
		return x.Assume.Forever
	case x.s.HasLoops(): // so that they make a turn after everything has settled
		return 2 * x.Assume.Settle
	}
	return x.Assume.Settle
}

// extendPause lets time pass until the pause is as long as a span, or something new can happen.
func (x execution) extendPause(span Span, polls loops) {
	until := span.end(x.s.Now - x.s.Pause.Length)
	for {
		x.markArrived()
		before := slices.Clone(x.s.Processes)
		from := x.s.Now
		x.mustPass(until)
		if x.s.Failure != nil {
			return
		}
		isCut := polls.countTurns(before)
		if isCut || x.hasReached(until) {
			x.s.Pause.Length = span.Length
			x.recordWait()
			polls.grantTurns()
			return
		}
		x.s.Pause.Length = min(x.s.Pause.Length+x.s.Now-from, span.Length-1)
		if x.s.IsLastChance() || x.failedNew() >= 0 || slices.ContainsFunc(x.steps(nil), polls.isNew) {
			return
		}
	}
}

// markArrived marks the calls that wait at their fakes.
func (x execution) markArrived() {
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for _, c := range p.Calls {
			if mark := p.Mark(c.Call); !mark.Parked && !mark.Held && !p.Held && !c.Late {
				p.setMark(Mark{Call: c.Call, Begun: mark.Begun, Arrived: true})
			}
		}
	}
}

func (s *State) hasMutexWait() bool {
	return slices.ContainsFunc(s.Processes, func(p Process) bool { return p.Mutex != process.NoMutex })
}

// checkMutexes fails if a goroutine waits for a mutex that no answer can release.
func (x execution) checkMutexes() {
	for _, p := range x.s.Processes {
		switch {
		case p.Mutex == process.NoMutex:
		case p.Mutex == process.Deadlocked:
			x.s.violate(process.NoPanic, "deadlock: every job waits for a mutex that another one holds, or that was never released")
		case len(p.Calls) == 0 || x.s.Pause.Length > x.Assume.Settle:
			x.s.fail(&history.SleepsWithMutex)
		default:
			x.s.Met |= MutexStoppedClock
		}
	}
}

// unfinishedJob returns a job that runs, or that would if its New had returned; or -1.
func (x execution) unfinishedJob() int {
	for j, job := range x.s.Jobs {
		waitsForNew := (job.Phase == Lost || job.Phase == Failed) && !x.canBegin(j)
		if job.Phase == Running || waitsForNew || x.isDue(j) {
			return j
		}
	}
	return -1
}

func (x execution) endTest() {
	j := x.unfinishedJob()
	x.checkDeadlocks(j)
	if j < 0 {
		x.checkConsumers()
		x.s.Pause.Over = x.s.Failure == nil
		return
	}
	x.checkMutexes()
	name := x.Jobs[j].Name
	p := x.s.Processes[x.Jobs[j].Process]
	isOwn := func(job int) bool { return job == x.Jobs[j].Local || !p.Built }
	for _, c := range p.Calls {
		if isOwn(c.Job) {
			x.s.violate(process.Ends, fmt.Sprintf("%s waits for ever: %s", name, c.Text))
		}
	}
	for _, l := range p.Loops {
		if isOwn(l.Job) && l.Turns > x.Assume.LoopTurns {
			x.s.violate(process.Ends, fmt.Sprintf("%s calls %s.%s for ever", name, x.Table.Host.Fakes[l.Fake].Name, l.Method))
		}
	}
	x.s.violate(process.Ends, explained(fmt.Sprintf("a job is blocked: %s has no open call, and has not returned for %s", name, x.foreverText()), p))
}

func (x execution) foreverText() string {
	const month = 30 * 24 * time.Hour
	if x.Assume.Forever >= month {
		return "a month"
	}
	return x.Assume.Forever.String()
}

// passMoment lets a microsecond pass, so that two attempts never read the same time.
func (x execution) passMoment() {
	if next := x.s.Now + time.Microsecond; !x.hasReached(next) {
		x.mustPass(next)
	}
}

func (x execution) hasReached(t time.Duration) bool { return x.s.Now >= x.Machine.Clock(t) }

// mustPass is pass where the test cannot continue otherwise.
func (x execution) mustPass(limit time.Duration) {
	passed := x.pass(limit)
	if !passed {
		x.s.fail(&history.SleepsWithMutex)
	}
}

// pass lets time pass until a limit, the first wake-up of a process, or the expiry of a stray. It returns false, and
// changes nothing, if the clock of a process gets stuck before.
func (x execution) pass(limit time.Duration) bool {
	if x.hasReached(limit) || x.s.Failure != nil {
		x.age()
		return true
	}
	limit = x.firstWakeUp(x.untilExpiry(limit))
	next := append(make([]*history.Node, 0, 4), make([]*history.Node, len(x.s.Processes))...)
	stop := limit
	for i, p := range x.s.Processes {
		if p.Node == nil { // it is about to boot
			continue
		}
		next[i] = x.step(p.Node, process.Input{Kind: process.Pass, Time: limit})
		if next[i].Now > x.s.Now { // it is 0 if the clock got stuck
			stop = min(stop, next[i].Now)
		}
	}
	for i, p := range x.s.Processes {
		if p.Node != nil && next[i].Now != stop {
			next[i] = x.step(p.Node, process.Input{Kind: process.Pass, Time: stop})
		}
		if p.Node != nil && next[i].Mutex == process.Stuck {
			x.s.Met |= MutexStoppedClock
			return false
		}
	}
	x.s.Now = stop
	x.dropExpiredStrays()
	x.age()
	for i, n := range next {
		if n != nil {
			x.setNode(i, n)
		}
	}
	return true
}

// firstWakeUp lowers a limit to the first wake-up if the table can tell that. No process then has to go back in time.
func (x execution) firstWakeUp(limit time.Duration) time.Duration {
	all := make([]*history.Node, 0, 4)
	for _, p := range x.s.Processes {
		if p.Node != nil {
			all = append(all, p.Node)
		}
	}
	return x.Table.FirstWakeUp(limit, all)
}

// age changes the data of the fakes that depend on the time.
func (x execution) age() {
	for k, f := range x.Table.Host.Fakes {
		if f.Age != nil {
			x.s.setData(k, x.Table.Age(f, x.s.Data[k], x.s.Now))
		}
	}
}
