package replay

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
)

// Request is what a job asks of a fake.
type Request struct {
	To           model.ID // the fake
	Fake, Name   string   // the names of the fake and the method
	Args         []any
	Do           func(data any) Answer
	Exact        bool // Name and Args determine what Do does
	ReturnsAtEnd bool // when the replay is over, the call returns an error instead of ending its goroutine
}

// call is an open call of a fake.
type call struct {
	Request
	id        CallID
	text      CallText
	reply     chan *Answer // belongs to the bubble; nil ends the caller
	ctx       context.Context
	abandoned bool   // the caller no longer waits
	line      string // where the service calls, for people
	goroutine int    // the caller's
}

func (c *call) String() string { return c.text.String() }

// CallText describes a call for people.
type CallText struct{ Fake, Name, Args string }

func (t CallText) String() string { return strings.TrimSpace(t.Fake + "." + t.Name + " " + t.Args) }

func textOf(fake, name string, args []any) CallText {
	texts := make([]string, len(args))
	for i, a := range args {
		if s, ok := a.(fmt.Stringer); ok {
			a = s.String()
		}
		texts[i] = canonical.Abridge(a, false)
		if s, ok := a.(string); ok && len(s) <= canonical.MaxString {
			texts[i] = s
		}
	}
	return CallText{fake, name, strings.Join(texts, " ")}
}

// Call calls a fake, and waits for the answer.
func (rp *Replayer) Call(ctx context.Context, q Request) (*Answer, error) {
	c := &call{Request: q, text: textOf(q.Fake, q.Name, q.Args)}
	r := rp.current.Load()
	if r == nil {
		panic("service: " + c.String() + " is called outside of a job: properties read a fake's data with In")
	}
	if ctx == nil {
		ctx = context.Background()
	}
	c.goroutine = goroutine()
	c.id.Attempt = r.caller(ctx, c.goroutine)
	c.ctx, c.reply, c.line = ctx, make(chan *Answer, 1), line(false)
	gone, stopped, serves := ctx.Err(), true, ""
	r.update(func() {
		if stopped, serves = false, r.serving; serves == "" && gone == nil {
			r.newCalls = append(r.newCalls, c)
		}
	})
	switch {
	case stopped:
		return r.endCaller(c.ReturnsAtEnd)
	case serves != "":
		panic(fmt.Sprintf("%s is called in the function of another call, %s: this function may only use the data of its fake", c, serves))
	case gone != nil:
		return nil, gone
	}
	select {
	case a := <-c.reply:
		if a != nil {
			return a, nil
		}
	case <-ctx.Done():
		r.update(func() { c.abandoned = true })
		if c.abandoned {
			return nil, ctx.Err()
		}
	}
	return r.endCaller(c.ReturnsAtEnd)
}

// InJob reports whether a context belongs to a job of a replay.
func InJob(ctx context.Context) bool { return ctx != nil && ctx.Value(jobKey{}) != nil }

// Caller returns a name for the attempt that calls with a context. It starts with the ProcessName.
func (rp *Replayer) Caller(ctx context.Context) string {
	r := rp.current.Load()
	a := r.caller(ctx, goroutine())
	return fmt.Sprint(r.process, a.Job, ".", a.Try)
}

// caller returns the attempt that makes a call. If the context was not passed on, the goroutine
// identifies it.
func (r *replay) caller(ctx context.Context, goroutine int) Attempt {
	if a, ok := ctx.Value(jobKey{}).(Attempt); ok {
		return a
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if a, ok := r.goroutines[goroutine]; ok {
		return a
	}
	return r.processAttempt
}

// goroutine returns the number of the current goroutine.
func goroutine() int {
	digits, _, _ := strings.Cut(strings.TrimPrefix(header(), "goroutine "), " ")
	n, _ := strconv.Atoi(digits)
	return n
}

// MaxCalls limits the calls of a job.
const MaxCalls = 100

// number numbers the new calls. Goroutines can make them in any order, so it sorts them first, and
// equal calls by the age of their goroutines.
func (r *replay) number() {
	slices.SortFunc(r.newCalls, func(a, b *call) int {
		order := cmp.Or(a.id.Compare(b.id), int(a.To-b.To), cmp.Compare(a.String(), b.String()))
		if order == 0 && a != b {
			r.rp.equalCalls.Store(true)
		}
		return cmp.Or(order, a.goroutine-b.goroutine)
	})
	for _, c := range r.newCalls {
		if c.id.N == 0 {
			r.callCounts[c.id.Attempt]++
			c.id.N = r.callCounts[c.id.Attempt]
			r.calls[c.id] = c
		}
		if c.id.N > MaxCalls {
			r.failure = r.rp.Refuse("%s makes more than %d calls: a loop that waits for work or for an event never ends here. "+
				"Let the job make one iteration of the loop, or give up after some attempts", r.rp.service.Title(c.id.Attempt), MaxCalls)
		}
	}
}

// line returns the innermost line of user code on the stack, in parentheses, or "". It skips test
// files unless tests is set; fakes are often in test files.
func line(tests bool) string {
	const service = "github.com/caulk-go/caulk/service"
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	for {
		f, more := frames.Next()
		slash := strings.LastIndexByte(f.Function, '/') + 1
		name, _, _ := strings.Cut(f.Function[slash:], ".")
		isOurs := slices.Contains([]string{"", "runtime", "database/sql", service, service + "/sqldb", service + "/internal/replay"}, f.Function[:slash]+name)
		if isTest := strings.HasSuffix(f.File, "_test.go"); isTest && tests || !isTest && !isOurs {
			return fmt.Sprintf(" (%s:%d)", filepath.Base(f.File), f.Line)
		}
		if !more {
			return ""
		}
	}
}
