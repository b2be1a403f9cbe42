package cases

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/cases/library"
)

func TestWhatEndsAProgramIsAViolation(t *testing.T) {
	for text, end := range map[string]func(){
		"panic: runtime error: index": func() { _ = os.Args[len(os.Args)] },
		"os.Exit(3)":                  func() { os.Exit(3) },
		"last words":                  func() { log.Fatal("last words") },
		"os.Exit(0)":                  func() { syscall.Exit(0) },
		"go of nil":                   func() { go (*new(func()))() },
		"unlock of unlocked mutex":    func() { new(sync.Mutex).Unlock() },
	} {
		violates(t, only(0, 1), "no panic", alone(func(*sim.World) { go end() }), text)
	}
}

func TestANodeThatMayExitStartsAgain(t *testing.T) {
	o := only(sim.AllFaults, 50)
	o.MayExit = true
	passes(t, o, func(w *sim.World) {
		starts := 0
		w.Node(func(*sim.Node) {
			starts++
			if starts < 3 {
				defer w.Fail("ends at once", "a deferred function runs")
				os.Exit(1)
			}
		})
		w.Eventually("is up", func() error { return nil })
	})
}

func TestPanicOfAHandler(t *testing.T) {
	panics := func(value any) func(*sim.World) {
		return pair(func(*sim.World) {
			go http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(value) }))
		}, func(*sim.World) {
			dial().Close()
			http.Get("http://node1/")
		})
	}
	violates(t, only(0, 1), "no panic", panics("wrong"), "panic: wrong", "ending_test.go:")
	passes(t, only(0, 1), panics(http.ErrAbortHandler))
}

func TestAContextFromOutsideKeepsNothingOfANode(t *testing.T) {
	outside, cancel := context.WithCancel(context.Background())
	var inner context.Context
	passes(t, only(0, 3), alone(func(w *sim.World) {
		parent, cancelParent := context.WithCancel(outside)
		child, cancelChild := context.WithCancel(parent)
		defer cancelChild()
		cancelParent()
		if child.Err() == nil {
			w.Fail("cancels", "the child of a node's context goes on")
		}
		go func() {
			var stop func()
			inner, stop = context.WithTimeout(outside, time.Hour)
			defer stop()
			<-inner.Done()
		}()
	}))
	cancel()
	if inner.Err() != nil {
		t.Error("the context of a dead node is cancelled")
	}
}

func spin() {
	for i := 0; ; i++ {
	}
}

func recurse(depth int) int {
	if depth < 0 {
		return 0
	}
	return recurse(depth+1) + 1
}

func TestEndlessLoops(t *testing.T) {
	for text, loop := range map[string]func(){
		"cases.spin":    spin,
		"cases.recurse": func() { log.Print(recurse(0)) },
		"never blocks": func() {
			for !new(atomic.Bool).Load() {
			}
		},
		"wake each other": func() {
			c := make(chan int)
			go func() {
				for range c {
				}
			}()
			for {
				c <- 1
			}
		},
	} {
		violates(t, only(0, 1), "no endless loop", func(w *sim.World) { w.Node(func(*sim.Node) { go loop() }) }, text, "ending_test.go:")
	}
}

func TestEndlessLoopsOfAtomicFunctions(t *testing.T) {
	longtest.Require(t)
	var flag int32
	for text, loop := range map[string]func(){
		"never blocks": func() {
			for atomic.LoadInt32(&flag) == 0 {
			}
		},
		"computes or recurses": func() {
			for !library.IsSet(&flag) {
			}
		},
	} {
		violates(t, only(0, 1), "no endless loop", func(w *sim.World) { w.Node(func(*sim.Node) { go loop() }) }, text, "ending_test.go:")
	}
}

func TestAComputationWithAtomicFunctionsTakesLittleTime(t *testing.T) {
	passes(t, only(0, 1), alone(func(w *sim.World) {
		start := time.Now()
		var n int64
		for atomic.AddInt64(&n, 1) < 5_000_000 {
		}
		if d := time.Since(start); d > time.Second {
			w.Fail("quick", "it takes %v", d)
		}
	}))
}

func TestLoopThatWaitsWithAtomicFunctions(t *testing.T) {
	passes(t, only(0, 1), alone(func(*sim.World) {
		var done int32
		time.AfterFunc(20*time.Millisecond, func() { atomic.StoreInt32(&done, 1) })
		for atomic.LoadInt32(&done) == 0 {
		}
	}))
}

func TestARaceAfterAComputationWithAtomicFunctions(t *testing.T) {
	violates(t, only(0, 200), "both count", alone(func(w *sim.World) {
		var scanned, n int32
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() {
				for range 10_000 { // a whole round, so both go on at the same time
					atomic.AddInt32(&scanned, 1)
				}
				atomic.StoreInt32(&n, atomic.LoadInt32(&n)+1)
			})
		}
		wg.Wait()
		if n != 2 {
			w.Fail("both count", "the sum is %d", n)
		}
	}))
}

