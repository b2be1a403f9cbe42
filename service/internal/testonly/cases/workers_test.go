package cases

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// sampledExcept fails unless a test has no violation within its effort, and its verdict names what it has left out.
func sampledExcept(t *testing.T, left string, test plain) {
	t.Helper()
	r, _ := service.Explore(t, test)
	notes := strings.Join(r.Notes, "\n")
	if r.Verdict != explorer.Incomplete || r.Bounds[0].Name != "effort" || !strings.Contains(notes, left) {
		t.Errorf("the verdict is %s, with %v, and should name %q:\n%s", r.Verdict, r.Bounds, left, notes)
	}
}

// dispatcher has one slot for tasks. While that is taken, it looks again after each pause, and makes no call.
func dispatcher(pause time.Duration) plain {
	tasks := service.NewTable("tasks", map[int]bool{0: false})
	dispatch := func(ctx context.Context) {
		var isTaken atomic.Bool
		for ctx.Err() == nil {
			time.Sleep(pause)
			if isTaken.Load() {
				continue
			}
			isOpen, _ := tasks.Get(ctx, 0)
			if isOpen {
				isTaken.Store(true)
				go func() {
					defer isTaken.Store(false)
					tasks.Put(ctx, 0, false)
				}()
			}
		}
	}
	return plain{
		New: func(t testing.TB) none {
			go dispatch(t.Context())
			return none{}
		},
		Fakes: fakes{tasks},
		Jobs:  jobs{job("add", func(ctx context.Context) error { return tasks.Put(ctx, 0, true) })},
	}
}

func TestEffortCountsTicks(t *testing.T) {
	longtest.Require(t)
	test := dispatcher(5 * time.Millisecond)
	test.Effort = 1
	sampledExcept(t, "a loop of the service ticks without making a call", test)
}

// The limit is a number of ticks, and so the same on every machine.
func TestTooManyTicks(t *testing.T) {
	longtest.Require(t)
	out := childOutput(t, func() {
		test := dispatcher(time.Millisecond)
		test.Options.HandlerTime = time.Second / 2
		service.Check(t, test)
	})
	if !strings.Contains(out, "fire more than 2000000 times without a call (it waits at workers_test.go:") {
		t.Errorf("the refusal does not name the ticks:\n%s", out)
	}
}

// Each tick starts a goroutine, and these wait for one connection. A slow call thus leaves thousands behind.
func TestBacklogOfGoroutines(t *testing.T) {
	longtest.Require(t)
	rows := service.NewTable("rows", map[int]int{0: 0})
	start := func(t testing.TB) none {
		ctx := t.Context()
		connection := make(chan none, 1)
		every(ctx, 5*time.Minute, func() {
			go func() {
				connection <- none{}
				defer func() { <-connection }()
				rows.Get(ctx, 0)
			}()
		})
		return none{}
	}
	idle := job("idle", func(context.Context) error { return nil })
	sampledExcept(t, "goroutines have piled up", plain{New: start, Fakes: fakes{rows}, Jobs: jobs{idle}, Effort: 1})
}

// After a failed call, the job waits for ten minutes in short sleeps.
func TestLongWaitOfTicks(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{})
	work := func(ctx context.Context) error {
		err := rows.Put(ctx, 0, 1)
		if err == nil {
			return nil
		}
		for range 10 * time.Minute / (10 * time.Millisecond) {
			time.Sleep(10 * time.Millisecond)
		}
		return service.Reject("it has waited")
	}
	if walks := meanWalks(t, plain{Fakes: fakes{rows}, Faults: &service.Faults{Timeouts: 1}, Jobs: jobs{job("work", work)}}); walks > 5 {
		t.Errorf("the bug takes %d executions", walks)
	}
}

// pool counts twice, with a worker for each processor. It loses an update if there are two.
func pool() plain {
	rows := service.NewTable("rows", map[int]int{0: 0})
	count := func(ctx context.Context) error {
		slots := make(chan none, runtime.GOMAXPROCS(0))
		var all sync.WaitGroup
		for range 2 {
			slots <- none{}
			all.Go(func() {
				defer func() { <-slots }()
				n, _ := rows.Get(ctx, 0)
				rows.Put(ctx, 0, n+1)
			})
		}
		all.Wait()
		return nil
	}
	return plain{
		Fakes:      fakes{rows},
		Faults:     &service.Faults{},
		Jobs:       jobs{job("count", count)},
		Properties: atEnd("both count", func(v model.View) bool { return rows.In(v)[0] == 2 }),
	}
}

func TestOneProcessorIsNamed(t *testing.T) { holdsExcept(t, "one processor", pool()) }

func TestControlledProcessors(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
	test := pool()
	holdsExcept(t, "one processor", test)
	test.Effort = 1
	expect(t, "both count", test)

	// A test that can be checked only with one processor is not refused.
	rows := test.Fakes[0].(service.Table[int, int])
	test.Properties = nil
	test.Jobs = jobs{job("read", func(ctx context.Context) error {
		for range 1 + 300*(runtime.GOMAXPROCS(0)-1) {
			rows.Get(ctx, 0)
		}
		return nil
	})}
	holdsExcept(t, "began again with one processor, because with two, read makes more than 200 calls", test)
}

// No delay of the complete search lies in the window, and the job has no timer that would show that it reads the clock.
func TestWindowOfElapsedTime(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{0: 0})
	read := func(ctx context.Context) error {
		began := time.Now()
		_, err := rows.Get(ctx, 0)
		if took := time.Since(began); took > 5*time.Second && took < 10*time.Second {
			return service.Reject("it is in the window")
		}
		return errors.Join(err, rows.Put(ctx, 0, 1))
	}
	test := plain{New: func(testing.TB) none { return none{} }, Fakes: fakes{rows}, Jobs: jobs{job("read", read)}}
	test.Options.Depth = new(1000) // no random executions
	holdsExcept(t, "other delays", test)
	test.Options.Depth = nil
	expect(t, "no response is rejected", test)
}

