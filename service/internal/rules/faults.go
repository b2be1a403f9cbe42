package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// The limits of faults in which time passes.
const (
	stallWakeUps = 4 // a stall can end at each of the first wake-ups, and after them only at rungs
	MaxWakeUps   = 8 // in one stall or timeout; each can add an open call
)

// faults contains the rules for faults.
type faults struct{ execution }

// Left returns the faults that can still happen in a state.
func (r *Rules) Left(s *State) Faults {
	if s.spent() >= r.MaxFaults || s.Raced {
		return Faults{}
	}
	return Faults{r.Faults.Crashes - s.Used.Crashes, r.Faults.Timeouts - s.Used.Timeouts, r.Faults.Cancels - s.Used.Cancels}
}

// list appends the possible faults.
func (x faults) list(moves []Move, atRest bool) []Move {
	left := x.Left(x.s)
	if left.Total() == 0 {
		return moves
	}
	if x.inIdleTurn() {
		x.Met |= LoopWithoutFaults
		return moves
	}
	for i, p := range x.s.Processes {
		if left.Crashes > 0 {
			moves = append(moves, Move{Kind: Crash, Process: i})
		}
		for k := 0; left.Timeouts > 0 && k < len(p.Calls); k++ {
			moves = append(moves, Move{Kind: Timeout, Process: i, Call: k})
			for choice := range 1 + len(x.Table.Host.Fakes[p.Calls[k].Fake].Errors) {
				moves = append(moves, Move{Kind: Error, Process: i, Call: k, Choice: choice})
			}
		}
		if left.Timeouts > 0 && p.Mutex != process.NoMutex {
			x.Met |= MutexStoppedClock
		}
		if left.Timeouts > 0 {
			moves = conns(x).lostSessions(moves, i)
		}
	}
	for j, spec := range x.Jobs {
		if left.Timeouts > 0 && x.hasReturned(j) && !spec.NoRetry {
			moves = append(moves, Move{Kind: LoseAck, Process: spec.Process, Job: j})
		}
		if left.Cancels > 0 && x.Attempt(x.s, j).Running {
			moves = append(moves, Move{Kind: Cancel, Process: spec.Process, Job: j})
		}
	}
	if left.Timeouts == 0 {
		return moves
	}
	for f := range x.s.Data {
		for k := range x.Ticks(x.s, f) {
			moves = append(moves, Move{Kind: Tick, Process: -1, Fake: f, Choice: k})
		}
	}
	stalls := len(x.Ladder) + stallWakeUps
	if x.Clock == NoClock {
		stalls = 1
	}
	for k := 0; !atRest && k < stalls; k++ {
		moves = append(moves, Move{Kind: Stall, Process: -1, Choice: k})
	}
	return moves
}

// inIdleTurn reports whether only loops run that change nothing, and none is about to. Most such turns have neither faults nor late calls.
func (x faults) inIdleTurn() bool { return x.s.Rest.Idle && !x.anyCallWrites() }

func (x faults) anyCallWrites() bool {
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for _, c := range p.Calls {
			if p.Mark(c.Call).Answer != nil {
				continue
			}
			if o, _ := x.outcome(p, c.Call); o.Data != x.s.Data[c.Fake] {
				return true
			}
		}
	}
	return false
}

// Ticks returns the steps that a fake can take by itself in a state.
func (r *Rules) Ticks(s *State, fake int) []history.Tick {
	return r.Table.Ticks(r.Table.Host.Fakes[fake], s.Data[fake], s.Now, r.Ladder)
}

// apply makes a fault happen, and reports whether it is possible.
func (x faults) apply(m Move) bool {
	x.spend(m.Kind)
	x.hit(m.Process)
	switch m.Kind {
	case Crash:
		x.crash(m.Process)
	case Timeout:
		x.timeout(m.Process, x.s.Call(m))
	case Error:
		c := x.s.Call(m).Call
		clock(x).tick()
		x.fail(m.Process, process.Input{Kind: process.Reset, Call: c, Choice: m.Choice})
	case LoseAck:
		queues(x).drop(m.Job)
		x.s.Jobs[m.Job].repeat()
		x.release(m.Job)
	case Tick:
		x.s.setData(m.Fake, x.Ticks(x.s, m.Fake)[m.Choice].Outcome)
	case Stall:
		queues(x).dropAll()
		return x.stall(m.Choice)
	case Disconnect:
		conns(x).loseSession(m.Process, m.Call)
	case Cancel:
		x.input(m.Process, process.Input{Kind: process.Cancel, Job: x.Jobs[m.Job].Local})
	}
	return true
}

