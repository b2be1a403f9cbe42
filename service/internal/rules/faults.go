package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Left returns the faults that can still happen in a state.
func (r *Rules) Left(s *State) Faults {
	if s.Spent() >= r.Budget.Together {
		return Faults{}
	}
	return Faults{max(r.Budget.Crashes-s.Used.Crashes, 0), max(r.Budget.Timeouts-s.Used.Timeouts, 0), max(r.Budget.Cancels-s.Used.Cancels, 0)}
}

// faults appends the possible faults, given the possible steps.
func (x execution) faults(moves, steps []Move) []Move {
	left := x.Left(x.s)
	for i := range x.s.Processes {
		if left.Crashes > 0 {
			moves = append(moves, Move{Kind: Crash, Process: i})
		}
		if left.Timeouts > 0 || len(x.s.Outages) > 0 {
			moves = x.failedCalls(moves, i, left.Timeouts > 0)
		}
		if left.Timeouts > 0 {
			moves = x.lostSessions(moves, i)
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
	if len(steps) == 0 {
		return moves
	}
	return append(x.holds(moves, steps), Move{Kind: Stall, Process: -1})
}

func (x execution) failedCalls(moves []Move, i int, hasBudget bool) []Move {
	for k := range x.s.Processes[i].Calls {
		if hasBudget {
			moves = append(moves, Move{Kind: Timeout, Process: i, Call: k})
		}
		moves = x.callErrors(moves, i, k, hasBudget)
	}
	return moves
}

// Ticks returns the steps that a fake can take by itself in a state.
func (r *Rules) Ticks(s *State, fake int) []history.Tick {
	return r.Table.Ticks(r.Table.Host.Fakes[fake], s.Data[fake], s.Now)
}

// applyFault makes a fault happen, and reports whether it is possible.
func (x execution) applyFault(m Move) bool {
	x.spend(m)
	x.hit(m.Process)
	switch m.Kind {
	case Crash:
		x.kill(m.Process)
		x.bootAgain(m.Process, 0, FinalTry)
	case Timeout:
		x.timeout(m.Process, x.s.Call(m))
	case Error:
		x.applyError(m)
	case LoseAck:
		x.s.Jobs[m.Job].lose()
		x.releaseAttempt(m.Job, false)
	case Tick:
		x.s.setData(m.Fake, x.Ticks(x.s, m.Fake)[m.Choice].Outcome)
	case Stall:
		return x.stall(m.Span)
	case Hold:
		x.hold(m)
	case Disconnect:
		x.loseSession(m.Process, m.Call)
	case Cancel:
		x.input(m.Process, process.Input{Kind: process.Cancel, Job: x.Jobs[m.Job].Local})
	}
	return true
}

func (x execution) spend(m Move) {
	if !x.s.IsInOutage(m) {
		x.s.Used = x.s.Used.Plus(m.Kind.Cost())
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

// hit records that a fault has reached New or the attempts that run in a process. With -1, it has reached no process.
func (x execution) hit(process int) {
	if process >= 0 {
		x.s.Processes[process].owe(AnyRetry)
	}
	for j, spec := range x.Jobs {
		if spec.Process == process && x.s.Jobs[j].Phase == Running {
			x.s.Jobs[j].Owed = AnyRetry
		}
	}
}

// maxCallsInFault is the number of open calls at which a process lets no more time pass in a fault. Each wake-up can add one.
const maxCallsInFault = 8

// passInFault lets time pass as a part of a fault, which hits the processes that wake up. This is not possible while
// a goroutine waits for a mutex, or a process has too many open calls.
func (x execution) passInFault(limit time.Duration) (possible bool) {
	if x.s.Failure != nil || x.s.hasMutexWait() || slices.ContainsFunc(x.s.Processes, func(p Process) bool { return len(p.Calls) > maxCallsInFault }) {
		return false
	}
	before := append(make([]Process, 0, 4), x.s.Processes...)
	possible = x.pass(limit)
	for i, p := range x.s.Processes {
		if !slices.Equal(p.Calls, before[i].Calls) || !slices.Equal(p.Jobs, before[i].Jobs) || p.Stopped() != before[i].Stopped() || p.NewFailure != nil {
			x.hit(i)
		}
	}
	return possible
}

// kill ends a process.
func (x execution) kill(i int) {
	p := x.s.Processes[i]
	for _, c := range p.Calls {
		x.abandon(i, c.Call)
	}
	x.endSessions(i, p.Node, nil)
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
func (x execution) timeout(i int, c process.Open) {
	until := cmp.Or(c.Deadline, Span{Length: time.Minute}.end(x.s.Now))
	passes := true
	for passes && !x.hasReached(until) {
		passes = x.passInFault(until)
	}
	x.fail(i, process.Input{Kind: process.TimeOut, Call: c.Call})
}

// stall lets time pass although steps are possible. That can outlast the visibility timeout of any message.
func (x execution) stall(span Span) (possible bool) {
	x.s.freeMessages(func(Message) bool { return true }, 0)
	span.Length = cmp.Or(span.Length, x.Assume.Settle)
	until := span.end(x.s.Now)
	for wakeUps := 1; ; wakeUps++ {
		passed := x.passInFault(until)
		if !passed || x.hasReached(until) || wakeUps == span.WakeUps || x.s.Failure != nil {
			return passed
		}
	}
}

// IsHeld reports whether time need not wait for a step. A caller still gives up on a held call in time.
func (s *State) IsHeld(m Move) bool {
	if m.Process < 0 || m.Kind > Repeat {
		return false
	}
	p := &s.Processes[m.Process]
	return p.Held || (m.Kind == Effect || m.Kind == Answer) && p.Mark(s.Call(m).Call).Held
}

// HasHolds reports whether a call or a process is held.
func (s *State) HasHolds() bool {
	return slices.ContainsFunc(s.Processes, func(p Process) bool {
		return p.Held || slices.ContainsFunc(p.Marks, func(m Mark) bool { return m.Held })
	})
}

// holds appends a Hold for each process with a possible step, and for each call.
func (x execution) holds(moves, steps []Move) []Move {
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		if !p.Held && slices.ContainsFunc(steps, func(m Move) bool { return m.Process == i }) {
			moves = append(moves, Move{Kind: Hold, Process: i, Call: All})
		}
		for k, c := range p.Calls {
			if !c.Late && !c.Expired && !p.Mark(c.Call).Held {
				moves = append(moves, Move{Kind: Hold, Process: i, Call: k})
			}
		}
	}
	return moves
}

func (x execution) hold(m Move) {
	p := &x.s.Processes[m.Process]
	x.s.freeMessages(func(held Message) bool { return held.Process == m.Process }, 0)
	if m.Call == All {
		p.Held = true
		return
	}
	mark := p.Mark(x.s.Call(m).Call)
	mark.Held = true
	mark.Parked = false
	p.setMark(mark)
}

// releaseHold makes a held step end the pause, and the hold of its process.
func (x execution) releaseHold(m Move) {
	if x.s.IsHeld(m) {
		x.s.Processes[m.Process].Held = false
		x.s.endPause()
	}
}

// An outage is one fault that outlasts the retries of a client. While it lasts, further calls can fail in the same way
// at no cost. It ends when one of them takes effect instead, so it needs no move of its own.

// Outage is a failure of a fake that goes on.
type Outage struct {
	Fake, Choice int
	Calls        int // that have failed in it
}

// Reaches reports whether a call can fail in the outage.
func (o Outage) Reaches(c *process.Call) bool {
	return c.Fake == o.Fake && slices.Contains(c.Failures, o.Choice)
}

// Outages are those that last now.
type Outages []Outage

// of returns the index of the outage that has paid for a move, or -1.
func (all Outages) of(s *State, m Move) int {
	if m.Kind != Error {
		return -1
	}
	return slices.IndexFunc(all, func(o Outage) bool { return o.Fake == s.Call(m).Fake && o.Choice == m.Choice })
}

// IsInOutage reports whether a move is an Error that an outage has paid for.
func (s *State) IsInOutage(m Move) bool { return s.Outages.of(s, m) >= 0 }

// IsRare reports whether a move is an Error other than a reset or one of Fake.Errors.
func (r *Rules) IsRare(s *State, m Move) bool {
	return m.Kind == Error && r.Table.Host.Fakes[s.Call(m).Fake].IsRare(m.Choice)
}

func (x execution) failureOf(m Move) fake.Failure {
	return x.Table.Host.Fakes[x.s.Call(m).Fake].Failure(m.Choice)
}

// callErrors appends the Errors of an open call: all if there is a budget, and otherwise those of outages.
func (x execution) callErrors(moves []Move, i, call int, hasBudget bool) []Move {
	p := &x.s.Processes[i]
	mark := p.Mark(p.Calls[call].Call)
	for _, choice := range mark.Call.Failures {
		m := Move{Kind: Error, Process: i, Call: call, Choice: choice}
		f := x.failureOf(m)
		isOnTime := f.Before == f.After || f.After && mark.Answer != nil || f.Before && mark.Answer == nil && !mark.Begun
		if isOnTime && (hasBudget || x.s.IsInOutage(m)) {
			moves = append(moves, m)
		}
	}
	return moves
}

// applyError makes a call fail.
func (x execution) applyError(m Move) {
	f := x.failureOf(m)
	c := x.s.Call(m).Call
	if f.Lasts {
		x.prolongOutage(m)
	}
	x.passMoment()
	in := process.Input{Kind: process.Reset, Call: c, Choice: m.Choice}
	if !f.Before && !f.After {
		x.fail(m.Process, in)
		return
	}
	p := &x.s.Processes[m.Process]
	if !f.Before && c.Traits.Has(fake.Exact) { // otherwise the process has it
		in.Answer = p.Mark(c).Answer
	}
	p.setMark(Mark{Call: c})
	x.input(m.Process, in)
}

// prolongOutage starts an outage, or counts one more call in it.
func (x execution) prolongOutage(m Move) {
	s := x.s
	k := s.Outages.of(s, m)
	s.Outages = slices.Clone(s.Outages)
	if k < 0 {
		k = len(s.Outages)
		s.Outages = append(s.Outages, Outage{Fake: s.Call(m).Fake, Choice: m.Choice})
	}
	s.Outages[k].Calls++
	if s.Outages[k].Calls >= x.Assume.OutageCalls {
		s.Outages = slices.Delete(s.Outages, k, k+1)
	}
}

// endOutages ends the outages that a call has got through.
func (x execution) endOutages(c *process.Call) {
	if len(x.s.Outages) > 0 {
		x.s.Outages = slices.DeleteFunc(slices.Clone(x.s.Outages), func(o Outage) bool { return o.Reaches(c) })
	}
}
