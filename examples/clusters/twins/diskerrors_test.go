package twins

import (
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

// counter is a node that stores a growing number with a function, which reports whether it has succeeded.
func counter(w *sim.World, store func(text string) bool) {
	var mu sync.Mutex
	confirmed, next := 0, 0
	w.Node(func(*sim.Node) {
		text, err := os.ReadFile("counter")
		if err != nil && !os.IsNotExist(err) {
			panic(err)
		}
		next, _ = strconv.Atoi(string(text))
		if next < confirmed {
			w.Fail("the counter never falls", "it is %d after %d", next, confirmed)
		}
	})
	w.Action("count", 6, func(*sim.Node, int) {
		mu.Lock()
		defer mu.Unlock()
		next++
		if store(fmt.Sprintf("%08d", next)) {
			confirmed = next
		}
	})
}

// A failed sync is repeated. Linux has then marked the pages clean, so the second sync succeeds and writes nothing.
func TestSyncIsRetried(t *testing.T) {
	twins(t, sim.Options{With: sim.DiskErrors}, "the counter never falls", func(w *sim.World, isFixed bool) {
		counter(w, func(text string) bool {
			f, err := os.OpenFile("counter", os.O_CREATE|os.O_WRONLY, 0o600)
			if err != nil {
				return false
			}
			defer f.Close()
			if _, err := f.WriteAt([]byte(text), 0); err != nil {
				return false
			}
			for f.Sync() != nil {
				if isFixed {
					return false
				}
			}
			syncFolder()
			return true
		})
	})
}
