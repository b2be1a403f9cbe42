package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/bench/users/ewd998"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
)

// The numbers are those of TLC, which counts levels instead of moves.
func TestEWD998(t *testing.T) {
	if !longtest.Enabled() {
		t.Skip("takes several seconds")
	}
	r := explore(t, ewd998.System(), explorer.Options{})
	if r.Verdict != explorer.Holds || r.States != 321_370 || r.Depth != 47-1 {
		t.Errorf("%s, with %d states and depth %d", r.Verdict, r.States, r.Depth)
	}
}

// The handlers take most of the time, because they are called once for each state.
func BenchmarkEWD998(b *testing.B) {
	for b.Loop() {
		if _, err := explorer.Explore(b.Context(), ewd998.System(), explorer.Options{}); err != nil {
			b.Fatal(err)
		}
	}
}
