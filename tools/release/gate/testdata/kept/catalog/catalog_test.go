// Package catalog has a plan of the format caulk/plan/v4 that preempts goroutines in code which nests
// read locks. Later formats stall such code, and must not change the execution of this plan.
package catalog

import (
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// catalog nests read locks. That is harmless, because outer keeps the writer out meanwhile.
type catalog struct {
	outer   sync.Mutex
	mu      sync.RWMutex
	version int
}

func (c *catalog) read() int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.version
}

func (c *catalog) isReady() bool {
	c.outer.Lock()
	defer c.outer.Unlock()
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.read() > 0
}

func (c *catalog) refresh() {
	c.outer.Lock()
	defer c.outer.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
}

// There is a race between the two reads.
func TestKeptPlanAmongNestedReadLocks(t *testing.T) {
	sim.Check(t, sim.Options{Executions: 1}, func(w *sim.World) {
		w.Node(func(*sim.Node) {
			c := new(catalog)
			go func() {
				for range 50 {
					time.Sleep(100 * time.Millisecond)
					c.refresh()
				}
			}()
			go func() {
				for range 20 {
					time.Sleep(230 * time.Millisecond)
					c.isReady()
					first := c.read()
					if c.read() != first {
						w.Fail("a read sees one version", "it began with version %d", first)
					}
				}
			}()
		})
	})
}
