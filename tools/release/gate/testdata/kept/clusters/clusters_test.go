// Package clusters has violated tests of clusters, whose kept paths need faults, actions and noise.
package clusters

import (
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestPowerFailure(t *testing.T) {
	sim.Check(t, sim.Options{}, func(w *sim.World) {
		isWritten := false
		w.Node(func(*sim.Node) {
			if _, err := os.Stat("file"); isWritten && err != nil {
				w.Fail("durable", "%v", err)
			}
		})
		w.Action("write", 1, func(*sim.Node, int) { isWritten = os.WriteFile("file", nil, 0o600) == nil })
	})
}

func TestPartition(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.AllFaults &^ sim.Partitions}, func(w *sim.World) {
		w.Node(func(*sim.Node) { net.Listen("tcp", ":1") })
		w.Node(func(*sim.Node) {})
		w.Action("dial", 5, func(*sim.Node, int) {
			if _, err := net.DialTimeout("tcp", "node1:1", time.Second); err != nil {
				w.Fail("reachable", "%v", err)
			}
		})
	})
}

func TestPreemption(t *testing.T) {
	sim.Check(t, sim.Options{Without: sim.AllFaults}, func(w *sim.World) {
		var sum atomic.Int32
		add := func() { sum.Store(sum.Load() + 1) }
		w.Node(func(*sim.Node) {
			go add()
			add()
			time.Sleep(time.Second)
			if sum.Load() != 2 {
				w.Fail("both count", "one is lost")
			}
		})
	})
}
