package cases

import (
	"bytes"
	"encoding/gob"
	"encoding/json/v2"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
	"uuid"

	"github.com/caulk-go/caulk/sim"
)

// Package uuid makes the IDs of one process rise. If two nodes shared its variables, their IDs would rise too.
func TestIsolatedNodesOrderTheirOwnUUIDs(t *testing.T) {
	o := only(sim.Drifts, 40)
	o.Isolate, o.Duration = true, 10*time.Second
	violates(t, o, "later IDs sort later", func(w *sim.World) {
		var last uuid.UUID
		turns := make(chan bool, 1)
		turns <- true
		for range 2 {
			w.Node(func(*sim.Node) {
				go func() {
					time.Sleep(5500 * time.Millisecond)
					for range 4 {
						<-turns
						time.Sleep(time.Millisecond)
						id := uuid.NewV7()
						if id.Compare(last) < 0 {
							w.Fail("later IDs sort later", "%v follows %v", id, last)
						}
						last = id
						turns <- true
					}
				}()
			})
		}
	})
}

// Without Isolate, an execution must not begin with the last ID of the one before it.
func TestUUIDsRepeatWithoutIsolate(t *testing.T) {
	passes(t, only(0, 20), alone(func(*sim.World) {
		const fraction = 7 // the byte that counts the IDs of one instant
		time.Sleep(time.Duration(uuid.NewV7()[fraction]) * time.Millisecond)
	}))
}

func TestOrderOfUnsortedJSONVaries(t *testing.T) {
	marshals := func(options ...json.Options) func(*sim.World) {
		return alone(func(w *sim.World) {
			if text := string(must(json.Marshal(map[string]int{"a": 1, "b": 2}, options...))); text != `{"a":1,"b":2}` {
				w.Fail("sorted", "%s", text)
			}
		})
	}
	violates(t, only(0, 20), "sorted", marshals())
	passes(t, only(0, 20), marshals(json.Deterministic(true)))
}

// ordersOfGob returns the number of different encodings that one map gets.
func ordersOfGob() int {
	seen := map[string]bool{}
	for range 50 {
		var b bytes.Buffer
		check(gob.NewEncoder(&b).Encode(map[string]int{"a": 1, "b": 2}))
		seen[b.String()] = true
	}
	return len(seen)
}

func TestStandardLibrarySubject(t *testing.T) {
	if os.Getenv(subjectVariable) == "" {
		t.Skip("another test runs this one")
	}
	o := only(0, 1)
	o.Isolate = true
	sim.Check(t, o, func(w *sim.World) {
		ids := make(chan uuid.UUID, 1)
		w.Node(func(*sim.Node) {
			for range 20_000 { // this takes the time in the IDs 5 ms ahead of the clock
				uuid.NewV7()
			}
			ids <- uuid.NewV7()
		})
		w.Node(func(*sim.Node) {
			first := <-ids
			w.Fail("seen", "orders %d, rise %t", ordersOfGob(), first.Compare(uuid.NewV7()) < 0)
		})
		w.Eventually("it returns", func() error { return nil })
	})
}

func TestAKeptPlanHasTheStandardLibraryOfItsFormat(t *testing.T) {
	for format, want := range map[string]string{"v4": "seen: orders 1, rise true", "v5": "seen: orders 2, rise false"} {
		t.Run(format, func(t *testing.T) {
			dir := t.TempDir()
			folder := filepath.Join(dir, "testdata", "caulk", "TestStandardLibrarySubject")
			check(os.MkdirAll(folder, 0o700))
			check(os.WriteFile(filepath.Join(folder, "a.plan"), fmt.Appendf(nil, `{"Format": "caulk/plan/%s"}`, format), 0o600))
			output, _ := runSubject(t, dir, "standard", "-test.run=^TestStandardLibrarySubject$")
			contains(t, output, want, "this is the kept path")
		})
	}
}