func (x faults) spend(k Kind) {
	switch k {
	case Crash:
		x.s.Used.Crashes++
	case Cancel:
		x.s.Used.Cancels++
	default:
		x.s.Used.Timeouts++
	}
	x.s.endRest()
	for j := range x.s.Jobs {
		if x.s.Jobs[j].Phase != Done {
			x.s.Jobs[j].Owed = max(x.s.Jobs[j].Owed, LastTry)
		}
	}
}

// hit records that a fault has reached the attempts that run in a process.
func (x faults) hit(process int) {
	for j, spec := range x.Jobs {
		if spec.Process == process && x.s.Jobs[j].Phase == Running {
			x.s.Jobs[j].Owed = AnyRetry
		}
	}
}

// pass lets time pass as a part of a fault, which hits the processes that wake up. This is not possible while
// a goroutine waits for a mutex.
func (x faults) pass(limit time.Duration) (possible bool) {
	if x.s.Failure != nil {
		return false
	}
	if slices.ContainsFunc(x.s.Processes, func(p Process) bool { return p.Mutex != process.NoMutex }) {
		x.Met |= MutexStoppedClock
		return false
	}
	before := append(make([]Process, 0, 4), x.s.Processes...)
	possible = clock(x).pass(limit)
	for i, p := range x.s.Processes {
		if !slices.Equal(p.Calls, before[i].Calls) || !slices.Equal(p.Jobs, before[i].Jobs) || p.Stopped() != before[i].Stopped() {
			x.hit(i)
		}
	}
	return possible
}

func (x faults) crash(i int) {
	p := x.s.Processes[i]
	for _, c := range p.Calls {
		x.abandon(i, c.Call)
	}
	x.endSessions(i, p.Node, nil)
	for j, spec := range x.Jobs {
		job := &x.s.Jobs[j]
		if spec.Process != i || job.Phase != Running {
			continue
		}
		queues(x).drop(j)
		if spec.NoRetry {
			*job = Job{Phase: Done, Queues: job.Queues, Turns: job.Turns}
		} else {
			job.repeat()
		}
	}
	for k, f := range x.Table.Host.Fakes {
		if f.Crash == nil {
			continue
		}
		o := x.Table.Crash(f, x.s.Data[k], x.s.Now, x.Ladder, process.Name(i, p.Life))
		if o.Data != x.s.Data[k] {
			x.Met |= CrashChangedData
		}
		x.s.setData(k, o)
	}
	x.boot(i, p.Life+1)
}

// timeout stalls until a call's deadline, or for a minute if it has none. Then the call fails.
func (x faults) timeout(i int, c process.Open) {
	until := cmp.Or(c.Deadline, clock(x).after(x.s.Now, time.Minute, time.Minute))
	passes := x.Clock != NoClock
	for n := 0; passes && n < MaxWakeUps && x.s.Now < until; n++ {
		passes = x.pass(until)
	}
	if passes && x.s.Now < until {
		x.Met |= DelayCut
	}
	x.fail(i, process.Input{Kind: process.TimeOut, Call: c.Call})
}

// stall lets time pass until it has stopped choice+1 times, at a rung or at one of the first wake-ups.
func (x faults) stall(choice int) (possible bool) {
	from := x.s.Now
	rung, wakeUps := 0, 0
	for rung+min(wakeUps, stallWakeUps) <= choice {
		if rung == len(x.Ladder) {
			return false
		}
		until := clock(x).after(from, x.Ladder[rung], x.Ladder[rung])
		passed := x.pass(until)
		switch {
		case !passed:
			return false
		case x.s.Now >= until:
			rung++
		case wakeUps == MaxWakeUps:
			x.Met |= DelayCut
			return false
		default:
			wakeUps++
		}
	}
	return true
}
