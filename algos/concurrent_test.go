package algos_test

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// All algorithms permit concurrent calls. Run this with the race detector after you add one.
func TestConcurrentCalls(t *testing.T) {
	longtest.RequireOrRace(t)
	for _, a := range algos.All() {
		sys, err := a.System(model.Config{})
		if err != nil || sys.Concurrent == nil {
			t.Fatalf("%s has no permission, or fails: %v", a.Name, err)
		}
		count := func(workers int) [3]int64 {
			o := explorer.Options{Workers: workers, MaxStates: 5000, KeepGoing: true, CheapLabels: true}
			r, err := explorer.Explore(t.Context(), sys.WithFaults(), o)
			if err != nil {
				t.Fatalf("%s: %v", a.Name, err)
			}
			return [3]int64{r.States, r.Transitions, r.HandlerCalls}
		}
		if one, three := count(1), count(3); one != three {
			t.Errorf("%s: one worker counts %v, and three count %v", a.Name, one, three)
		}
	}
}
