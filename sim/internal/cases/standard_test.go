package cases

import (
	"encoding/json/v2"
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
