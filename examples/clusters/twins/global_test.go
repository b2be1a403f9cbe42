package twins

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func bookOnce(w *sim.World, isFixed bool) {
	w.Node(func(*sim.Node) {
		var mu sync.Mutex
		if isFixed {
			seenRequests = map[string]bool{}
			for _, id := range strings.Fields(load("ledger")) {
				seenRequests[id] = true
			}
		}
		serve(func(_, id string) string {
			mu.Lock()
			defer mu.Unlock()
			if seenRequests[id] {
				return "ok"
			}
			seenRequests[id] = true
			ledger := load("ledger")
			if slices.Contains(strings.Fields(ledger), id) {
				w.Fail("each request is booked once", "%s is booked again", id)
			}
			save("ledger", ledger+" "+id)
			return "ok"
		})
	})
	w.Node(func(*sim.Node) {})
	w.Action("book", 4, func(_ *sim.Node, arg int) { insist("node1", "book", arg) })
}

// The table against duplicates is a package-level variable, and is not rebuilt after a crash.
func TestPackageLevelTable(t *testing.T) {
	const property = "each request is booked once"
	twins(t, sim.Options{Isolate: true}, property, bookOnce)
}
