// Package deadlocks has a test of a cluster for each fault that caulk/plan/v5 has added.
package deadlocks

import (
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// ends checks a node whose function must return.
func ends(t *testing.T, with sim.Faults, run func()) {
	sim.Check(t, sim.Options{With: with, Without: sim.AllFaults &^ sim.Stalls, Executions: 20}, func(w *sim.World) {
		hasEnded := false
		w.Node(func(*sim.Node) {
			go func() {
				run()
				hasEnded = true
			}()
		})
		w.Eventually("it ends", func() error {
			if !hasEnded {
				return errors.New("not yet")
			}
			return nil
		})
	})
}

func TestNestedReadLock(t *testing.T) {
	ends(t, 0, func() {
		var m sync.RWMutex
		time.AfterFunc(time.Second, m.Lock)
		m.RLock()
		defer m.RUnlock()
		m.RLock()
		defer m.RUnlock()
	})
}

func TestSmallBuffers(t *testing.T) {
	ends(t, sim.SmallBuffers, func() {
		net.Listen("tcp", ":7000")
		c, _ := net.Dial("tcp", "localhost:7000")
		c.Write(make([]byte, 64<<10))
	})
}
