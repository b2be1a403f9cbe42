package rules

import (
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// steps appends the possible steps.
func (x execution) steps(moves []Move) []Move {
	if i := x.s.Chooser(); i >= 0 {
		return threads{x}.options(moves, i)
	}
	before := len(moves)
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for k, c := range p.Calls {
			switch mark := p.Mark(c.Call); {
			case mark.Answer != nil:
				moves = append(moves, Move{Kind: Answer, Process: i, Call: k})
				if c.Expired && !mark.Parked && !(queues{x}).takesNothing(c.Call) {
					moves = append(moves, Move{Kind: GiveUp, Process: i, Call: k})
				}
			case c.Expired && (!mark.Parked || c.Late), p.HasLost(c.Call):
				moves = append(moves, Move{Kind: GiveUp, Process: i, Call: k})
			case c.Late: // see lateEffects
			case !x.mustWait(p, c.Call):
				moves = append(moves, Move{Kind: Effect, Process: i, Call: k})
			case c.Expired:
				moves = append(moves, Move{Kind: GiveUp, Process: i, Call: k})
			}
		}
	}
	for j, spec := range x.Jobs {
		switch {
		case x.hasReturned(j):
			moves = append(moves, Move{Kind: End, Process: spec.Process, Job: j})
		case x.isDue(j) && x.s.Processes[spec.Process].Built:
			moves = append(moves, Move{Kind: Begin, Process: spec.Process, Job: j})
		}
	}
	moves = threads{x}.runs(x.disconnects(moves), false)
	if len(moves) == before {
		return threads{x}.runs(moves, true)
	}
	return moves
}

// outcome returns what an open call would do now, and the history of its process after that. The
// function of a call that is not Exact can assign to its caller's variables, so running it is an input.
func (x execution) outcome(p *Process, c *process.Call) (history.Outcome, *history.Node) {
	data := x.s.Data[c.Fake]
	if c.Traits.Has(fake.Exact) {
		return x.Table.Exact(p.Node, c, data, x.s.Now), p.Node
	}
	next := x.step(p.Node, process.Input{Kind: process.Effect, Call: c, Data: data})
	return history.Outcome{Effect: next.Effect, Failure: next.Failure}, next
}

func (x execution) mustWait(p *Process, c *process.Call) bool {
	o, _ := x.outcome(p, c)
	return o.Waits(x.s.Data[c.Fake])
}

func (x execution) effect(i int, c *process.Call) {
	p := &x.s.Processes[i]
	if p.Open(c).Late {
		x.s.endRest()
	}
	o, next := x.outcome(p, c)
	x.s.setData(c.Fake, o)
	expiredInVain := p.Mark(c).Parked && p.Open(c).Expired // only because it was held, so it must not give up now
	p.setMark(Mark{Call: c, Answer: o.Answer, Parked: o.Answer != nil && expiredInVain})
	if c.Traits.Has(fake.Receives) && o.Answer != nil && o.Answer.Err == nil {
		queues{x}.hold(i, c)
	}
	x.setNode(i, next)
}

func (x execution) answer(i int, c *process.Call) {
	p := &x.s.Processes[i]
	answer := p.Mark(c).Answer
	if c.Job != process.Background && errors.Is(answer.Err, fake.ErrConflict) {
		job := &x.s.Jobs[x.JobOf(i, c)]
		job.Conflict = job.Phase == Running
	}
	if !c.Traits.Has(fake.Exact) {
		answer = nil // the process has it
	}
	p.setMark(Mark{Call: c})
	x.input(i, process.Input{Kind: process.Answer, Call: c, Answer: answer})
}

// fail makes a call return an error, or the reader of its connection give up.
func (x execution) fail(i int, how process.Input) {
	if x.s.Failure != nil {
		return
	}
	p := &x.s.Processes[i]
	next := x.step(p.Node, how)
	switch {
	case next.Open(how.Call).Overdue:
		p.setMark(Mark{Call: how.Call, Answer: p.Mark(how.Call).Answer})
	case how.Kind == process.GiveUp && queues{x}.takesNothing(how.Call):
		p.setMark(Mark{Call: how.Call})
	default:
		x.abandon(i, how.Call)
	}
	x.setNode(i, next)
}

