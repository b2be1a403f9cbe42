package service

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
	"github.com/caulk-go/caulk/stepper"
)

// worker is a job that receives from a Queue: one turn of a loop. When all jobs have ended, messages
// can remain, for example because the worker has crashed. A real worker would handle them later. So
// properties are also evaluated in the states that follow if the workers continue without faults.
type worker struct {
	queue, process model.ID
	job            int
}

// backlog is the data of a Queue.
type backlog interface {
	left() int
	retry() bool // makes a message visible again, if none is visible
}

// tryWithoutFaults makes one run without faults. It finds the workers, and refuses a job without end
// before a search with faults becomes large.
func (w *world) tryWithoutFaults(sys model.System) {
	sys.Budgets = map[model.Budget]int{model.Restarts: 0}
	if w.Faults.Timeouts > 0 {
		sys.Budgets[model.Timeouts] = 0
	}
	w.workers = nil
	s, err := stepper.New(&sys, 0)
	if err != nil {
		return // the search returns the same error, and those below
	}
	at, _ := s.Start()
	for n := 4 * replay.MaxCalls * len(w.Jobs); n > 0 && !at.IsZero(); n-- {
		moves, _ := s.Moves(at)
		if len(moves) == 0 {
			return
		}
		at = moves[0].Next
		m, _ := moves[0].Move.Body.(replay.Message)
		k := worker{moves[0].Move.To, m.Process, m.Job}
		isKnown := slices.ContainsFunc(w.workers, func(other worker) bool { return other.queue == k.queue })
		if m.Job > 0 && m.Answer == nil && m.Name == "Receive" && w.Fakes[k.queue-1].any().isQueue() && !isKnown {
			w.workers = append(w.workers, k)
		}
	}
}

func (f *fake) isQueue() bool {
	_, isQueue := f.data.(backlog)
	return isQueue
}

// continuation is a state that follows if the workers continue.
type continuation struct {
	model.View
	story                   // what has happened
	states map[model.ID]any // those that have changed
	stuck  error            // why a message remains
}

// State returns the state of an agent.
func (l *continuation) State(id model.ID) any {
	if s, changed := l.states[id]; changed {
		return s
	}
	return l.View.State(id)
}

// handled is the property that the workers can handle all messages.
var handled = model.AtEnd("every message is handled", func(v model.View) error { return v.(*continuation).stuck })

// evaluate evaluates a property in a state. If all jobs have ended, it also evaluates an Always
// property in the states that follow, and an AtEnd property in the last of these.
func (w *world) evaluate(p model.Property, v model.View) (*continuation, error) {
	l := &continuation{View: v, story: story{w: w}, states: map[model.ID]any{}}
	check := func(v model.View) error {
		if p.Applies != nil && !p.Applies(v) {
			return nil
		}
		return p.Check(v)
	}
	if p.Kind == model.KindAtEnd {
		err := l.continueWorkers(func(model.View) error { return nil })
		return l, cmp.Or(err, check(l))
	}
	if err := check(v); err != nil || !w.isDone(v) {
		return l, err
	}
	return l, l.continueWorkers(check)
}

// maxTries limits the turns of a worker without success, for each message. A worker can give up after
// some tries, and delete the message then.
const maxTries = 10

// continueWorkers lets the workers handle the remaining messages, in a state in which all jobs have
// ended. It calls check after each call, and returns its first error.
func (l *continuation) continueWorkers(check func(v model.View) error) error {
	for turns, failed, shown := 1, 0, 0; ; turns++ {
		i := slices.IndexFunc(l.w.workers, func(k worker) bool { return l.backlog(k).left() > 0 })
		if i < 0 {
			return nil
		}
		k := l.w.workers[i]
		before := l.backlog(k).left()
		how, err := l.turn(k, check)
		if err != nil {
			return err
		}
		left := l.backlog(k).left()
		if failed++; left < before {
			failed = 0
		} else if failed == 1 {
			shown = len(l.lines)
		}
		if failed > 0 && l.w.Faults.Timeouts > 0 {
			l.tick(failed)
		}
		if failed > maxTries*left || turns > replay.MaxCalls { // workers can also send a message around in circles
			l.lines = l.lines[:shown]
			l.stuck = fmt.Errorf("a message stays in %s, however often it is delivered: %s %s", l.w.Fakes[k.queue-1].any().name, l.w.title(replay.Attempt{Job: k.job}), how)
			return nil
		}
	}
}

// tick makes one of the possible steps of the fakes, in turn: a provider that is down can come back.
func (l *continuation) tick(n int) {
	var ticks []func() bool
	for i, f := range l.w.Fakes {
		for _, t := range f.any().ticks {
			ticks = append(ticks, func() bool { return l.step(model.ID(i+1), t) })
		}
	}
	for i := range ticks {
		if ticks[(n+i)%len(ticks)]() {
			return
		}
	}
}

// step makes a step of a fake, if it is possible.
func (l *continuation) step(id model.ID, t tick) bool {
	f := l.w.Fakes[id-1].any()
	data := f.open(l.State(id).(fakeState).Data)
	if !t.do(data) {
		return false
	}
	l.addLine(f.name, "%s", t.name)
	l.states[id] = fakeState{Data: f.encode(data)}
	return true
}

// backlog returns the data of a worker's queue.
func (l *continuation) backlog(k worker) backlog {
	return l.w.Fakes[k.queue-1].any().open(l.State(k.queue).(fakeState).Data).(backlog)
}

// turn runs a worker once. It returns how the job ends.
func (l *continuation) turn(k worker, check func(v model.View) error) (how string, err error) {
	defer func() {
		if p := recover(); p != nil { // in the service
			err = fmt.Errorf("%v", p)
		}
	}()
	l.step(k.queue, tick{showsAgain, func(queue any) bool { return queue.(backlog).retry() }})
	p, s := l.w.processes[k.process], l.State(k.process).(state)
	s.Inputs = slices.Clip(s.Inputs) // a View's values are shared
	job := slices.Index(p.jobs, k.job)
	s, sent := p.handle(s, s.Jobs[job].Next().Delivery())
	for len(sent) > 0 {
		m, more := sent[0], []envelope(nil)
		if m.To == k.process {
			l.addLine(l.w.title(m.Body.Attempt), "%s: %s", m.Body, m.Body.Answer.Text)
			s, more = p.Receive(s, m)
		} else {
			l.states[m.To], more = l.w.Fakes[m.To-1].any().Receive(l.State(m.To).(fakeState), m)
		}
		l.states[k.process], sent = s, slices.Concat(sent[1:], more)
		if err := check(l); err != nil {
			return "", err
		}
	}
	if how = "ends: " + s.Jobs[job].Ended; s.Jobs[job].Runs {
		how = "waits for ever"
	}
	l.addLine(l.w.title(s.Jobs[job].Attempt), "%s", how)
	return how, nil
}
