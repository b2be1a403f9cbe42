package explorer_test

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

// chain is a system with a single path: two agents pass a token back and forth, with a new number in each move.
func chain(moves int) model.System {
	node := model.Of(scripted[int, ticket]{
		fresh: func(self model.ID, _ int) (int, []model.Message[ticket]) { return 0, send(2, ticket{1})[:2-self] },
		receive: func(_ int, m model.Message[ticket]) (int, []model.Message[ticket]) {
			if m.Body.N == moves {
				return moves, nil
			}
			return m.Body.N, send(m.From, ticket{m.Body.N + 1})
		},
	})
	sys := systemOf(node, node)
	sys.Properties = []model.Property{neverAt(1, -1)}
	return sys
}

// A level takes more than 50 µs however few states it has, and a unit of work stands for a nanosecond.
func TestEachLevelOfAChainIsWork(t *testing.T) {
	const work, most = 100_000_000, 2000
	r, err := explorer.ExploreWithWork(t.Context(), chain(1<<30), explorer.Options{}, work, only(schedule.BreadthFirst))
	if err != nil {
		t.Fatal(err)
	}
	if r.Depth > most || r.Depth < most/4 {
		t.Errorf("the search has reached a depth of %d", r.Depth)
	}
}

// The time for a move must not grow with the length. The search looks for dead messages from 65,536 states on.
func BenchmarkChain(b *testing.B) {
	for _, moves := range []int{50_000, 200_000} {
		b.Run(fmt.Sprint(moves), func(b *testing.B) {
			for b.Loop() {
				explore(b, chain(moves), explorer.Options{CheapLabels: true})
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*moves), "ns/move")
		})
	}
}
