package reference

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// execution is one execution. Its Faults are those that are left.
type execution struct {
	Test
	outcome Outcome
	choose  func(n int) int

	mu        sync.Mutex // run holds it, except while it waits for the service
	wakeUps   chan struct{}
	start     time.Time
	data      State // without Results
	processes []*process
	jobs      []*job
	attempts  int
	calls     []*call // the open ones
	strays    []*call
	sessions  []*session // until their ends
	rest      rest
	returns   int  // of hidden messages, since the queue has shrunk
	postponed int  // rungs after which they have not returned for the first time
	dropped   bool // a fault has taken messages from a worker, since the last rest
	injected  int  // faults
	raced     bool // jobs have had an extra try together
	freeTicks bool // the test allows timeouts
	violated  string
	abandoned bool // the last move has turned out to be impossible
}

func (x *execution) run() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.setUp()
	defer x.tearDown()
	for x.violated == "" {
		x.record()
		moves := x.moves()
		if len(moves) == 0 {
			return
		}
		moves[x.choose(len(moves))]()
		if x.abandoned {
			return
		}
		x.settle()
	}
	x.outcome.Violated[x.violated] = true
}

func (x *execution) setUp() {
	x.start = time.Now()
	x.wakeUps = make(chan struct{}, 1)
	x.freeTicks = x.Faults.Timeouts > 0
	for range x.Messages {
		x.data.Queue.publish()
	}
	for code, spec := range x.Jobs {
		for range spec.Times {
			if !x.OneProcess || x.processes == nil {
				x.processes = append(x.processes, x.boot())
			}
			x.jobs = append(x.jobs, &job{Job: spec, code: code, process: len(x.processes) - 1})
		}
	}
}

func (x *execution) record() {
	s := x.data
	for i, c := range s.Cells {
		s.Cells[i] = c.Anonymous()
	}
	for i, j := range x.jobs {
		if j.phase == done {
			s.Results[i] = j.result
		}
	}
	x.outcome.States[s] = true
	if x.rest.over {
		x.outcome.Ends[s] = true
	}
}

func (x *execution) violate(property string) { x.violated = cmp.Or(x.violated, property) }

// moves returns all that can happen next.
func (x *execution) moves() []func() {
	moves := x.steps()
	atRest := len(moves) == 0
	if atRest && !x.rest.over {
		moves = append(moves, resting{x}.wait)
	}
	moves = append(moves, x.repeats()...)
	if (resting{x}).canReturnAtOnce() {
		moves = append(moves, resting{x}.showMessages)
	}
	for i, c := range x.strays {
		if c.changes(x.data) {
			moves = append(moves, func() {
				x.effect(c)
				if c.served {
					x.strays = slices.Delete(x.strays, i, i+1)
				}
				x.rest = rest{}
			})
		}
	}
	faults := injector{x}.faults(atRest)
	if len(faults) > 0 { // as one alternative, so that samples have late faults, too
		moves = append(moves, func() { injector{x}.inject(faults[x.choose(len(faults))]) })
	}
	return moves
}

func (x *execution) steps() (steps []func()) {
	for _, c := range x.calls {
		takesNothing := c.Method == Receive && x.returns > 0 // it takes no message if it gives up
		switch {
		case c.served:
			steps = append(steps, func() { x.answer(c) })
			if c.ctx.Err() != nil && !takesNothing {
				steps = append(steps, func() { x.fail(c, c.ctx.Err()) })
			}
		case c.isLost():
			steps = append(steps, func() { x.fail(c, fake.ErrReset) })
		case c.ctx.Err() != nil && takesNothing:
			steps = append(steps, func() {
				c.err = c.ctx.Err()
				x.reply(c)
			})
		case c.ctx.Err() != nil:
			steps = append(steps, func() { x.fail(c, c.ctx.Err()) })
		case !c.mustWait(x.data):
			steps = append(steps, func() { x.effect(c) })
		}
	}
	for _, j := range x.jobs {
		switch {
		case j.phase == running && j.attempt.returned:
			steps = append(steps, func() { x.end(j) })
		case x.isDue(j) && x.processes[j.process].service != nil:
			steps = append(steps, func() { x.begin(j) })
		}
	}
	return append(steps, x.disconnects()...)
}

func (x *execution) effect(c *call) {
	before := x.data.Queue.len()
	c.value, c.err = c.apply(&x.data)
	c.served = !errors.Is(c.err, fake.ErrContinue)
	if c.Method == Receive && c.err == nil && slices.Contains(x.calls, c) {
		c.attempt.holds = true
	}
	if x.data.Queue.len() < before {
		x.returns = 0
		x.postponed = 0
	}
}

func (x *execution) answer(c *call) {
	if c.attempt.job != nil && errors.Is(c.err, fake.ErrConflict) {
		c.attempt.job.attempt.conflict = true
	}
	x.reply(c)
}

// fail makes a call return an error, before or after its effect.
func (x *execution) fail(c *call, err error) {
	if !c.served && (!c.waited || c.Command != nil) && !c.isLost() {
		x.strays = append(x.strays, c)
	}
	c.value = 0
	c.err = err
	x.reply(c)
}

func (x *execution) reply(c *call) {
	x.calls = slices.DeleteFunc(x.calls, func(other *call) bool { return other == c })
	close(c.done)
}
