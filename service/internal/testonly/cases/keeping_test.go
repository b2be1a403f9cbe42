package cases

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
)

// Under caulk check, random executions keep the processes of a service whose replays are costly. That must not show, even if
// the service has package-level variables.

// keptWorkers is a random search of two processes with long histories. Each calls start in New, and makes a turn every ten
// seconds. A turn makes calls with its function.
func keptWorkers(start func(t testing.TB), turn func(ctx context.Context, call func(ctx context.Context, key int)) error) plain {
	rows := service.NewTable("rows", map[int]int{})
	call := func(ctx context.Context, key int) { rows.Get(ctx, key) }
	work := func(ctx context.Context) error {
		for range 4 {
			time.Sleep(10 * time.Second)
			if err := turn(ctx, call); err != nil {
				return service.Reject("%v", err)
			}
		}
		return nil
	}
	return plain{
		New: func(t testing.TB) none {
			start(t)
			go func() {
				for t.Context().Err() == nil {
					time.Sleep(100 * time.Millisecond)
				}
			}()
			return none{}
		},
		Fakes:   fakes{rows},
		Faults:  &service.Faults{Crashes: 1},
		Jobs:    jobs{job("a", work), job("b", work)},
		Effort:  1,
		Options: explorer.Options{Search: explorer.Random, MaxStates: 1000},
	}
}

func findsNothing(t *testing.T, test plain) {
	t.Helper()
	if r, story := service.Explore(t, test); r.Violation != nil {
		t.Errorf("%s: %s\n%s", wrongVerdict, r.Violation.Reason, story)
	}
}

func TestControlledKeepsProcesses(t *testing.T) {
	requireCheck(t)
	var alive, most int
	start := func(t testing.TB) {
		alive++
		most = max(most, alive)
		t.Cleanup(func() { alive-- })
	}
	findsNothing(t, keptWorkers(start, func(ctx context.Context, call func(context.Context, int)) error {
		call(ctx, 0)
		return nil
	}))
	if most != 2 || alive != 0 {
		t.Errorf("at most %d processes have existed at a time, and %d still do; want 2 and 0", most, alive)
	}
}

func TestControlledKeepingWithVariables(t *testing.T) {
	requireCheck(t)
	t.Run("a number", func(t *testing.T) {
		var open int
		findsNothing(t, keptWorkers(func(testing.TB) { open = 0 }, func(ctx context.Context, call func(context.Context, int)) error {
			open++
			defer func() { open-- }()
			call(ctx, 0)
			if open != 1 {
				return errors.New("another turn is open")
			}
			return nil
		}))
	})
	t.Run("a channel", func(t *testing.T) {
		var slots chan int
		findsNothing(t, keptWorkers(func(testing.TB) { slots = make(chan int, 1) }, func(ctx context.Context, call func(context.Context, int)) error {
			slots <- 1
			call(ctx, 0)
			<-slots
			return nil
		}))
	})
	t.Run("a context", func(t *testing.T) {
		var root context.Context
		findsNothing(t, keptWorkers(func(t testing.TB) { root = t.Context() }, func(_ context.Context, call func(context.Context, int)) error {
			call(root, 0)
			return nil
		}))
	})
	t.Run("a condition", func(t *testing.T) {
		var changed *sync.Cond
		start := func(t testing.TB) {
			c := sync.NewCond(&sync.Mutex{})
			changed = c
			go func() {
				c.L.Lock()
				defer c.L.Unlock()
				c.Wait()
			}()
			t.Cleanup(c.Broadcast)
		}
		findsNothing(t, keptWorkers(start, func(ctx context.Context, call func(context.Context, int)) error {
			changed.Signal()
			return nil
		}))
	})
	t.Run("a WaitGroup", func(t *testing.T) {
		var wg sync.WaitGroup
		findsNothing(t, keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
			wg.Go(func() { call(ctx, 0) })
			wg.Wait()
			return nil
		}))
	})
	t.Run("a mutex", func(t *testing.T) {
		var mu sync.Mutex
		findsNothing(t, keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
			mu.Lock()
			defer mu.Unlock()
			call(ctx, 0)
			return nil
		}))
	})
	t.Run("a singleflight group", func(t *testing.T) {
		var group singleflight.Group
		findsNothing(t, keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
			group.Do("key", func() (any, error) {
				call(ctx, 0)
				return nil, nil
			})
			return nil
		}))
	})
	t.Run("a channel from outside", func(t *testing.T) {
		slots := make(chan int, 1)
		findsNothing(t, keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
			if ctx.Err() == nil {
				slots <- 1
				call(ctx, 0)
				<-slots
			}
			return nil
		}))
	})
	t.Run("a CancelFunc", func(t *testing.T) {
		var stop context.CancelFunc
		start := func(t testing.TB) {
			ctx, cancel := context.WithCancel(t.Context())
			stop = cancel
			go func() { <-ctx.Done() }()
		}
		findsNothing(t, keptWorkers(start, func(ctx context.Context, call func(context.Context, int)) error {
			call(ctx, 0)
			stop()
			return nil
		}))
	})
	t.Run("a registry", func(t *testing.T) {
		isRegistered := false
		register := func(t testing.TB) {
			if isRegistered {
				t.Fatal("it is already registered")
			}
			isRegistered = true
			t.Cleanup(func() { isRegistered = false })
		}
		findsNothing(t, keptWorkers(register, func(context.Context, func(context.Context, int)) error { return nil }))
	})
}

// Release closes a channel of the other process while it holds the semaphore's mutex.
func TestControlledKeepingRefusesLockedVariable(t *testing.T) {
	requireCheck(t)
	out := childOutput(t, func() { findsNothing(t, sharesSemaphore()) })
	if !strings.Contains(out, "have left it locked") {
		t.Errorf("the service is not refused:\n%s", out)
	}
}

// The first run ends before the first turn, so only replays of random executions can tell.
func TestControlledKeepingRefusesState(t *testing.T) {
	requireCheck(t)
	out := childOutput(t, func() {
		turns := 0
		findsNothing(t, keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
			turns++
			call(ctx, max(turns, 300))
			return nil
		}))
	})
	if !strings.Contains(out, "is not deterministic") {
		t.Errorf("the service is not refused:\n%s", out)
	}
}

func sharesSemaphore() plain {
	slots := semaphore.NewWeighted(1)
	return keptWorkers(func(testing.TB) {}, func(ctx context.Context, call func(context.Context, int)) error {
		if slots.Acquire(ctx, 1) == nil {
			call(ctx, 0)
			slots.Release(1)
		}
		return nil
	})
}

func TestControlledKeepingIsOptional(t *testing.T) {
	requireCheck(t)
	test := sharesSemaphore()
	test.Effort = 0
	findsNothing(t, test)

	test = sharesSemaphore()
	test.Options.NoReduction = true
	findsNothing(t, test)
}
