package counter

import (
	"testing"

	"github.com/caulk-go/caulk/service/internal/rules"
)

func TestJobsShareTheCounter(t *testing.T) {
	_, s := Walk(t, Rules(t, rules.Faults{}, Increment, Increment), rules.Begin, rules.Begin, rules.Effect, rules.Effect)
	if Value(s) != 2 {
		t.Errorf("the counter is %d, want 2", Value(s))
	}
}
