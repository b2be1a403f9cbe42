package scenario

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// The clock of these tests is simulated, so a sleep puts the searches into an exact order.

// searchFor returns a search that takes some time, and has enough memory.
func searchFor(d time.Duration) func() bool {
	return func() bool {
		<-time.After(d)
		return false
	}
}

func TestASearchThatLacksMemoryBesideAnotherRunsAgainAlone(t *testing.T) {
	for name, neighbour := range map[string]struct{ begins, takes time.Duration }{
		"it is there all the time": {0, 10 * time.Second},
		"it ends first":            {0, 2 * time.Second},
		"it comes and goes":        {2 * time.Second, time.Second / 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			var n neighbourhood
			time.AfterFunc(neighbour.begins, func() { n.run(t.Context(), t, searchFor(neighbour.takes)) })
			<-time.After(time.Second)
			calls := 0
			n.run(t.Context(), t, func() bool {
				calls++
				if calls == 2 {
					go n.run(t.Context(), t, searchFor(0)) // a latecomer must wait
				}
				<-time.After(2 * time.Second)
				n.mu.Lock()
				defer n.mu.Unlock()
				if calls == 2 && (n.running != 1 || n.begun != 3) {
					t.Errorf("%s: in the second try, %d searches run, and %d have begun", name, n.running, n.begun)
				}
				return true
			})
			<-time.After(time.Minute)
			if calls != 2 || !n.enter(true) {
				t.Errorf("%s: there were %d tries, and %d searches still run", name, calls, n.running)
			}
		})
	}
}

func TestOtherSearchesRunOnce(t *testing.T) {
	var n neighbourhood
	callsIf := func(lacksMemory bool) (calls int) {
		n.run(t.Context(), t, func() bool {
			calls++
			return lacksMemory
		})
		return calls
	}
	for range 2 { // a search that has ended is no neighbour
		if calls := callsIf(true); calls != 1 {
			t.Errorf("a search that lacks memory alone runs %d times", calls)
		}
	}
	n.enter(false)
	if calls := callsIf(false); calls != 1 {
		t.Errorf("a search with enough memory runs %d times", calls)
	}
}

func TestASearchWhoseContextEndsWaitsForNoNeighbour(t *testing.T) {
	for _, isExclusive := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var n neighbourhood
			n.enter(isExclusive) // it never leaves
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			calls := 0
			n.run(ctx, t, func() bool {
				calls++
				return true
			})
			if calls != 1 || n.running != 1 || n.isExclusive != isExclusive {
				t.Errorf("beside an exclusive search: %t; there were %d tries, and %d searches run", isExclusive, calls, n.running)
			}
		})
	}
}
