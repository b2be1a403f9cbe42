package explorer_test

import (
	"context"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// In a system of many agents, one state is much work. Limits apply before it is done.
func TestLimitsApplyWithinAState(t *testing.T) {
	const agents = 300
	for _, atStart := range []bool{false, true} {
		for _, order := range []explorer.Search{explorer.BFS, explorer.DFS, explorer.Random} {
			ctx, cancel := context.WithCancel(t.Context())
			calls := 0
			broadcast := func() (sent []model.Message[ticket]) {
				cancel()
				calls++
				for id := range model.ID(agents) {
					sent = append(sent, model.Message[ticket]{To: id + 1})
				}
				return sent
			}
			agent := scripted[int, ticket]{actions: action("ask", func(int) (int, []model.Message[ticket], bool) { return 1, broadcast(), true })}
			if atStart {
				agent.fresh = func(model.ID, int) (int, []model.Message[ticket]) { return 0, broadcast() }
			}
			sys := systemOf(slices.Repeat([]model.Node{model.Of(agent)}, agents)...)
			r, err := explorer.Explore(ctx, sys, explorer.Options{Search: order})
			cancel()
			if err != nil {
				t.Fatal(err)
			}
			if b := bound(t, r); b.Name != "interrupted" || r.Verdict != explorer.Incomplete || calls >= agents {
				t.Errorf("%s: %s after %d calls, with the bound %v", order, r.Verdict, calls, b)
			}
		}
	}
}

func TestMaxMemoryOfManyAgents(t *testing.T) {
	longtest.Require(t)
	const limit = 100e6
	r := exploreHungry(t, "many agents", limit)
	if b := bound(t, r); b.Name != "memory" || r.PeakMemoryBytes > limit && !raceDetector {
		t.Errorf("the process took %d bytes, and the bound is %v", r.PeakMemoryBytes, b)
	}
}
