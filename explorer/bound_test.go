package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// The names are spelled out, because stored reports contain them.
func TestEndedBy(t *testing.T) {
	for _, c := range []struct {
		bounds  []string
		want    string
		isEarly bool
	}{
		{nil, "", false},
		{[]string{"boundary", "halt"}, "", false},
		{[]string{"boundary", "depth"}, explorer.BoundDepth, false},
		{[]string{"halt", "effort"}, explorer.BoundEffort, false},
		{[]string{"states", "halt"}, explorer.BoundStates, true},
		{[]string{"depth", "time"}, explorer.BoundTime, true},
		{[]string{"memory"}, explorer.BoundMemory, true},
		{[]string{"interrupted"}, explorer.BoundInterrupted, true},
		{[]string{"endless"}, explorer.BoundEndless, true},
		{[]string{"walks"}, explorer.BoundWalks, true},
		{[]string{"of a later release"}, "of a later release", true},
	} {
		var r explorer.Report
		for _, name := range c.bounds {
			r.Bounds = append(r.Bounds, explorer.Bound{Name: name})
		}
		if got := r.EndedBy(); got.Name != c.want || got.IsEarly() != c.isEarly {
			t.Errorf("the bounds %q: ended by %q, early: %v; want %q, %v", c.bounds, got.Name, got.IsEarly(), c.want, c.isEarly)
		}
	}
}
