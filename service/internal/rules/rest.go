package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// The limits of a rest.
const (
	forEver = 30 // times the longest delay, after which a job that still runs never ends

	IdleTurns    = 2   // of a loop without a change of data, before it is parked
	BusyTurns    = 10  // of any loop
	PatientTurns = 100 // instead of both, while a job runs; it has no faults after BusyTurns idle ones
)

// rest contains the rules for the time in which no step is possible.
type rest struct{ execution }

// waits appends the ways in which time can pass. Last tries come one at a time, in any order, so that none fails because of another.
func (x rest) waits(moves []Move) []Move {
	before := len(moves)
	for j, job := range x.s.Jobs {
		if job.Phase == Last {
			moves = append(moves, Move{Kind: Wait, Process: -1, Job: j})
		}
	}
	switch lastTries := len(moves) - before; {
	case lastTries == 0:
		moves = append(moves, Move{Kind: Wait, Process: -1, Job: -1})
	case lastTries > 1 && x.s.Used.Total() == 1 && !x.s.Raced: // among more faults, races would almost double the work
		moves = append(moves, Move{Kind: Wait, Process: -1, Job: -1, Choice: Race})
	}
	if x.canPostpone() {
		moves = append(moves, Move{Kind: Wait, Process: -1, Job: -1, Choice: Postpone})
	}
	return moves
}

// The choices of a Wait, besides 0. Each matters only if the Wait gets to the end of the rung that it concerns.
const (
	Postpone = 1 // messages stay hidden for one more rung
	Race     = 2 // all jobs that wait for their last tries have an extra try, together; no fault follows
)

// canPostpone reports whether the next rung is one after which messages can return for the first time, but need
// not. Without a clock, that matters only for their order with a job that cannot begin earlier.
func (x rest) canPostpone() bool {
	if x.s.Returns > 0 || queues(x).rung()+1 >= len(x.Ladder) || len(queues(x).returning()) == 0 {
		return false
	}
	if x.Clock == NoClock && !slices.ContainsFunc(x.s.Jobs, func(j Job) bool { return j.Phase == Late }) {
		return false
	}
	rung, _ := x.lowestRung()
	return rung == queues(x).rung()
}

// wait lets time pass, rung by rung, until something can happen or the test is over.
func (x rest) wait(m Move) {
	x.s.Dropped = 0
	for x.s.Failure == nil {
		x.checkMutexes()
		rung, anyWaits := x.lowestRung()
		if !anyWaits && x.isOver() {
			x.end()
			return
		}
		if x.s.Rest.Until == 0 {
			x.s.Rest.Until = clock(x).after(x.s.Now, x.length(rung), x.Ladder[min(rung, len(x.Ladder)-1)])
		}
		complete := x.passRung()
		if !complete || x.s.Failure != nil {
			return
		}
		postpones := m.Choice == Postpone
		if postpones {
			x.s.Postponed++
		}
		x.climb(rung, anyWaits, m)
		if postpones || x.s.Failure != nil || len(x.repeats(x.steps(nil))) > 0 || x.strayCanLand() {
			return
		}
	}
}

// strayCanLand reports whether a late call can take effect now, or a stray would change something. Without a
// clock, it could do the same before the rest.
func (x rest) strayCanLand() bool {
	if x.Clock == NoClock {
		return false
	}
	return conns(x).lateEffects(nil) != nil || slices.ContainsFunc(x.s.Strays, func(stray Stray) bool {
		return x.Changes(stray, x.s.Data[stray.Call.Fake], x.s.Now)
	})
}

// checkMutexes fails if a goroutine waits for a mutex that no answer can release.
func (x rest) checkMutexes() {
	for _, p := range x.s.Processes {
		switch {
		case p.Mutex == process.NoMutex:
		case p.Mutex == process.Deadlocked:
			x.s.violate(process.NoPanic, "deadlock: every job waits for a mutex that another one holds, or that was never released")
		case len(p.Calls) == 0 || x.s.Rest.Calm > len(x.Ladder):
			x.s.fail(&history.SleepsWithMutex)
		default:
			x.Met |= MutexStoppedClock
		}
	}
}

