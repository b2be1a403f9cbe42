package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/value"
)

// owner is an attempt at a job, or New, with all goroutines that it starts.
type owner struct {
	p              *Process
	job            int
	try            int // number of earlier attempts at the job in this process
	label          bubble.Label
	goroutine      uint64 // that of Do or New; only under caulk check
	cancel         func()
	response       any
	noticed        bool // settle has seen that it has returned
	open           int  // number of open calls
	conflicts      int  // number of answers with ErrConflict
	cancelledCalls int  // see maxCancelledCalls
	cancelledTries int  // see maxCancelledTries
	calls          int  // number of calls in the millisecond calledAt
	calledAt       time.Duration
	hasBacklog     bool // at the start of that millisecond; see Backlog
}

type ownerKey struct{}

func (o *owner) name() string {
	if o.job == Background {
		return "New"
	}
	return o.p.host.Jobs[o.p.boot.Job][o.job].Name
}

// ownerOf returns the owner of a call: by its context if that is a job's, or else by its goroutine.
// It returns nil if the caller is not in a process.
func (h *Host) ownerOf(ctx context.Context) *owner {
	p := h.current.Load()
	if p == nil || !bubble.Inside() {
		return nil
	}
	if o, ok := ctx.Value(ownerKey{}).(*owner); ok && o.p == p && o.job != Background {
		return o
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return p.owners.with(bubble.CurrentLabel())
}

// owners are those of a process. The first is New.
type owners []*owner

// with returns the owner of the goroutines with a label.
func (all owners) with(label bubble.Label) *owner {
	for _, o := range all {
		if o.label == label {
			return o
		}
	}
	return all[0]
}

// InProcess reports whether the caller, with this context, is a process of any test.
func InProcess(ctx context.Context) bool {
	return ctx.Value(ownerKey{}) != nil || bubble.Inside() && bubble.CurrentLabel() != bubble.Label{}
}

// Name returns the name of a process between two crashes.
func Name(index, life int) string { return fmt.Sprintf("%d.%d/", index+1, life) }

// Caller returns a name for the calling attempt, which starts with the Name of its process. Outside
// of a process, it returns "".
func (h *Host) Caller(ctx context.Context) string {
	o := h.ownerOf(ctx)
	if o == nil {
		return ""
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.features.Identity = true
	return fmt.Sprintf("%s%d.%d", Name(o.p.boot.Job, o.p.boot.Life), o.job+1, o.try)
}

// Respond sets Result.Value of the attempt with this context, if there is one.
func Respond(ctx context.Context, response any) {
	o, ok := ctx.Value(ownerKey{}).(*owner)
	if !ok {
		if InProcess(ctx) {
			panic(Misuse("calls Respond without the context of its job"))
		}
		return
	}
	if _, err := value.AppendKey(nil, response); err != nil {
		panic(Misuse("responds with a value that is not plain: " + err.Error()))
	}
	o.p.host.mu.Lock()
	defer o.p.host.mu.Unlock()
	o.response = value.Clone(response)
}

// start runs New.
func (p *Process) start(in Input) {
	h := p.host
	p.boot = in
	p.clock.wake = make(chan struct{}, 1)
	p.status = Status{Now: in.Time, Jobs: make([]Attempt, len(h.Jobs[in.Job]))}
	p.attempts = make([]*owner, len(p.status.Jobs))
	p.sleepUntil(in.Time)
	if h.features.Identity {
		p.bubble.Seed(uint64(in.Job+1)<<16 | uint64(in.Life))
	}
	p.startScheduler()
	o := &owner{p: p, job: Background}
	p.ctx, p.cancel = context.WithCancel(context.WithValue(context.Background(), ownerKey{}, o))
	p.ctx.Done() // makes its channel; if another process did that, cancel would end the program
	o.spawn(func() {
		if in.Delay > 0 && !outlasts(p.ctx, in.Delay) {
			return
		}
		service := h.New(constructorT{p.bubble.T, p, o})
		h.mu.Lock()
		defer h.mu.Unlock()
		p.service = service
		p.status.Built = true
	})
}

// outlasts sleeps, and reports whether a context has not ended meanwhile.
func outlasts(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// begin starts an attempt at a job.
func (p *Process) begin(job int) {
	o := &owner{p: p, job: job}
	if last := p.attempts[job]; last != nil {
		o.try = last.try + 1
	}
	ctx, cancel := context.WithCancel(context.WithValue(p.ctx, ownerKey{}, o))
	ctx.Done() // as in start
	o.cancel = cancel
	p.attempts[job] = o
	p.status.Jobs[job] = Attempt{Running: true}
	o.spawn(func() { o.finish(p.host.Jobs[p.boot.Job][job].Do(ctx, p.service)) })
}

// finish records what an attempt has returned.
func (o *owner) finish(err error) {
	p := o.p
	result := Result{Err: err, Text: "ok"}
	key := []byte{}
	if err != nil {
		result.Text = "error: " + err.Error()
		result.Expected = isExpected(err)
		key = fmt.Appendf(key, "%d %d %q %t", p.boot.Job, o.job, result.Text, result.Expected)
		for cause := err; cause != nil; cause = errors.Unwrap(cause) {
			key = fmt.Appendf(key, " %T", cause)
		}
	}
	if _, rejected := errors.AsType[*Rejection](err); rejected {
		o.fail(Accepted, o.name()+": "+err.Error())
	}
	p.host.mu.Lock()
	defer p.host.mu.Unlock()
	if p.ending != nil {
		return
	}
	key, _ = value.AppendKey(key, o.response)
	results := p.catalog.results
	if results[string(key)] == nil {
		result.ID = len(results) + 1
		result.Value = o.response
		results[string(key)] = new(result)
	}
	p.status.Jobs[o.job] = Attempt{Result: results[string(key)], Lingers: true}
}

func (o *owner) fail(property, reason string) {
	o.p.host.mu.Lock()
	defer o.p.host.mu.Unlock()
	o.p.failInService(&Failure{property, reason})
}

func (p *Process) cancelAttempt(job int) {
	p.status.Jobs[job].Lingers = false
	p.unlocked(p.attempts[job].cancel)
}

// spawn runs user code in a new goroutine.
func (o *owner) spawn(f func()) {
	p := o.p
	h := p.host
	p.owners = append(p.owners, o)
	p.running++
	go func() {
		bubble.GrowStack()
		h.mu.Lock()
		o.label = bubble.NewLabel()
		if p.scheduler != nil {
			o.goroutine, _ = bubble.Self()
			p.scheduler.TakeTurn(true)
		}
		h.mu.Unlock()

		var failure *Failure
		returned := false
		defer func() {
			if !returned {
				failure = &Failure{NoPanic, o.name() + " ends its goroutine, as t.Fatal does: return an error, or service.Reject"}
			}
			h.mu.Lock()
			defer h.mu.Unlock()
			p.running--
			p.failInService(failure)
			p.clock.wakeUp()
		}()
		failure = Guard(o.name(), f)
		returned = true
	}()
}

// constructorT is the argument of New. It lasts as long as the process, and its errors are failures
// of the process.
type constructorT struct {
	testing.TB
	p *Process
	o *owner
}

func (t constructorT) Cleanup(f func()) {
	t.p.host.mu.Lock()
	defer t.p.host.mu.Unlock()
	t.p.cleanups = append(t.p.cleanups, f)
}

func (t constructorT) Fatal(args ...any) {
	t.Error(args...)
	runtime.Goexit()
}

func (t constructorT) Context() context.Context          { return t.p.ctx }
func (t constructorT) Output() io.Writer                 { return os.Stdout } // is captured
func (t constructorT) Log(args ...any)                   { fmt.Println(args...) }
func (t constructorT) Logf(format string, args ...any)   { fmt.Printf(format+"\n", args...) }
func (t constructorT) Fail()                             { t.Error("it calls t.Fail") }
func (t constructorT) Error(args ...any)                 { t.o.fail(NoPanic, "New: "+fmt.Sprint(args...)) }
func (t constructorT) Errorf(format string, args ...any) { t.Error(fmt.Sprintf(format, args...)) }
func (t constructorT) FailNow()                          { t.Fatal("it calls t.FailNow") }
func (t constructorT) Fatalf(format string, args ...any) { t.Fatal(fmt.Sprintf(format, args...)) }
