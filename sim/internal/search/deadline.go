package search

import (
	"time"

	"github.com/caulk-go/caulk/sim/internal/world"
)

// timer decides whether there is time for another execution that only improves the story of a failure. Without a deadline, there always is.
type timer struct {
	deadline time.Time     // can be zero
	slowest  time.Duration // of the failing execution and its variants
	isLate   bool          // it has refused an execution
}

func (t *timer) observe(r *world.Result) { t.slowest = max(t.slowest, r.Took) }

// allows reports whether another execution would leave time to tell the failure, which takes up to twice as long as to execute it.
func (t *timer) allows() bool {
	if !t.deadline.IsZero() && time.Until(t.deadline) < 3*t.slowest {
		t.isLate = true
	}
	return !t.isLate
}
