package history_test

import (
	"testing"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/history"
)

// The tests have a file of their own, so that the documentation shows the whole file of the example.
func TestExample(t *testing.T) { testRegister(t) }

func TestExampleWithCrashes(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{Executions: 100}, inMemory)
	if err != nil || r.Property != history.Property {
		t.Fatalf("the stale read is not found: %v\n%s", err, r.Text)
	}
}