// length returns the time from the end of the rung before to the end of this one. All rungs above the
// ladder are as long as the whole ladder.
func (x rest) length(rung int) time.Duration {
	if rung == 0 || rung >= len(x.Ladder) {
		return x.Ladder[min(rung, len(x.Ladder)-1)]
	}
	return x.Ladder[rung] - x.Ladder[rung-1]
}

// lowestRung returns the lowest rung for which a job or a hidden message waits. If none waits, it
// returns the next rung towards the end.
func (x rest) lowestRung() (rung int, anyWaits bool) {
	var rungs []int
	for _, job := range x.s.Jobs {
		if job.Phase == Repeated || job.Phase == Late || job.Phase == Last {
			rungs = append(rungs, int(job.Rung))
		}
	}
	if len(queues(x).returning()) > 0 {
		rungs = append(rungs, queues(x).rung())
	}
	if len(rungs) == 0 {
		return x.s.Rest.Calm, false
	}
	return slices.Min(rungs), true
}

// climb ends a rung for all that have waited for it.
func (x rest) climb(rung int, anyWaits bool, wait Move) {
	x.s.Rest.Until = 0
	idle, busy := x.turnLimits()
	x.s.updateLoops(func(l *Loop) { // each loop gets a whole turn at the new time
		l.Idle = min(l.Idle, idle-1)
		l.Turns = min(l.Turns, busy-1)
	})
	if !anyWaits {
		x.s.Rest.Calm++
		return
	}
	for j := range x.s.Jobs {
		switch job := &x.s.Jobs[j]; {
		case int(job.Rung) != rung:
		case job.Phase == Repeated && rung+1 < len(x.Ladder):
			job.Rung++
		case job.Phase == Repeated, job.Phase == Late, j == wait.Job:
			job.Phase = Due
			job.Rung = 0
		case job.Phase == Last && wait.Choice == Race:
			*job = Job{Phase: Due, Owed: LastTry}
			x.s.Raced = true
		}
	}
	if returning := queues(x).returning(); len(returning) > 0 && queues(x).rung() == rung {
		queues(x).returnMessages(returning)
	}
}

// unfinished returns a job that runs, or that is due but whose New has not returned; or -1.
func (x rest) unfinished() int {
	for j, job := range x.s.Jobs {
		if job.Phase == Running || x.isDue(j) {
			return j
		}
	}
	return -1
}

// isOver reports whether enough time has passed with no job or message waiting for it.
func (x rest) isOver() bool {
	rungs := len(x.Ladder)
	if x.unfinished() >= 0 {
		rungs += forEver
	} else if slices.ContainsFunc(x.s.Processes, func(p Process) bool { return len(p.Loops) > 0 }) {
		rungs++ // so that loops make a turn after the last rung
	}
	return x.s.Rest.Calm >= rungs
}

func (x rest) end() {
	j := x.unfinished()
	x.checkDeadlocks(j)
	if j < 0 {
		x.s.Rest.Over = true
		return
	}
	name := x.Jobs[j].Name
	p := x.s.Processes[x.Jobs[j].Process]
	isOwn := func(job int) bool { return job == x.Jobs[j].Local || !p.Built }
	for _, c := range p.Calls {
		if isOwn(c.Job) {
			x.s.violate(process.Ends, fmt.Sprintf("%s waits for ever: %s", name, c.Text))
		}
	}
	for _, l := range p.Loops {
		if isOwn(l.Job) && l.Turns > BusyTurns {
			x.s.violate(process.Ends, fmt.Sprintf("%s calls %s.%s for ever", name, x.Table.Host.Fakes[l.Fake].Name, l.Method))
		}
	}
	x.s.violate(process.Ends, explained(fmt.Sprintf("a job is blocked: %s has no open call, and has not returned for a month", name), p))
}
