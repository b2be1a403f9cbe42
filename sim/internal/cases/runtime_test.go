package cases

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"iter"
	oldrand "math/rand"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestLostUpdateInANode(t *testing.T) {
	counter := func(add func(*atomic.Int64)) func(*sim.World) {
		return alone(func(w *sim.World) {
			var n atomic.Int64
			var wg sync.WaitGroup
			wg.Go(func() { add(&n) })
			wg.Go(func() { add(&n) })
			wg.Wait()
			if n.Load() != 2 {
				w.Fail("both count", "the sum is %d", n.Load())
			}
		})
	}
	violates(t, only(0, 200), "both count", counter(func(n *atomic.Int64) { n.Store(n.Load() + 1) }), "the sum is 1", "preempted", "runtime_test.go:")
	passes(t, only(0, 200), counter(func(n *atomic.Int64) { n.Add(1) }))
}

// blockInEveryWay starts goroutines that wait for each kind of thing, and call a function if they ever unwind.
func blockInEveryWay(shared *sync.Cond, unwinds func()) {
	var mu sync.Mutex
	var rw sync.RWMutex
	var wg sync.WaitGroup
	mu.Lock()
	rw.RLock()
	wg.Add(1)
	next, _ := iter.Pull(func(yield func(int) bool) {
		for yield(0) {
			time.Sleep(100 * time.Millisecond)
		}
	})
	ticker := time.NewTicker(300 * time.Millisecond)
	for _, wait := range []func(){
		mu.Lock, rw.Lock, wg.Wait, wg.Wait,
		func() { select {} },
		func() { make(chan int) <- 1 },
		func() { time.Sleep(time.Hour) },
		func() { next() },
		func() { time.AfterFunc(200*time.Millisecond, wg.Wait); <-ticker.C },
		func() { shared.L.Lock(); shared.Wait(); shared.L.Unlock() },
		func() {
			select {
			case <-context.Background().Done():
			case <-time.After(400 * time.Millisecond):
			}
		},
	} {
		go func() {
			defer unwinds()
			for {
				wait()
			}
		}()
	}
}

func TestCrashRunsNoDeferredFunctionAndLeaksNothing(t *testing.T) {
	unwound := 0
	setup := func(w *sim.World) {
		shared := sync.NewCond(new(sync.Mutex))
		restarts := w.Sometimes("a restart")
		for range 2 {
			starts := 0
			w.Node(func(*sim.Node) {
				starts++
				if starts > 1 {
					restarts()
				}
				blockInEveryWay(shared, func() { unwound++ })
			})
		}
		w.Action("broadcast", 5, func(*sim.Node, int) { shared.Broadcast() })
	}
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	passes(t, only(sim.AllFaults, 100), setup)
	goroutines, before := runtime.NumGoroutine(), heap()
	passes(t, only(sim.AllFaults, 1500), setup)
	if more, bytes := runtime.NumGoroutine()-goroutines, int64(heap()-before); unwound > 0 || more > 1 || bytes > 300_000 {
		t.Errorf("%d deferred functions have run; %d goroutines and %d bytes are left", unwound, more, bytes)
	}
}

func TestNothingOfACrashedNodeRuns(t *testing.T) {
	passes(t, only(sim.Crashes|sim.PowerFailures, 200), func(w *sim.World) {
		life := 0
		w.Node(func(*sim.Node) {
			life++
			mine := life
			var tick func()
			tick = func() {
				if mine != life {
					w.Fail("dead", "a timer of life %d fires in life %d", mine, life)
				}
				time.AfterFunc(50*time.Millisecond, tick)
			}
			tick()
		})
	})
}

var sharedByAll sync.RWMutex

func TestCrashUnlocksSharedMutexes(t *testing.T) {
	passes(t, only(sim.AllFaults, 300), func(w *sim.World) {
		for _, l := range []sync.Locker{&sharedByAll, sharedByAll.RLocker(), sharedByAll.RLocker()} {
			w.Node(func(*sim.Node) {
				go func() {
					for {
						l.Lock()
						time.Sleep(30 * time.Millisecond)
						l.Unlock()
					}
				}()
			})
		}
		w.Eventually("nobody starves", func() error {
			sharedByAll.Lock()
			defer sharedByAll.Unlock()
			return nil
		})
	})
	if !sharedByAll.TryLock() {
		t.Fatal("the mutex is still locked")
	}
	sharedByAll.Unlock()
}

func TestDeadlockIsShownWhereTheCheckWaits(t *testing.T) {
	violates(t, only(0, 1), "answers", func(w *sim.World) {
		var mu sync.Mutex
		w.Node(func(*sim.Node) { mu.Lock() })
		w.Eventually("answers", func() error {
			mu.Lock()
			defer mu.Unlock()
			return nil
		})
	}, "the check does not return", "runtime_test.go:")
}

var executions, leaders int

