package rules

import (
	"errors"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// steps appends the possible steps.
func (x execution) steps(moves []Move) []Move {
	if i := x.s.Chooser(); i >= 0 {
		return x.options(moves, i)
	}
	before := len(moves)
	for i := range x.s.Processes {
		p := &x.s.Processes[i]
		for k, c := range p.Calls {
			switch mark := p.Mark(c.Call); {
			case mark.Answer != nil:
				moves = append(moves, Move{Kind: Answer, Process: i, Call: k})
				if c.Expired && !mark.Parked && !x.takesNothing(c.Call) {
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
		case x.isDue(j) && x.canBegin(j):
			moves = append(moves, Move{Kind: Begin, Process: spec.Process, Job: j})
		}
	}
	moves = x.runs(x.disconnects(moves), false)
	if len(moves) == before {
		return x.runs(moves, true)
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
	if c.Traits.Has(fake.Exact) {
		return x.Machine.MustWait(p.Node, c, x.s.Data[c.Fake], x.s.Now)
	}
	o, _ := x.outcome(p, c)
	return o.Waits(x.s.Data[c.Fake])
}

func (x execution) effect(i int, c *process.Call) {
	p := &x.s.Processes[i]
	if p.Open(c).Late {
		x.s.endPause()
	}
	before := x.s.Data[c.Fake]
	o, next := x.outcome(p, c)
	x.s.setData(c.Fake, o)
	mark := p.Mark(c)
	expiredWhileParked := mark.Parked && p.Open(c).Expired // only because it was parked, so it must not give up now
	p.setMark(Mark{Call: c, Answer: o.Answer, Begun: o.Answer == nil, Parked: o.Answer != nil && expiredWhileParked, Held: mark.Held})
	x.endOutages(c)
	if c.Traits.Has(fake.Receives) {
		x.s.giveMessages(i, c, before)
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

func (x execution) giveUp(i int, c *process.Call) {
	in := process.Input{Kind: process.GiveUp, Call: c}
	if x.s.Processes[i].HasLost(c) {
		in.Kind = process.Reset
	}
	x.fail(i, in)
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
		mark := p.Mark(how.Call)
		p.setMark(Mark{Call: how.Call, Answer: mark.Answer, Begun: mark.Begun})
	case how.Kind == process.GiveUp && x.takesNothing(how.Call):
		p.setMark(Mark{Call: how.Call})
	default:
		x.abandon(i, how.Call)
	}
	x.setNode(i, next)
}

// boot starts a process, with a Boot that lacks its time.
func (x execution) boot(in process.Input) {
	x.s.Processes[in.Job] = Process{Life: in.Life}
	x.passMoment()
	in.Time = x.s.Now
	x.setNode(in.Job, x.step(nil, in))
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
			x.s.Processes[i].Queues |= 1 << c.Fake
		default:
			job := &x.s.Jobs[x.JobOf(i, c.Call)]
			job.Queues |= 1 << c.Fake
			job.Received = job.Phase == Running
		}
	}
}
