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

// pause contains the rules for the time that passes without a fault.
type pause struct{ execution }

// waits appends the Wait, unless one of the possible steps or a pending event must come first.
func (x pause) waits(moves, steps []Move) []Move {
	isUrgent := func(m Move) bool { return !x.s.IsHeld(m) }
	switch length := x.s.Pause.Length; {
	case x.s.Pause.Over || slices.ContainsFunc(steps, isUrgent):
	case len(steps) > 0 && length >= x.longestHold():
	case length >= x.Assume.Settle && (jobs(x).anyWaits(Lost) || messages(x).areDue()):
	default:
		return append(moves, Move{Kind: Wait, Process: -1, Job: -1}.WithPatience(x.Patience))
	}
	return moves
}

// longestHold returns the pause that ends a hold, just before everything would count as settled.
func (x pause) longestHold() time.Duration { return x.Assume.Settle - time.Millisecond }

// wait lets time pass. It reports whether that is possible.
func (x pause) wait(span Span, patience Patience) (possible bool) {
	polls := loops{x.execution, patience}
	limit := x.limit()
	isHolding := x.s.HasHolds() && len(x.steps(nil)) > 0
	if isHolding {
		limit = min(limit, x.longestHold())
	}
	x.checkMutexes()
	span.Length = min(cmp.Or(span.Length, limit), limit)
	span = polls.shorten(span)
	if span.Length > x.s.Pause.Length && x.s.Failure == nil {
		x.extend(span, polls)
	}
	if isHolding && (x.s.Failure == &history.SleepsWithMutex || x.s.hasMutexWait()) {
		return false
	}
	if x.s.Pause.Length >= x.Assume.Settle {
		x.s.Outages = nil
	}
	jobs(x).endBackoffs()
	if x.s.Failure == nil && restarts(x).failed() < 0 && !x.isAwaited() && x.s.Pause.Length >= x.lastPause() && len(x.steps(nil)) == 0 {
		x.end()
	}
	return true
}

// limit returns how long the pause can get in one Wait.
func (x pause) limit() time.Duration {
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
func (x pause) isAwaited() bool {
	return len(x.s.Messages) > 0 || jobs(x).anyWaits(Lost) || jobs(x).anyWaits(Failed) ||
		slices.ContainsFunc(x.s.Jobs, func(j Job) bool { return j.Backoff > 0 })
}

// lastPause returns the length of the pause before the end.
func (x pause) lastPause() time.Duration {
	switch {
	case x.unfinished() >= 0:
		return x.Assume.Forever
	case x.s.HasLoops(): // so that they make a turn after everything has settled
		return 2 * x.Assume.Settle
	}
	return x.Assume.Settle
}

// extend lets time pass until the pause is as long as a span, or something new can happen.
func (x pause) extend(span Span, polls loops) {
	until := span.end(x.s.Now - x.s.Pause.Length)
	for {
		x.markArrived()
		before := slices.Clone(x.s.Processes)
		from := x.s.Now
		clock(x).mustPass(until)
		if x.s.Failure != nil {
			return
		}
		isCut := polls.countTurns(before)
		if isCut || clock(x).hasReached(until) {
			x.s.Pause.Length = span.Length
			jobs(x).recordWait()
			polls.grantTurns()
			return
		}
		x.s.Pause.Length = min(x.s.Pause.Length+x.s.Now-from, span.Length-1)
		if x.s.IsLastChance() || restarts(x).failed() >= 0 || slices.ContainsFunc(x.steps(nil), polls.isNew) {
			return
		}
	}
}

// markArrived marks the calls that wait at their fakes.
func (x pause) markArrived() {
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
func (x pause) checkMutexes() {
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

// unfinished returns a job that runs, or that would if its New had returned; or -1.
func (x pause) unfinished() int {
	for j, job := range x.s.Jobs {
		waitsForNew := (job.Phase == Lost || job.Phase == Failed) && !jobs(x).canBegin(j)
		if job.Phase == Running || waitsForNew || jobs(x).isDue(j) {
			return j
		}
	}
	return -1
}

func (x pause) end() {
	j := x.unfinished()
	threads(x).checkDeadlocks(j)
	if j < 0 {
		messages(x).checkConsumers()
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
	x.s.violate(process.Ends, explained(fmt.Sprintf("a job is blocked: %s has no open call, and has not returned for %s", name, x.forever()), p))
}

func (x pause) forever() string {
	const month = 30 * 24 * time.Hour
	if x.Assume.Forever >= month {
		return "a month"
	}
	return x.Assume.Forever.String()
}
