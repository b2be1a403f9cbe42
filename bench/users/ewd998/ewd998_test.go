package ewd998

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// The numbers are those of TLC, which counts levels instead of moves.
func TestCountsAreThoseOfTLC(t *testing.T) {
	r, err := explorer.Explore(t.Context(), System(), explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != explorer.Holds || r.States != 321_370 || r.Depth != 47-1 {
		t.Errorf("%s, with %d states and depth %d", r.Verdict, r.States, r.Depth)
	}
}

// The handlers take most of the time, because they are called once for each state.
func BenchmarkEWD998(b *testing.B) {
	for b.Loop() {
		if _, err := explorer.Explore(b.Context(), System(), explorer.Options{}); err != nil {
			b.Fatal(err)
		}
	}
}
