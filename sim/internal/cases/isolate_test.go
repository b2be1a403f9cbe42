package cases

import (
	"flag"
	"hash/maphash"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unique"
	_ "unsafe" // for go:linkname
	"weak"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/internal/cases/library"
)

func isolated(faults sim.Faults, executions int) sim.Options {
	o := only(faults, executions)
	o.Isolate = true
	return o
}

var garbage []byte

func TestEachProcessHasItsOwnVariables(t *testing.T) {
	before := library.Count()[0]
	passes(t, isolated(sim.AllFaults, 30), func(w *sim.World) {
		for range 3 {
			w.Node(func(*sim.Node) {
				for want := 1; want < 10; want++ {
					if got := library.Count(); slices.Min(got) != want || slices.Max(got) != want {
						w.Fail("its own", "the counts are %v, not %d", got, want)
					}
					garbage = make([]byte, 1<<20) // the collector must find the variables that are not in place
					time.Sleep(50 * time.Millisecond)
				}
			})
		}
	})
	if got := library.Count(); slices.Min(got) != before+1 || slices.Max(got) != before+1 {
		t.Errorf("the counts of the test are %v after %d", got, before)
	}
}

func TestProcessesWaitAtTheirOwnVariables(t *testing.T) {
	passes(t, isolated(sim.AllFaults, 100), func(w *sim.World) {
		for range 3 {
			w.Node(func(n *sim.Node) {
				library.Mutex.Lock() // for ever
				isDone := false
				library.Group.Go(func() {
					time.Sleep(time.Second / time.Duration(n.ID))
					isDone = true
				})
				go func() {
					for library.Cond.L.Lock(); ; {
						library.Cond.Wait()
					}
				}()
				library.Group.Wait()
				library.Cond.Broadcast()
				if !isDone {
					w.Fail("waits", "another process has woken it")
				}
			})
		}
		w.Eventually("all start", func() error { return nil })
	})
}

func TestGoroutinesOfInitBelongToTheirProcess(t *testing.T) {
	passes(t, isolated(0, 1), alone(func(w *sim.World) {
		for range 200_000_000 { // long enough for a tick of the program's own goroutine
			garbage = nil
		}
		time.Sleep(250 * time.Millisecond)
		if n := library.Ticks.Load(); n != 2 {
			w.Fail("ticks", "it has %d", n)
		}
	}))
}

var (
	starts  = &struct{ n int }{}
	byNode  = map[int]int{}
	outside = must(os.ReadDir("/usr"))
	inits   int
)

func init() { inits++ }

func TestVariablesOfTestsStayShared(t *testing.T) {
	o := isolated(0, 3)
	o.Shared = []string{"github.com/caulk-go/caulk/sim/internal/cases/library", "example.org/missing"}
	r := passes(t, o, func(w *sim.World) {
		starts.n = 0
		clear(byNode)
		first := library.Count()[0]
		for range 2 {
			w.Node(func(n *sim.Node) {
				starts.n++
				byNode[n.ID] = library.Count()[0] - first
			})
		}
		w.Eventually("shared", func() error {
			if starts.n != 2 || byNode[1]+byNode[2] != 3 || len(outside) == 0 || inits != 1 || See(0) {
				w.Fail("shared", "%d starts, %v, %d files, %d inits, %v", starts.n, byNode, len(outside), inits, seen)
			}
			return nil
		})
	})
	contains(t, r.Text, "Options.Shared names example.org/missing,")
}

func TestProcessesGetTheFlagsOfTheTest(t *testing.T) {
	check(flag.Set("library", "7"))
	passes(t, isolated(0, 1), alone(func(w *sim.World) {
		if *library.Flag != 7 || !flag.Parsed() {
			w.Fail("flag", "it is %d", *library.Flag)
		}
	}))
}

func TestACrashEmptiesATable(t *testing.T) {
	setup := func(w *sim.World) {
		wasSeen := false
		w.Node(func(*sim.Node) {
			if See(1) && wasSeen {
				w.Fail("once", "it is new again")
			}
			wasSeen = true
		})
	}
	violates(t, isolated(sim.Crashes, 30), "once", setup)
	contains(t, passes(t, only(sim.Crashes, 30), setup).Text, "cases.seen", "library.table", "set Options.Isolate")
}

func TestOnlyAnExplicitCollectionIsNoticed(t *testing.T) {
	passes(t, only(0, 2), alone(func(w *sim.World) {
		var pool sync.Pool
		pool.Put(new(int))
		kept, name := new([64]byte), unique.Make(strings.Repeat("a", 9))
		strong, lost := weak.Make(kept), weak.Make(new([64]byte))
		for range 150 {
			garbage = make([]byte, 1<<20)
		}
		if lost.Value() == nil {
			w.Fail("repeats", "the collector has taken the target of a weak pointer")
		}
		runtime.GC()
		runtime.GC()
		if lost.Value() != nil || pool.Get() != nil || strong.Value() != kept || name != unique.Make(strings.Repeat("a", 9)) {
			w.Fail("collects", "runtime.GC has the wrong effect")
		}
	}))
}

func TestTooMuchMemoryIsRefused(t *testing.T) {
	refused(t, only(0, 1), alone(func(*sim.World) { garbage = make([]byte, 1<<44) }), "an execution needs more than", "isolate_test.go:")
}

func TestAnExecutionThatCrawlsIsRefused(t *testing.T) {
	longtest.Require(t)
	refused(t, only(0, 1), alone(func(*sim.World) {
		for {
			time.Sleep(10 * time.Nanosecond)
		}
	}), "almost no progress", "isolate_test.go:")
}

func TestFunctionsOfAtomicArePoints(t *testing.T) {
	violates(t, only(0, 200), "both count", alone(func(w *sim.World) {
		var n int32
		var wg sync.WaitGroup
		for range 2 {
			wg.Go(func() { atomic.StoreInt32(&n, atomic.LoadInt32(&n)+1) })
		}
		wg.Wait()
		if n != 2 {
			w.Fail("both count", "the sum is %d", n)
		}
	}))
}

//go:linkname fastrand64 runtime.fastrand64
func fastrand64() uint64

func TestTheRuntimeGivesEachNodeOtherNumbers(t *testing.T) {
	passes(t, isolated(0, 3), func(w *sim.World) {
		drawn := map[uint64]bool{}
		for range 2 {
			w.Node(func(*sim.Node) {
				for _, n := range []uint64{fastrand64(), new(maphash.Hash).Sum64()} {
					if drawn[n] {
						w.Fail("differ", "%x is drawn again", n)
					}
					drawn[n] = true
				}
			})
		}
	})
}
