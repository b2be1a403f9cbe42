// Package hunt looks for violations in systems that are too large for a complete search. It proves nothing, and does
// not check properties of infinite runs.
//
// No single order of search finds most bugs, so Hunt divides its work among several, each in a file of its own.
// Random makes plain walks. Follow repeats a path that was found in another system.
package hunt

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// order is a way to choose the states to visit.
type order interface {
	// round continues the search for a short while. It returns search.ErrCut if the search must end.
	round() error
}

// BenchmarkOrders compares the orders. TestOrdersThatKeepTheirProgress has bugs that walks from the start do not find.
var orders = []struct {
	name string
	make func(*hunter) order
}{
	{"filters", func(h *hunter) order { return newFilters(h) }},
	{"rarity", func(h *hunter) order { return newRarity(h) }},
	{"novelty", func(h *hunter) order { return newNovelty(h) }},
}

// Hunt searches until it finds a violation, or until MaxWork or another limit ends it. The orders take turns, so that each does
// the same amount of work. last is the name of the order that had the last turn, and so has found the violation if there is one.
func Hunt(s *search.Search) (last string, err error) {
	type turn struct {
		order
		name string
		work search.Work
	}
	err = run(s, func(h *hunter) error {
		var turns []*turn
		for _, o := range orders {
			turns = append(turns, &turn{order: o.make(h), name: o.name})
		}
		for {
			t := slices.MinFunc(turns, func(a, b *turn) int { return cmp.Compare(a.work, b.work) })
			last = t.name
			before := h.Work()
			h.Charge(search.Move, 1) // a round without a move takes time, too
			if err := cmp.Or(t.round(), h.poll()); err != nil {
				return err
			}
			t.work += h.Work() - before
		}
	}, (*hunter).removeChunks)
	return last, err
}
