package cases

import (
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// A flush between two critical sections stores a count without its entry. The next flush repairs that, unless the node crashes.
func TestAFlushBesideAStalledGoroutine(t *testing.T) {
	violates(t, only(sim.AllFaults&^sim.PowerFailures, 400), "consistent", func(w *sim.World) {
		var put func()
		w.Node(func(*sim.Node) {
			var mutex, busy sync.Mutex
			var state [2]byte
			stored, _ := os.ReadFile("state")
			copy(state[:], stored)
			if state[0] != state[1] {
				w.Fail("consistent", "the counts are %v", state)
			}
			put = func() {
				for range 200 { // these points would get most faults
					busy.Lock()
					garbage = nil
					busy.Unlock()
				}
				mutex.Lock()
				state[0]++
				mutex.Unlock()
				mutex.Lock()
				state[1]++
				mutex.Unlock()
			}
			go func() {
				for range time.Tick(10 * time.Millisecond) {
					mutex.Lock()
					check(os.WriteFile("state", state[:], 0o600))
					mutex.Unlock()
				}
			}()
		})
		w.Action("put", 12, func(*sim.Node, int) { put() })
	}, "stalls one goroutine", "crashes")
}

func TestACrashLateInTheFirstStart(t *testing.T) {
	violates(t, only(sim.AllFaults&^sim.PowerFailures, 400), "it starts again", alone(func(w *sim.World) {
		names := must(os.ReadDir("."))
		if len(names) == 24 {
			w.Fail("it starts again", "only the last folder is missing")
		}
		var mutex sync.Mutex
		for i := range 25 {
			for range 10 {
				mutex.Lock()
				garbage = nil
				mutex.Unlock()
			}
			if len(names) == 0 {
				check(os.Mkdir(fmt.Sprint(i), 0o700))
			}
		}
		go func() { // these changes would get most faults
			for range time.Tick(10 * time.Millisecond) {
				check(os.WriteFile("/tmp/status", []byte("up"), 0o600))
			}
		}()
	}))
}

// Many programs seed their random timeouts with the time.
func TestNoTwoProcessesStartAtTheSameTime(t *testing.T) {
	passes(t, only(sim.Crashes, 100), func(w *sim.World) {
		starts := map[int64]int{}
		var nodes []*sim.Node
		for range 3 {
			nodes = append(nodes, w.Node(func(n *sim.Node) {
				now := time.Now().UnixNano()
				if other := starts[now]; other != 0 && other != n.ID {
					w.Fail("seeds differ", "node %d has started at the same time", other)
				}
				starts[now] = n.ID
			}))
		}
		w.Operation("restart", 1, func(*sim.Node, int) {
			for _, n := range nodes {
				n.Restart()
			}
		})
	})
}
