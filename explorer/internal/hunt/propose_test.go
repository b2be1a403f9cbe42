package hunt

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// searchOfQueue returns one with about the work that an effort of 1 gives to its hunts, and again
// to its direct walks.
func searchOfQueue(b *testing.B, params map[string]int, seed uint64) *search.Search {
	sys, err := queue.Algorithm.System(model.Config{Params: params})
	if err != nil {
		b.Fatal(err)
	}
	s := newSearch(b, sys)
	s.MaxWork, s.Seed = 2_000_000_000, seed
	return s
}

func BenchmarkMovesOfTheQueue(b *testing.B) {
	b.Run("hunts", func(b *testing.B) {
		var moves int64
		for b.Loop() {
			s := searchOfQueue(b, nil, 0)
			if _, err := Hunt(s, Options{}); err != nil {
				b.Fatal(err)
			}
			moves += s.Transitions
		}
		b.ReportMetric(float64(moves)/b.Elapsed().Seconds(), "moves/s")
	})
	b.Run("direct", func(b *testing.B) {
		var moves int64
		for b.Loop() {
			s := searchOfQueue(b, nil, 0)
			if p, err := Propose(s, MostMemoBytes); p != nil || err != nil {
				b.Fatal(p, err)
			}
			moves += s.States
		}
		b.ReportMetric(float64(moves)/b.Elapsed().Seconds(), "moves/s")
	})
}

// BenchmarkProposals counts the hard bugs of the queue that direct walks find. Each iteration has
// another seed; use -benchtime 3x or more.
func BenchmarkProposals(b *testing.B) {
	found := 0
	for seed := uint64(0); b.Loop(); seed++ {
		for _, bug := range queue.Bugs() {
			if !strings.HasPrefix(bug.Name, "hard-") {
				continue
			}
			p, err := Propose(searchOfQueue(b, bug.Params, seed), MostMemoBytes)
			if err != nil {
				b.Fatal(err)
			}
			if p != nil {
				found++
			}
		}
	}
	b.ReportMetric(float64(found)/float64(b.N), "bugs/op")
}
