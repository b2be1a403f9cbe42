package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// faults contains the rules for faults.
type faults struct{ execution }

// Left returns the faults that can still happen in a state.
func (r *Rules) Left(s *State) Faults {
	if s.Spent() >= r.Budget.Together {
		return Faults{}
	}
	return Faults{max(r.Budget.Crashes-s.Used.Crashes, 0), max(r.Budget.Timeouts-s.Used.Timeouts, 0), max(r.Budget.Cancels-s.Used.Cancels, 0)}
}

// list appends the possible faults, given the possible steps.
func (x faults) list(moves, steps []Move) []Move {
	left := x.Left(x.s)
	for i := range x.s.Processes {
		if left.Crashes > 0 {
			moves = append(moves, Move{Kind: Crash, Process: i})
		}
		if left.Timeouts > 0 || len(x.s.Outages) > 0 {
			moves = x.failedCalls(moves, i, left.Timeouts > 0)
		}
		if left.Timeouts > 0 {
			moves = conns(x).lostSessions(moves, i)
		}
	}
	for j, spec := range x.Jobs {
		if left.Timeouts > 0 && jobs(x).hasReturned(j) && !spec.NoRetry {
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
	if len(steps) == 0 {
		return moves
	}
	return append(holds(x).list(moves, steps), Move{Kind: Stall, Process: -1})
}

func (x faults) failedCalls(moves []Move, i int, hasBudget bool) []Move {
	for k := range x.s.Processes[i].Calls {
		if hasBudget {
			moves = append(moves, Move{Kind: Timeout, Process: i, Call: k})
		}
		moves = failures(x).list(moves, i, k, hasBudget)
	}
	return moves
}

// Ticks returns the steps that a fake can take by itself in a state.
func (r *Rules) Ticks(s *State, fake int) []history.Tick {
	return r.Table.Ticks(r.Table.Host.Fakes[fake], s.Data[fake], s.Now)
}

// apply makes a fault happen, and reports whether it is possible.
func (x faults) apply(m Move) bool {
	x.spend(m)
	x.hit(m.Process)
	switch m.Kind {
	case Crash:
		x.kill(m.Process)
		restarts(x).bootAgain(m.Process, 0, FinalTry)
	case Timeout:
		x.timeout(m.Process, x.s.Call(m))
	case Error:
		failures(x).apply(m)
	case LoseAck:
		x.s.Jobs[m.Job].lose()
		jobs(x).release(m.Job, false)
	case Tick:
		x.s.setData(m.Fake, x.Ticks(x.s, m.Fake)[m.Choice].Outcome)
	case Stall:
		return x.stall(m.Span)
	case Hold:
		holds(x).hold(m)
	case Disconnect:
		conns(x).loseSession(m.Process, m.Call)
	case Cancel:
		x.input(m.Process, process.Input{Kind: process.Cancel, Job: x.Jobs[m.Job].Local})
	}
	return true
}

func (x faults) spend(m Move) {
	switch {
	case x.s.IsInOutage(m):
	case m.Kind == Crash:
		x.s.Used.Crashes++
	case m.Kind == Cancel:
		x.s.Used.Cancels++
	default:
		x.s.Used.Timeouts++
	}
	x.s.endPause()
	for i := range x.s.Processes {
		x.s.Processes[i].owe(FinalTry)
	}
	for j := range x.s.Jobs {
		job := &x.s.Jobs[j]
		job.Extra = 0
		if job.Phase != Done {
			job.Owed = max(job.Owed, FinalTry)
		}
	}
}

// hit records that a fault has reached New or the attempts that run in a process. That can be -1.
func (x faults) hit(process int) {
	if process >= 0 {
		x.s.Processes[process].owe(AnyRetry)
	}
	for j, spec := range x.Jobs {
		if spec.Process == process && x.s.Jobs[j].Phase == Running {
			x.s.Jobs[j].Owed = AnyRetry
		}
	}
}

// crowded is the number of open calls at which a process lets no more time pass in a fault. Each wake-up can add one.
const crowded = 8

// pass lets time pass as a part of a fault, which hits the processes that wake up. This is not possible while
// a goroutine waits for a mutex, or a process is crowded.
func (x faults) pass(limit time.Duration) (possible bool) {
	if x.s.Failure != nil || x.s.hasMutexWait() || slices.ContainsFunc(x.s.Processes, func(p Process) bool { return len(p.Calls) > crowded }) {
		return false
	}
	before := append(make([]Process, 0, 4), x.s.Processes...)
	possible = clock(x).pass(limit)
	for i, p := range x.s.Processes {
		if !slices.Equal(p.Calls, before[i].Calls) || !slices.Equal(p.Jobs, before[i].Jobs) || p.Stopped() != before[i].Stopped() || p.NewFailure != nil {
			x.hit(i)
		}
	}
	return possible
}

// kill ends a process.
func (x faults) kill(i int) {
	p := x.s.Processes[i]
	for _, c := range p.Calls {
		strays(x).abandon(i, c.Call)
	}
	conns(x).endSessions(i, p.Node, nil)
	x.s.freeMessages(func(m Message) bool { return m.Process == i }, 0)
	for j, spec := range x.Jobs {
		job := &x.s.Jobs[j]
		if spec.Process != i || job.Phase != Running {
			continue
		}
		if spec.NoRetry {
			*job = Job{Phase: Done, Queues: job.Queues, Turns: job.Turns}
		} else {
			job.lose()
		}
	}
	for k, f := range x.Table.Host.Fakes {
		if f.Crash == nil {
			continue
		}
		o := x.Table.Crash(f, x.s.Data[k], x.s.Now, process.Name(i, p.Life))
		if o.Data != x.s.Data[k] {
			x.s.Met |= CrashChangedData
		}
		x.s.setData(k, o)
	}
}

// timeout stalls until a call's deadline, or for a minute if it has none, as far as time can pass. Then the call fails.
func (x faults) timeout(i int, c process.Open) {
	until := cmp.Or(c.Deadline, Span{Length: time.Minute}.end(x.s.Now))
	passes := true
	for passes && !clock(x).hasReached(until) {
		passes = x.pass(until)
	}
	x.fail(i, process.Input{Kind: process.TimeOut, Call: c.Call})
}

// stall lets time pass although steps are possible. That can outlast the visibility timeout of any message.
func (x faults) stall(span Span) (possible bool) {
	x.s.freeMessages(func(Message) bool { return true }, 0)
	span.Length = cmp.Or(span.Length, x.Assume.Settle)
	until := span.end(x.s.Now)
	for wakeUps := 1; ; wakeUps++ {
		passed := x.pass(until)
		if !passed || clock(x).hasReached(until) || wakeUps == span.WakeUps || x.s.Failure != nil {
			return passed
		}
	}
}
