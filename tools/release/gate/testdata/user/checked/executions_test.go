package checked

// The tests in this file pass with v0.1.7.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// It relies on World.TB giving each node its own artifacts, and on the story having what a node has
// written to Output without a newline.
func TestArtifactsAndOutputOfNodes(t *testing.T) {
	o := sim.Options{Executions: 3, Without: sim.AllFaults}
	r, err := sim.Explore(t, o, func(w *sim.World) {
		tb := w.TB()
		for range 2 {
			w.Node(func(n *sim.Node) {
				err := os.Mkdir(filepath.Join(tb.ArtifactDir(), "logs"), 0o700)
				if err != nil {
					tb.Fatal(err)
				}
				fmt.Fprintf(tb.Output(), "member %d is ready", n.ID)
			})
		}
		w.Finally("there is no story", func() error { return errors.New("on purpose") })
	})
	if err != nil {
		t.Fatal(err)
	}
	if r.Property != "there is no story" || !strings.Contains(r.Text, "member 2 is ready") {
		t.Errorf("the story is:\n%s", r.Text)
	}
}

// A subtest watches an invariant for as long as its node runs. It relies on such a subtest running,
// which Eventually confirms, and on it being free to end with the execution.
func TestSubtestWatchesUntilTheEnd(t *testing.T) {
	sim.Check(t, sim.Options{Executions: 5, Without: sim.AllFaults}, func(w *sim.World) {
		rounds := 0
		w.Node(func(*sim.Node) {
			go t.Run("watch", func(*testing.T) {
				for {
					before := time.Now()
					time.Sleep(time.Second)
					if !time.Now().After(before) {
						w.Fail("time passes", "it is still %v", before)
					}
					rounds++
				}
			})
		})
		w.Eventually("the subtest watches", func() error {
			if rounds < 3 {
				return errors.New("too few rounds")
			}
			return nil
		})
	})
}

// A check of Finally hands its results to a parallel subtest. It relies on that subtest running
// after the test has returned, as usual, which the cleanup confirms.
func TestFinallyStartsAParallelSubtest(t *testing.T) {
	judged := make(chan bool, 1000)
	t.Cleanup(func() {
		if len(judged) == 0 {
			t.Error("no subtest has run")
		}
	})
	sim.Check(t, sim.Options{Executions: 3, Without: sim.AllFaults}, func(w *sim.World) {
		starts := 0
		w.Node(func(*sim.Node) { starts++ })
		w.Finally("the results are judged", func() error {
			t.Run("starts", func(t *testing.T) {
				t.Parallel()
				judged <- true
				if starts != 1 {
					t.Errorf("the node has started %d times", starts)
				}
			})
			return nil
		})
	})
}