func TestPackageLevelStateIsRefused(t *testing.T) {
	refused(t, only(0, 20), alone(func(*sim.World) {
		executions++
		time.Sleep(time.Duration(executions) * time.Millisecond)
	}), "differs when it is repeated", "runtime_test.go:", "package-level")

	refused(t, only(0, 100), alone(func(w *sim.World) {
		leaders++
		if leaders > 30 {
			w.Fail("few leaders", "there are %d", leaders)
		}
	}), "differs when it is repeated", "few leaders")
}

var (
	lazyChannel = sync.OnceValue(func() chan int { return make(chan int, 1) })
	lazyTimer   = sync.OnceValue(func() *time.Timer { return time.NewTimer(time.Millisecond) })
	timers      = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}
)

func TestLazyInitialization(t *testing.T) {
	passes(t, only(0, 20), alone(func(*sim.World) {
		lazyChannel() <- 1
		<-lazyChannel()
		timer := timers.Get().(*time.Timer)
		timer.Reset(time.Millisecond)
		<-timer.C
		timers.Put(timer)
	}))
	refused(t, only(0, 20), alone(func(*sim.World) { <-lazyTimer().C }), "left from another execution", "runtime_test.go:")
}

// Each source of chance must repeat, or the test is refused; and each must vary, or its goal is missed.
func TestChanceFollowsTheSeed(t *testing.T) {
	sources := []func() int{
		func() int { return rand.IntN(2) },
		func() int { return int(oldrand.Int63() % 2) },
		func() int { return int(cryptorand.Text()[0] % 2) },
		func() int { return oldrand.New(oldrand.NewSource(time.Now().UnixNano())).Intn(2) },
		func() int {
			for key := range map[int]bool{0: true, 1: true} {
				return key
			}
			return 0
		},
		func() int {
			closed := make(chan int)
			close(closed)
			select {
			case <-closed:
				return 0
			case <-closed:
				return 1
			}
		},
	}
	passes(t, only(0, 60), func(w *sim.World) {
		for i, source := range sources {
			goals := []func(){w.Sometimes(fmt.Sprint(i, " gives 0")), w.Sometimes(fmt.Sprint(i, " gives 1"))}
			w.Node(func(*sim.Node) { goals[source()]() })
		}
	})
}

func TestClocksDrift(t *testing.T) {
	lease := func(margin time.Duration) func(*sim.World) {
		return func(w *sim.World) {
			holds := false
			w.Node(func(*sim.Node) {
				holds = true
				start := time.Now()
				time.Sleep(time.Second)
				holds = false
				if time.Since(start) < time.Second {
					w.Fail("sleeps", "it wakes early by its own clock")
				}
			})
			w.Node(func(*sim.Node) {
				<-time.After(time.Second + margin)
				if holds {
					w.Fail("one holder", "the lease is still held")
				}
			})
			w.Eventually("ends", func() error { return nil })
		}
	}
	violates(t, only(sim.Drifts, 200), "one holder", lease(15*time.Millisecond), "clock that is 1% fast")
	passes(t, only(sim.Drifts, 200), lease(35*time.Millisecond))
}

func TestPauseStopsANodeAndAStallOneGoroutine(t *testing.T) {
	setup := func(w *sim.World) {
		var beats [2]time.Time
		w.Node(func(*sim.Node) {
			for i := range beats {
				beats[i] = time.Now()
				go func() {
					for {
						time.Sleep(5 * time.Millisecond)
						now := time.Now()
						switch late := now.Sub(beats[i]) > 100*time.Millisecond; {
						case late && now.Sub(beats[1-i]) > 90*time.Millisecond:
							w.Fail("both", "are late")
						case late:
							w.Fail("one", "is late")
						}
						beats[i] = now
					}
				}()
			}
		})
	}
	violates(t, only(sim.Pauses, 200), "both", setup, "is paused for")
	violates(t, only(sim.Stalls, 200), "one", setup, "stalls one goroutine", "before time.")
	passes(t, only(0, 50), setup)
}

func TestEventually(t *testing.T) {
	after := func(d time.Duration) func(*sim.World) {
		return func(w *sim.World) {
			err := errors.New("not yet")
			w.Node(func(*sim.Node) { time.AfterFunc(d, func() { err = nil }) })
			w.Eventually("ready", func() error { return err })
		}
	}
	passes(t, only(0, 5), after(25*time.Second))
	violates(t, only(0, 5), "ready", after(35*time.Second), "30s after the last fault: not yet")
	violates(t, only(0, 5), "nodes start", alone(func(*sim.World) { select {} }), "node 1 has not returned")
}

func TestTimersThatAreDueAtOnceDoNotDependOnAddresses(t *testing.T) {
	passes(t, only(0, 1), alone(func(w *sim.World) {
		for range 20_000 {
			first, second := time.After(time.Millisecond), time.After(time.Millisecond)
			garbage = make([]byte, 4000) // so that memory is reused
			select {
			case <-first:
			case <-second:
				w.Fail("repeats", "the second timer has fired first")
			}
		}
	}))
}