// No goroutine makes many calls. But their preemptions would add up to too many switches, or to too much time.
func TestPreemptionsAtAtomicFunctionsReachNoLimit(t *testing.T) {
	longtest.Require(t)
	passes(t, only(0, 12), alone(func(*sim.World) {
		var n int64
		for range 4000 {
			var wg sync.WaitGroup
			wg.Go(func() {
				for range 500 {
					atomic.AddInt64(&n, 1)
				}
			})
			wg.Wait()
		}
	}))
}

func TestLoopThatWaitsIsNotEndless(t *testing.T) {
	passes(t, only(0, 3), alone(func(*sim.World) {
		var done atomic.Bool
		time.AfterFunc(3*time.Second, func() { done.Store(true) })
		for !done.Load() {
			runtime.Gosched()
		}
		for start := time.Now(); time.Since(start) < time.Second; {
		}
	}))
}

func TestALongComputationTakesLittleTime(t *testing.T) {
	passes(t, only(0, 1), alone(func(w *sim.World) {
		start := time.Now()
		var n atomic.Int64
		for n.Add(1) < 500_000 {
		}
		if d := time.Since(start); d > 10*time.Millisecond {
			w.Fail("quick", "it takes %v", d)
		}
	}))
}

func TestACheckThatBlocksInItsSecondTry(t *testing.T) {
	violates(t, only(0, 1), "answers", func(w *sim.World) {
		var mu sync.Mutex
		w.Node(func(*sim.Node) {})
		w.Eventually("answers", func() error {
			mu.Lock()
			return errors.New("not yet")
		})
	}, "the check does not return", "not yet", "ending_test.go:")
}

func TestAFirstStartThatACrashInterrupts(t *testing.T) {
	violates(t, only(sim.Crashes, 500), "nodes start", func(w *sim.World) {
		isLocked := false
		w.Node(func(*sim.Node) {
			for isLocked {
				time.Sleep(time.Second)
			}
			isLocked = true
			check(os.WriteFile("f", nil, 0o600))
			isLocked = false
		})
	}, "crashes for", "during its start in cases.TestAFirstStartThatACrashInterrupts")
}

// moveAside leaves no file "data" while it waits.
func moveAside() {
	if os.Rename("data", "data.old") == nil {
		time.Sleep(time.Second)
		check(os.Rename("data.old", "data"))
	}
}

// Neither the line of a verb nor the time of a fault says what it interrupts.
func TestAnInterruptedStartNamesItsFunction(t *testing.T) {
	const place = ", during its start in cases.moveAside at ending_test.go:"
	node := func(w *sim.World) *sim.Node {
		isFirst := true
		return w.Node(func(*sim.Node) {
			if isFirst {
				isFirst = false
				check(os.WriteFile("data", nil, 0o600))
				return
			}
			moveAside()
			if _, err := os.Stat("data"); err != nil {
				w.Fail("the data stays", "it is gone")
			}
		})
	}
	r := violates(t, only(0, 20), "the data stays", func(w *sim.World) {
		n := node(w)
		w.Operation("restart twice", 1, func(*sim.Node, int) {
			n.Restart()
			time.Sleep(time.Second / 2)
			n.Restart()
		})
	}, "is restarted"+place)
	if strings.Count(r.Text, "during its start") != 1 {
		t.Errorf("the first restart interrupts no start:\n%s", r.Text)
	}
	violates(t, only(sim.Crashes, 2000), "the data stays", func(w *sim.World) { node(w) }, place)
}

func TestLostNodes(t *testing.T) {
	needs := func(quorum int) func(*sim.World) {
		return func(w *sim.World) {
			var nodes []*sim.Node
			for range 3 {
				nodes = append(nodes, w.Node(func(*sim.Node) { serve(func(net.Conn) {}) }))
			}
			w.Eventually("a quorum answers", func() error {
				answers := 0
				for _, n := range nodes {
					_, err := net.DialTimeout("tcp", n.Host+":80", time.Second)
					if n.IsLost() && err == nil {
						w.Fail("stays down", "%s answers", n.Host)
					}
					if err == nil {
						answers++
					}
				}
				if answers < quorum {
					return fmt.Errorf("only %d do", answers)
				}
				return nil
			})
		}
	}
	o := only(sim.AllFaults, 200)
	passes(t, o, needs(3))
	o.Lost = 1
	violates(t, o, "a quorum answers", needs(3), "for ever", "only 2 do")
	contains(t, passes(t, o, needs(2)).Text, " lost nodes")
}

// The bug needs a crash at one point, and the loss of the other node.
func TestABackupThatAcknowledgesTooEarly(t *testing.T) {
	o := only(sim.AllFaults, 1000)
	o.Lost = 1
	violates(t, o, "is stored", func(w *sim.World) {
		primary, backup := w.Node(func(*sim.Node) {}), w.Node(func(*sim.Node) {})
		acknowledged, stored := 0, 0
		w.Action("replicate", 3, func(n *sim.Node, _ int) {
			if n == backup && !primary.IsLost() {
				acknowledged++
				check(os.WriteFile("copy", nil, 0o600))
				stored++
			}
		})
		w.Eventually("is stored", func() error {
			if primary.IsLost() && stored < acknowledged {
				return errors.New("a write is lost")
			}
			return nil
		})
	}, "for ever", "before os.WriteFile")
}
