package reference

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing/synctest"
	"time"
)

// process is a process between two crashes.
type process struct {
	index, life int
	ctx         context.Context // ends in its crash
	cancel      func()
	service     Service // nil until New returns
	hasFailed   bool    // its New has
	isHit       bool    // by a fault
	isOwed      bool    // a final try of its New
	woke        bool    // since time has last begun to pass
	isHeld      bool
	sessions    map[*job]int // that each job has started
}

func (p *process) name() string { return fmt.Sprint("process ", p.index) }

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
	hit      bool // by a fault
}

type attemptKey struct{}

type call struct {
	Request
	name    string // such as "job 0 get@3 #2": the second call of that job from that site
	ctx     context.Context
	attempt *attempt
	done    chan struct{}
	expires time.Duration // of a request in flight; or 0
	isHeld  bool
	waited  bool // at its fake, while time passed without a fault
	started bool // it has had an effect, and may continue
	served  bool // it has had its effect
	value   int
	err     error
}

// newAttempt takes a microsecond.
func (x *Execution) newAttempt(p *process, j *job) (*attempt, context.Context) {
	x.pass(x.now() + time.Microsecond)
	x.attempts++
	ctx, cancel := context.WithCancel(p.ctx)
	a := &attempt{number: x.attempts, process: p, job: j, cancel: cancel}
	return a, context.WithValue(ctx, attemptKey{}, a)
}

// boot starts a process, whose New runs after a delay.
func (x *Execution) boot(index, life int, delay time.Duration, isOwed bool) *process {
	p := &process{index: index, life: life, isOwed: isOwed, sessions: map[*job]int{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	_, ctx := x.newAttempt(p, nil)
	go func() {
		time.Sleep(delay)
		service := x.test.New(ctx, client{x})
		x.report(p, func() {
			p.service = service
			p.hasFailed = service == nil
		})
	}()
	x.settle()
	x.takeStock()
	return p
}

func (x *Execution) failedProcess() int {
	return slices.IndexFunc(x.processes, func(p *process) bool { return p.hasFailed })
}

// restartFailed deals with each New that has failed.
func (x *Execution) restartFailed() {
	for x.failedProcess() >= 0 && x.violated == "" {
		p := x.processes[x.failedProcess()]
		if !p.isHit && !p.isOwed {
			x.violate(NoPanic)
			return
		}
		x.pause = pause{}
		x.crash(p)
		if p.isHit {
			x.processes[p.index] = x.boot(p.index, p.life+1, 0, true)
		} else {
			x.processes[p.index] = x.boot(p.index, p.life+1, x.assume.Settle, x.anyHold())
		}
	}
}

func (x *Execution) anyHold() bool {
	return slices.ContainsFunc(x.calls, func(c *call) bool { return c.isHeld }) ||
		slices.ContainsFunc(x.processes, func(p *process) bool { return p.isHeld })
}

func (x *Execution) begin(j *job) {
	p := x.processes[j.process]
	a, ctx := x.newAttempt(p, j)
	j.attempt = a
	j.phase = running
	x.pause = pause{}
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
type client struct{ *Execution }

// Call implements Fakes.
func (x client) Call(ctx context.Context, r Request) (int, error) {
	a := ctx.Value(attemptKey{}).(*attempt)
	if err := cmp.Or(ctx.Err(), a.process.ctx.Err()); err != nil {
		return 0, err
	}
	c := &call{Request: r, ctx: ctx, attempt: a, done: make(chan struct{})}
	x.report(a.process, func() {
		x.calls = append(x.calls, c)
		x.noteTimer(c)
		if r.Method == Receive {
			a.job.worker = true
			a.received = true
		}
	})
	select {
	case <-c.done:
	case <-ctx.Done():
		x.report(a.process, func() { x.noteTimer(c) })
		<-c.done
	}
	return c.value, c.err
}

func (x *Execution) noteTimer(c *call) {
	x.pause.hasTimer = x.pause.hasTimer || x.pause.isPassing && !c.isHeld
}

// report records a wake-up for a goroutine of the service, unless its process has crashed.
func (x *Execution) report(p *process, record func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if p.ctx.Err() != nil {
		return
	}
	record()
	p.woke = true
	x.stopClock()
}

func (x *Execution) stopClock() {
	if len(x.wakeUps) == 0 {
		x.wakeUps <- struct{}{}
	}
}

func (x *Execution) unlocked(wait func()) {
	x.mu.Unlock()
	defer x.mu.Lock()
	wait()
}

// settle lets the service run until all its goroutines block.
func (x *Execution) settle() {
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
	if len(x.wakeUps) > 0 {
		<-x.wakeUps
	}
}

// nameCalls names the new calls. Goroutines that have run since the clock last stopped have no order but their age.
func (x *Execution) nameCalls() {
	slices.SortFunc(x.calls, func(a, b *call) int { return cmp.Or(a.attempt.number-b.attempt.number, a.Site-b.Site) })
	for _, c := range x.calls {
		if c.name != "" {
			continue
		}
		caller := c.attempt.process.name()
		if c.attempt.job != nil {
			caller = c.attempt.job.name()
		}
		site := caller + " " + c.Label()
		x.made[site]++
		c.name = fmt.Sprint(site, " #", x.made[site])
	}
}

// kill cuts a process off. Its goroutines run to their ends, without any effect.
func (x *Execution) kill(p *process) {
	p.cancel()
	for _, c := range slices.Clone(x.calls) {
		if c.attempt.process == p {
			x.fail(c, context.Canceled)
		}
	}
}

func (x *Execution) tearDown() {
	for _, p := range x.processes {
		x.kill(p)
	}
	x.unlocked(func() { time.Sleep(x.assume.Forever + x.assume.Settle + 24*time.Hour) })
}