// The timed call is made only after a fault, and one window lies below the shortest delay.
func TestWindowsOfElapsedTime(t *testing.T) {
	for _, from := range []time.Duration{200 * time.Millisecond, 10 * time.Second} {
		rows := service.NewTable("rows", map[int]int{0: 0})
		resume := func(ctx context.Context) error {
			n, err := rows.Get(ctx, 0)
			if n == 0 {
				return errors.Join(err, rows.Put(ctx, 0, 1))
			}
			began := time.Now()
			rows.Get(ctx, 1)
			if took := time.Since(began); took > from && took < 2*from {
				return service.Reject("it is in the window")
			}
			return nil
		}
		test := plain{Fakes: fakes{rows}, Jobs: jobs{job("resume", resume)}}
		test.Options.Depth = new(1000) // no random executions
		holdsExcept(t, "other delays", test)
	}
}

// One goroutine must wait for its only answer while the other makes twelve calls.
func TestGoroutineGetsFarAhead(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{0: 0})
	work := func(ctx context.Context) error {
		var done atomic.Int32
		var other sync.WaitGroup
		defer other.Wait()
		other.Go(func() {
			for range 12 {
				rows.Get(ctx, 1)
				done.Add(1)
			}
		})
		rows.Get(ctx, 0)
		if done.Load() == 12 {
			return service.Reject("it was overtaken")
		}
		return nil
	}
	if walks := meanWalks(t, plain{Fakes: fakes{rows}, Faults: &service.Faults{}, Jobs: jobs{job("work", work)}}); walks > 40 {
		t.Errorf("the bug takes %d executions", walks)
	}
}

// A worker pays again when the lease of its crashed predecessor has expired. No property says that the task must be finished.
func TestWorkerGetsTimeToRecover(t *testing.T) {
	leases := service.NewTable("leases", map[int]time.Time{0: {}})
	bank := service.NewExternal[int]("bank")
	work := func(ctx context.Context) {
		if claim(ctx, leases) == nil {
			bank.Request(ctx, "Pay", "", 1)
			leases.Put(ctx, 0, time.Now().AddDate(1, 0, 0))
		}
	}
	walks := meanWalks(t, plain{
		New:        background(time.Second, work),
		Fakes:      fakes{leases, bank},
		Faults:     &service.Faults{Crashes: 1},
		Jobs:       jobs{job("idle", func(context.Context) error { return nil })},
		Properties: once(bank),
	})
	if walks > 5 {
		t.Errorf("the bug takes %d executions", walks)
	}
}

// Two tickers fire at the same instants. Their order must not depend on when each has returned to the runtime's heap, because
// that differs between the first run of a sleep and its replays.
func TestControlledTimersOfOneInstant(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
	tick := func(context.Context) error {
		var order []int
		for i := range 2 {
			ticker := time.NewTicker(time.Second)
			go func() {
				for turn := range 4 {
					<-ticker.C
					order = append(order, i)
					time.Sleep(time.Duration(1+(turn+i)%2) * time.Millisecond)
				}
			}()
		}
		time.Sleep(time.Minute)
		if !slices.Equal(order, slices.Repeat(order[:2], 4)) {
			return service.Reject("the order is %v", order)
		}
		return nil
	}
	holds(t, plain{Faults: &service.Faults{}, Preemptions: -1, Jobs: jobs{job("tick", tick)}})
}

// A request in flight lands at the instant at which a timer of its process fires. The timer's call must not run in the middle
// of the request's function, even if Go's scheduler interrupts that.
func TestTimerAtLateEffect(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{0: 0})
	update := func(ctx context.Context) error {
		firstStop := time.Now().Truncate(time.Second).Add(1100 * time.Millisecond)
		time.AfterFunc(time.Until(firstStop), func() { rows.Get(context.WithoutCancel(ctx), 0) })
		_, err := rows.Update(ctx, 0, func(n *int) error {
			runtime.Gosched()
			*n = 1
			return nil
		})
		return err
	}
	holds(t, plain{Fakes: fakes{rows}, Faults: &service.Faults{Crashes: 1}, Jobs: jobs{job("update", update)}})
}

// Each write of the loop gets two long executions, whose calls cost almost no work.
func TestCheapLoopsLeaveWorkForOtherExecutions(t *testing.T) {
	longtest.Require(t)
	bank := service.NewExternal[int]("bank")
	poll := func(ctx context.Context) {
		bank.Request(ctx, "A", "", 1)
		bank.Request(ctx, "B", "", 1)
		bank.Request(ctx, "C", "", 1)
		bank.Request(ctx, "D", "", 1)
		bank.Request(ctx, "E", "", 1)
		bank.Request(ctx, "F", "", 1)
	}
	pay := func(ctx context.Context) error {
		for amount := range 3 {
			bank.Request(ctx, "Pay", "", amount)
		}
		return nil
	}
	r, _ := service.Explore(t, plain{
		New:    background(time.Second, poll),
		Fakes:  fakes{bank},
		Faults: &service.Faults{Crashes: 2, Timeouts: 2},
		Jobs:   jobs{job("first", pay), job("second", pay)},
		Effort: 1,
	})
	notes := strings.Join(r.Notes, "\n")
	if r.Verdict != explorer.Incomplete || !strings.Contains(notes, "random executions") || strings.Contains(notes, "so few executions") {
		t.Errorf("the verdict is %s, want a sample with enough random executions:\n%s", r.Verdict, notes)
	}
}
