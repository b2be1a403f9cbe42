package checked

// The tests in this file pass with v0.1.9.

import (
	"errors"
	"os"
	"os/exec"
	"strings"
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

// A guard against a search that ends early. It relies on Report.Executions being Options.Executions after a pass.
func TestAllExecutionsOfNestedReadLocks(t *testing.T) {
	o := sim.Options{Executions: 20}
	r, err := sim.Explore(t, o, func(w *sim.World) {
		isReady := false
		w.Node(func(*sim.Node) {
			c := new(catalog)
			go func() {
				for !c.isReady() {
					time.Sleep(time.Second)
					c.refresh()
				}
				isReady = true
			}()
		})
		w.Eventually("the catalog is ready", func() error {
			if !isReady {
				return errors.New("not yet")
			}
			return nil
		})
	})
	if err != nil || r.Property != "" {
		t.Fatalf("%v\n%s", err, r.Text)
	}
	if r.Executions != o.Executions {
		t.Errorf("%d executions, want %d", r.Executions, o.Executions)
	}
}

// stock has a race between two reads if it is broken. v0.1.9 has kept a plan that shows the race.
func stock(isBroken bool) func(*sim.World) {
	return func(w *sim.World) {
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
					if isBroken && c.read() != first {
						w.Fail("a read sees one version", "it began with version %d", first)
					}
				}
			}()
		})
	}
}

// The race is fixed, unless a variable brings it back. It relies on the kept plan showing it then, without a search, although
// the plan preempts goroutines in code that nests read locks.
func TestKeptPlanAmongNestedReadLocks(t *testing.T) {
	const variable = "STOCK_IS_BROKEN"
	isBroken := os.Getenv(variable) != ""
	sim.Check(t, sim.Options{Executions: 1}, stock(isBroken))
	if isBroken {
		return
	}
	again := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), variable+"=1")
	out, err := again.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "a read sees one version") {
		t.Errorf("the kept plan does not show the race: %v\n%s", err, out)
	}
}