// abandon makes a stray of a call that loses its caller, if it is still on its way, or at a remote server.
func (x execution) abandon(i int, c *process.Call) {
	p := &x.s.Processes[i]
	mark := p.Mark(c)
	switch {
	case mark.Answer != nil || c.Traits.Has(fake.ReadOnly) || p.HasLost(c) || x.s.Failure != nil:
	case !mark.Arrived || c.IsRemote():
		x.addStray(p.Node, c)
	default:
		x.Met |= WaiterDropped
	}
	p.setMark(Mark{Call: c})
}

func (x execution) addStray(n *history.Node, c *process.Call) {
	x.s.Strays = append(slices.Clip(x.s.Strays), Stray{n, c, x.s.Abandoned})
	x.s.Abandoned++
}

// LateOutcome returns what a stray does to some data at a time. Its function sees its caller's
// variables as they were before the call was abandoned.
func (r *Rules) LateOutcome(s Stray, data *fake.Data, now time.Duration) history.Outcome {
	if s.Call.Traits.Has(fake.Exact) {
		return r.Table.Exact(s.Node, s.Call, data, now)
	}
	next := r.merged(r.Table.Step(s.Node, process.Input{Kind: process.LateEffect, Call: s.Call, Data: data, Time: now}, s.Node.Around...))
	if next.Mutex == process.Stuck && now > s.Node.Now {
		r.Met |= MutexStoppedClock
		return r.LateOutcome(s, data, s.Node.Now)
	}
	return history.Outcome{Effect: next.Effect, Failure: next.Failure}
}

// Changes reports whether a stray changes some data at a time, or fails.
func (r *Rules) Changes(s Stray, data *fake.Data, now time.Duration) bool {
	o := r.LateOutcome(s, data, now)
	return o.Data != data || o.Failure != nil
}

// landings appends the effects of strays. One that changes nothing is the same as none, and the end of a session is a step.
func (x execution) landings(moves []Move) []Move {
	for _, stray := range x.s.Strays {
		if !stray.EndsSession() && x.Changes(stray, x.s.Data[stray.Call.Fake], x.s.Now) {
			moves = append(moves, Move{Kind: Land, Process: -1, Call: stray.Number})
		}
	}
	return moves
}

func (x execution) land(stray Stray) {
	o := x.LateOutcome(stray, x.s.Data[stray.Call.Fake], x.s.Now)
	x.s.setData(stray.Call.Fake, o)
	x.s.Strays = slices.DeleteFunc(slices.Clone(x.s.Strays), func(other Stray) bool {
		if other == stray {
			return o.Answer != nil // otherwise it continues
		}
		isDropped := stray.EndsSession() && stray.sharesSession(other)
		if isDropped {
			x.Met |= StrayDropped
		}
		return isDropped
	})
	x.s.endRest()
}

// boot starts a process.
func (x execution) boot(i, life int) {
	x.s.Processes[i] = Process{Life: life}
	clock{x}.tick()
	in := process.Input{Kind: process.Boot, Job: i, Life: life, Time: x.s.Now}
	if x.Merge != nil && !x.Table.Host.Habits().Identity { // nothing in a process depends on these numbers then
		in.Job = x.Jobs[i].Group
		in.Life = 0
	}
	x.setNode(i, x.step(nil, in))
}

// input gives a process an input, unless the execution has failed.
func (x execution) input(i int, in process.Input) {
	if x.s.Failure == nil {
		x.setNode(i, x.step(x.s.Processes[i].Node, in))
	}
}

func (x execution) setNode(i int, n *history.Node) {
	before := x.s.Processes[i].Node
	x.s.Processes[i].Node = n
	x.s.fail(n.Failure)
	if before != nil {
		x.endSessions(i, before, n.Sessions)
	}
	for _, c := range n.Calls {
		switch {
		case !c.Traits.Has(fake.Receives) || n.Failure != nil:
		case c.Job == process.Background:
			x.Met |= BackgroundReceived
		default:
			job := &x.s.Jobs[x.JobOf(i, c.Call)]
			job.Queues |= 1 << c.Fake
			job.Received = job.Phase == Running
		}
	}
}

// JobOf returns the index of the job that has made a call in a process, or -1.
func (t *Test) JobOf(process int, c *process.Call) int {
	return slices.IndexFunc(t.Jobs, func(j JobSpec) bool { return j.Process == process && j.Local == c.Job })
}
