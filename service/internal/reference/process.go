package reference

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"testing/synctest"
	"time"
)

// process is a process between two crashes.
type process struct {
	ctx     context.Context // ends in its crash
	cancel  func()
	service Service // nil until New returns
	woke    bool    // since time has last begun to pass
}

// attempt is an attempt at a job, or a run of New.
type attempt struct {
	number   int
	process  *process
	job      *job // nil for New
	cancel   func()
	result   Result
	returned bool
	settled  bool // all goroutines have blocked since it has returned
	conflict bool // it has got ErrConflict
	received bool // it has called Receive
	holds    bool // and has got a message, which no stall has outlasted
	sessions int  // that it has started
}

type attemptKey struct{}

type call struct {
	Request
	ctx     context.Context
	attempt *attempt
	done    chan struct{}
	waited  bool // at its fake, during a rest
	served  bool // it has had its effect
	value   int
	err     error
}

// newAttempt takes a microsecond.
func (x *execution) newAttempt(p *process, j *job) (*attempt, context.Context) {
	x.pass(x.now() + time.Microsecond)
	x.attempts++
	ctx, cancel := context.WithCancel(p.ctx)
	a := &attempt{number: x.attempts, process: p, job: j, cancel: cancel}
	return a, context.WithValue(ctx, attemptKey{}, a)
}

func (x *execution) boot() *process {
	p := &process{}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	_, ctx := x.newAttempt(p, nil)
	go func() {
		service := x.New(ctx, client{x})
		x.report(p, func() { p.service = service })
	}()
	x.settle()
	return p
}

func (x *execution) begin(j *job) {
	p := x.processes[j.process]
	a, ctx := x.newAttempt(p, j)
	j.attempt = a
	j.phase = running
	x.rest = rest{}
	go func() {
		response, err := p.service(ctx, j.code)
		x.report(p, func() {
			a.returned = true
			a.result = Result{Ended: true, Response: response}
			if err != nil {
				a.result.Err = err.Error()
			}
			if errors.Is(err, ErrRejected) {
				x.violate(Accepted)
			}
		})
	}()
}

// client is the execution as the service sees it.
type client struct{ *execution }

// Call implements Fakes.
func (x client) Call(ctx context.Context, r Request) (int, error) {
	a := ctx.Value(attemptKey{}).(*attempt)
	if err := cmp.Or(ctx.Err(), a.process.ctx.Err()); err != nil {
		return 0, err
	}
	c := &call{Request: r, ctx: ctx, attempt: a, done: make(chan struct{})}
	x.report(a.process, func() {
		x.calls = append(x.calls, c)
		x.rest.noteCall()
		if r.Method == Receive {
			a.job.worker = true
			a.received = true
		}
	})
	select {
	case <-c.done:
	case <-ctx.Done():
		x.report(a.process, x.rest.noteCall)
		<-c.done
	}
	return c.value, c.err
}

// report records a wake-up for a goroutine of the service, unless its process has crashed.
func (x *execution) report(p *process, record func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if p.ctx.Err() != nil {
		return
	}
	record()
	p.woke = true
	if len(x.wakeUps) == 0 {
		x.wakeUps <- struct{}{}
	}
}

func (x *execution) unlocked(wait func()) {
	x.mu.Unlock()
	defer x.mu.Lock()
	wait()
}

// settle lets the service run until all its goroutines block.
func (x *execution) settle() {
	x.unlocked(synctest.Wait)
	for _, j := range x.jobs {
		a := j.attempt
		if a == nil || !a.returned || a.settled {
			continue
		}
		a.settled = true
		if !slices.ContainsFunc(x.calls, func(c *call) bool { return c.attempt == a }) {
			a.cancel()
			x.unlocked(synctest.Wait)
		}
	}
	slices.SortFunc(x.calls, func(a, b *call) int { return cmp.Or(a.attempt.number-b.attempt.number, a.Site-b.Site) })
	x.sessions = slices.DeleteFunc(x.sessions, (*session).endsInVain)
	for _, s := range x.sessions {
		s.noticed = s.hasEnded()
	}
	slices.SortFunc(x.sessions, func(a, b *session) int { return cmp.Compare(a.name, b.name) })
	if len(x.wakeUps) > 0 {
		<-x.wakeUps
	}
}

// kill cuts a process off. Its goroutines run to their ends, without any effect.
func (x *execution) kill(p *process) {
	p.cancel()
	for _, c := range slices.Clone(x.calls) {
		if c.attempt.process == p {
			x.fail(c, context.Canceled)
		}
	}
}

func (x *execution) tearDown() {
	for _, p := range x.processes {
		x.kill(p)
	}
	x.unlocked(func() { time.Sleep(month * ladder[top]) })
}
