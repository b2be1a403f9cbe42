package random

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/testonly/reference"
)

const (
	values = 4 // counters wrap around here
	hashes = 1009
)

var (
	errTaken  = errors.New("taken")
	errFailed = errors.New("failed")
	epoch     = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
)

// failures has one of each kind.
var failures = []reference.Failure{
	{Err: errors.New("closed")},
	{Err: fmt.Errorf("rejected: %w", errBusy), Before: true, Lasts: true},
	{Err: errors.New("broken off"), After: true},
	{Err: errors.New("down"), Before: true, After: true, Lasts: true},
}

// Test returns the test that runs the program.
func (p Program) Test() reference.Test {
	test := reference.Test{Jobs: p.jobs, OneProcess: p.OneProcess, Faults: p.Faults, Messages: p.Messages}
	if p.Tick {
		test.Tick = func(int) int { return 0 }
	}
	if p.OnCrash {
		test.OnCrash = func(cell int) int { return cell * 2 % hashes }
	}
	if p.OnTime {
		test.OnTime = removeExpired
	}
	if p.Errors {
		test.Errors = []error{errBusy}
	}
	if p.Failures {
		test.Failures = failures
	}
	test.New = func(ctx context.Context, fakes reference.Fakes) reference.Service {
		memory := new(atomic.Int64)
		run := func(ctx context.Context, code []statement) (int, error) {
			g := goroutine{fakes: fakes, memory: memory, began: time.Now()}
			err := g.run(ctx, code)
			return g.x, err
		}
		if _, err := run(ctx, p.codes[0]); err != nil && p.NewCanFail {
			return nil
		}
		return func(ctx context.Context, job int) (int, error) { return run(ctx, p.codes[job+1]) }
	}
	return test
}

// goroutine interprets statements.
type goroutine struct {
	fakes   reference.Fakes
	memory  *atomic.Int64 // of the process
	began   time.Time
	x       int
	err     error
	message int
	child   chan goroutine
	session reference.Session // or nil
}

func (g *goroutine) run(ctx context.Context, code []statement) error {
	for _, s := range code {
		if !g.holds(s.when) {
			continue
		}
		switch s.op {
		case stop:
			return nil
		case fail:
			return errFailed
		case reject:
			return reference.ErrRejected
		}
		g.execute(ctx, s)
		if s.checked && g.err != nil {
			return g.err
		}
	}
	return nil
}

func (g *goroutine) holds(c condition) bool {
	switch c {
	case ifZero:
		return g.x == 0
	case ifNonzero:
		return g.x != 0
	case ifError:
		return g.err != nil
	case ifTimeout:
		return errors.Is(g.err, context.DeadlineExceeded)
	case ifBusy:
		return errors.Is(g.err, errBusy)
	}
	return true
}

func (g *goroutine) execute(ctx context.Context, s statement) {
	switch s.op {
	case spawn:
		g.spawn(ctx, s)
	case connect:
		g.connect(ctx, s)
	case join:
		if g.child != nil {
			*g = <-g.child
		}
	case sleep:
		select {
		case <-time.After(s.delay):
		case <-ctx.Done():
		}
	case age:
		g.x = min(int(time.Since(g.began)/s.delay), 1)
	case count:
		g.x = int(g.memory.Add(1)-1) % values
	case trade:
		g.x = int(g.memory.Swap(int64(g.x)))
	case expire:
		memory := g.memory
		time.AfterFunc(s.delay, func() { memory.Store(0) })
	default:
		g.call(ctx, s)
	}
}

func (g *goroutine) spawn(ctx context.Context, s statement) {
	if s.detached {
		ctx = context.WithoutCancel(ctx)
	}
	child := *g
	done := make(chan goroutine, 1)
	g.child = done
	go func() {
		child.run(ctx, s.body)
		done <- child
	}()
}

func (g *goroutine) call(ctx context.Context, s statement) {
	if s.delay > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, s.delay)
		defer cancel()
	}
	arg := s.n
	switch s.op {
	case put, swap:
		arg = g.x
	case remove:
		arg = g.message
	case stamp:
		arg = int(time.Since(epoch).Microseconds() % 1_000_000_007)
	}
	r := s.request(arg)
	if s.command {
		r = s.asCommand(arg, g.session)
	}
	seen := 0
	if s.op == peek {
		r.Do = func(cell *int) (int, error) {
			seen = *cell
			return 0, nil
		}
	}
	var answer int
	answer, g.err = g.fakes.Call(ctx, r)
	if s.command && answer == taken {
		g.err = errTaken
	}
	switch s.op {
	case get, add:
		g.x = answer
	case peek:
		g.x = seen
	case receive:
		g.message = answer
	}
}

func (s statement) request(arg int) reference.Request {
	r := reference.Request{Method: string(s.op), Arg: arg, Site: s.site, Cell: s.cell}
	r.Do = func(cell *int) (int, error) { return s.op.apply(cell, arg) }
	if s.op == await {
		r.Waits = func(cell int) bool { return cell == 0 }
	}
	switch {
	case s.exact && s.detached && s.op == get:
		r.Traits = fake.Exact | fake.Detached | fake.ReadOnly
	case s.exact && s.detached:
		r.Traits = fake.Exact | fake.Detached
	case s.exact:
		r.Traits = fake.Exact
	case s.detached: // only its function knows the argument
		r.Arg = 0
	}
	return r
}

func (o op) apply(cell *int, arg int) (int, error) {
	old := *cell
	switch o {
	case get:
		return old, nil
	case set, stamp:
		*cell = arg
	case put:
		*cell = (arg + 1) % values
	case add:
		*cell = (old + 1) % values
		return old, nil
	case mix:
		*cell = (old%hashes*5 + arg) % hashes
	case claim:
		if old != 0 {
			return 0, errTaken
		}
		*cell = arg
	case promote:
		if old == arg {
			*cell = values - 1
		}
	case swap:
		if old != arg {
			return 0, fake.ErrConflict
		}
		*cell = (old + 1) % values
	case await:
		*cell--
	case lease, renew:
		now := int(time.Since(epoch) / time.Second)
		if (old > now) == (o == lease) {
			return 0, errTaken
		}
		*cell = now + 30
	}
	return 0, nil
}
