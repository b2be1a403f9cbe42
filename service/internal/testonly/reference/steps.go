package reference

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// Execution is one execution.
type Execution struct {
	test   Test
	assume Assumptions

	mu        sync.Mutex // Execute holds it, except while it waits for the service
	wakeUps   chan struct{}
	start     time.Time
	data      State // without Results
	processes []*process
	jobs      []*job
	attempts  int
	made      map[string]int // the number of calls from each site
	calls     []*call        // the open ones
	requests  []*call        // in flight
	sessions  []*session     // until their ends
	claims    map[rune]claim // on hidden messages
	returns   returns
	pause     pause
	outages   map[Failure]int // the calls that have failed in each
	used      Faults
	violated  string
}

// move is a Move with what it does.
type move struct {
	Move
	process *process // that makes a step or a repeat; or nil
	isHeld  bool
	do      func(Span)
}

// add appends a move that takes no span.
func add(moves []move, kind Kind, of string, do func()) []move {
	return append(moves, move{Move: Move{kind, of}, do: func(Span) { do() }})
}

// addOwn appends a step or a repeat, which a hold of its process delays.
func addOwn(moves []move, p *process, kind Kind, of string, do func()) []move {
	return append(moves, move{Move{kind, of}, p, p.isHeld, func(Span) { do() }})
}

func (x *Execution) setUp() {
	x.start = time.Now()
	x.wakeUps = make(chan struct{}, 1)
	x.made = map[string]int{}
	x.outages = map[Failure]int{}
	x.claims = map[rune]claim{}
	for range x.test.Messages {
		x.data.Queue.publish()
	}
	for code, spec := range x.test.Jobs {
		for range spec.Times {
			if !x.test.OneProcess || x.processes == nil {
				x.processes = append(x.processes, x.boot(len(x.processes), 0, 0, false))
			}
			x.jobs = append(x.jobs, &job{Job: spec, index: len(x.jobs), code: code, process: len(x.processes) - 1})
		}
	}
	x.restartFailed()
}

// Status returns what the execution shows now.
func (x *Execution) Status() Status {
	s := Status{State: x.data, Now: x.now(), Pause: x.pause.length, IsEnd: x.pause.isEnd, Violated: x.violated}
	for i, c := range s.Cells {
		s.Cells[i] = c.Anonymous()
	}
	for i, j := range x.jobs {
		if j.phase == done {
			s.Results[i] = j.result
		}
	}
	return s
}

// Moves returns all that can happen next. Equal moves do the same.
func (x *Execution) Moves() (all []Move) {
	for _, m := range x.moves() {
		all = append(all, m.Move)
	}
	return all
}

// Make makes one of the Moves.
func (x *Execution) Make(chosen Move, span Span) {
	moves := x.moves()
	m := moves[slices.IndexFunc(moves, func(m move) bool { return m.Move == chosen })]
	if m.isHeld {
		m.process.isHeld = false
		x.pause = pause{}
	}
	m.do(span)
	x.settle()
	x.takeStock()
	x.restartFailed()
}

func (x *Execution) violate(property string) { x.violated = cmp.Or(x.violated, property) }

func (x *Execution) moves() []move {
	if x.violated != "" {
		return nil
	}
	steps := x.steps()
	return slices.Concat(steps, x.waits(steps), x.landings(), x.repeats(), x.messageReturns(), x.faults(steps))
}

func (x *Execution) steps() (steps []move) {
	for _, c := range x.calls {
		steps = x.addSteps(steps, c)
	}
	for _, j := range x.jobs {
		p := x.processes[j.process]
		switch {
		case j.phase == running && j.attempt.returned:
			steps = addOwn(steps, p, End, j.name(), func() { x.end(j) })
		case x.isDue(j) && x.canBegin(j):
			steps = addOwn(steps, p, Begin, j.name(), func() { x.begin(j) })
		}
	}
	return append(steps, x.sessionEnds()...)
}

func (x *Execution) addSteps(steps []move, c *call) []move {
	p := c.attempt.process
	isOver := c.ctx.Err() != nil
	takesNone := c.Method == Receive && x.returns.together > 0
	switch {
	case !c.served && c.isLost():
		return addOwn(steps, p, GiveUp, c.name, func() { x.fail(c, fake.ErrReset) })
	case !c.served && isOver && takesNone:
		return addOwn(steps, p, GiveUp, c.name, func() { x.reply(c, 0, c.ctx.Err()) })
	case isOver && !takesNone:
		steps = addOwn(steps, p, GiveUp, c.name, func() { x.fail(c, c.ctx.Err()) })
	}
	switch {
	case c.served:
		steps = append(steps, move{Move: Move{Answer, c.name}, process: p, do: func(span Span) {
			x.pass(x.now() + span.Length)
			x.answer(c)
		}})
	case !isOver && !c.mustWait(x.data):
		steps = addOwn(steps, p, Effect, c.name, func() {
			x.effect(c, c.attempt.job)
			if c.isOfCell(0) {
				clear(x.outages)
			}
		})
	default:
		return steps
	}
	steps[len(steps)-1].isHeld = p.isHeld || c.isHeld
	return steps
}

// effect applies a call. A message that it receives belongs to a job, unless that is nil.
func (x *Execution) effect(c *call, owner *job) {
	before := x.data.Queue.len()
	c.value, c.err = c.apply(&x.data)
	c.started = true
	c.served = !errors.Is(c.err, fake.ErrContinue)
	if c.Method == Receive && c.err == nil {
		x.claims[rune(c.value)] = claim{owner: owner}
	}
	if x.data.Queue.len() < before {
		x.returns = returns{}
	}
}

func (x *Execution) answer(c *call) {
	if c.attempt.job != nil && errors.Is(c.err, fake.ErrConflict) {
		c.attempt.job.attempt.conflict = true
	}
	x.reply(c, c.value, c.err)
}

// fail makes a call return an error, before or after its effect.
func (x *Execution) fail(c *call, err error) {
	if !c.served && (!c.waited || c.Command != nil) && !c.isLost() {
		request := &call{Request: c.Request, name: c.name}
		if lifetime := x.assume.RequestLifetime; c.Command != nil {
			request.expires = (x.now() + lifetime).Truncate(lifetime/15) + time.Millisecond
		}
		x.requests = append(x.requests, request)
	}
	x.reply(c, 0, err)
}

func (x *Execution) reply(c *call, value int, err error) {
	x.calls = slices.DeleteFunc(x.calls, func(other *call) bool { return other == c })
	c.value = value
	c.err = err
	close(c.done)
}

// landings returns the effects of requests in flight. One that changes nothing is no move.
func (x *Execution) landings() (moves []move) {
	for i, c := range x.requests {
		if !c.changes(x.data) {
			continue
		}
		moves = add(moves, Land, c.name, func() {
			x.effect(c, nil)
			if c.served {
				x.requests = slices.Delete(x.requests, i, i+1)
			}
			x.pause = pause{}
		})
	}
	return moves
}
