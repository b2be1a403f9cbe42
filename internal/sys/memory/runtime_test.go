package memory

import (
	"math"
	"runtime/debug"
	"testing"
)

const gibibyte = 1 << 30

// expectRuntimeLimit allows for the overhead and the margin, which a search subtracts.
func expectRuntimeLimit(t *testing.T, want int64) {
	t.Helper()
	if got := debug.SetMemoryLimit(-1); got > want || got < want/10*9 {
		t.Errorf("the limit of the runtime is %d, want about %d", got, want)
	}
}

func TestSearchesEndInAnyOrder(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, user := range []int64{math.MaxInt64, 30 * gibibyte} {
		debug.SetMemoryLimit(user)
		var restore []func()
		for _, bytes := range []int64{10 * gibibyte, 20 * gibibyte, 40 * gibibyte} {
			search := New(&bytes)
			restore = append(restore, search.Enforce())
			expectRuntimeLimit(t, 10*gibibyte)
		}
		restore[0]()
		expectRuntimeLimit(t, 20*gibibyte)
		restore[1]()
		expectRuntimeLimit(t, min(user, 40*gibibyte))
		restore[2]()
		if got := debug.SetMemoryLimit(-1); got != user {
			t.Errorf("the runtime keeps a limit of %d, want %d", got, user)
		}
	}
}

func TestLimitEndsWithTheOutermostCall(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	search := New(new(int64(10 * gibibyte)))
	restore := search.Enforce()
	search.Enforce()()
	expectRuntimeLimit(t, 10*gibibyte)
	restore()
	search.Allows(20 * gibibyte) // it measures again
	expectRuntimeLimit(t, math.MaxInt64)
}
