package pathsearch

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

const (
	walkLength = 1000   // the maximum number of moves in a walk, if Depth is not set
	idleMoves  = 200    // a walk ends this number of moves after the greatest depth at which any walk has found a new state
	idleWalks  = 10_000 // the search ends after this number of consecutive walks without a new state
)

// Random makes random walks from the start states. In each state, all moves that lead to another
// state are equally likely. A walk ends if there is no such move, if the state is inconsistent,
// halted or outside the boundary, or if it is too long. Random walks find deep violations in
// systems that are too large for a complete search, but prove nothing. The path to a violation is
// shortened.
func Random(s *search.Search) error {
	err := run(s, orders.randomWalks)
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].Nearest != nil {
			shortener{s}.shorten(i)
		}
	}
	return s.Finish(err)
}

// randomSearch makes random walks with one layout.
type randomSearch[K stateset.Words] struct {
	*pathSearch[K]
	starts   []global.State
	farthest int // the greatest depth at which a walk has found a new state
}

// walk is a random walk. Each has its own random source, so it does not depend on other walks.
type walk[K stateset.Words] struct {
	rng   *rand.Rand
	start K
	path  []step[K]
	moves []packed.Made[K] // a buffer
}

// randomWalks makes random walks until a limit is reached, or a property is violated.
//
// The workers go ahead, each on its own walks, as far as the local transitions are known. Then the
// walks are completed, counted and checked in order. So the result is the same for any number of
// workers.
func (s *pathSearch[K]) randomWalks() error {
	const each = 32 // number of walks that each worker begins at a time
	r := &randomSearch[K]{pathSearch: s, starts: global.Distinct(s.Starts)}
	workers := s.Workers
	walks := make([]walk[K], each*workers)
	s.Walks = 0
	for idle := 0; ; {
		s.judge.Frozen = true
		stateset.Parallel(workers, func(i int) {
			x := s.judge.NewExpander(nil)
			for n := i; n < len(walks); n += workers {
				r.begin(&walks[n], s.Walks+int64(n))
				r.goAhead(&walks[n], x)
			}
		})
		s.judge.Frozen = false
		for i := range walks {
			if idle == idleWalks {
				s.Cut = &search.Cut{Name: "walks", Limit: idleWalks}
				return search.ErrCut
			}
			known := s.States
			s.Walks++
			if err := r.complete(&walks[i]); err != nil {
				s.Current = r.unpackPath()
				return err
			}
			if idle++; s.States > known {
				idle = 0
			}
		}
	}
}

func (r *randomSearch[K]) begin(w *walk[K], number int64) {
	w.rng = rand.New(rand.NewPCG(r.Seed, uint64(int64(r.FirstWalk)+number*int64(r.WalkStride))))
	w.start, _ = r.rel.Pack(r.starts[w.rng.IntN(len(r.starts))])
	w.path = w.path[:0]
}

// goAhead continues a walk as far as its moves are known. It can go too far: beyond a state in
// which the walk has to end.
func (r *randomSearch[K]) goAhead(w *walk[K], x *packed.Expander[K]) {
	for len(w.path) < r.farthest+idleMoves {
		at := w.at(len(w.path))
		w.moves = w.moves[:0]
		if r.rel.Halted(&at) || !x.Moves(&at, func(m *packed.Made[K]) { w.moves = append(w.moves, *m) }) || !r.move(w, w.moves) {
			return
		}
	}
}

// at returns the state after a number of moves.
func (w *walk[K]) at(moves int) K {
	if moves == 0 {
		return w.start
	}
	return w.path[moves-1].Next
}

// move makes one of the moves that lead to another state. It returns false if there is none, or if
// the walk is too long.
func (r *randomSearch[K]) move(w *walk[K], moves []packed.Made[K]) bool {
	limit := walkLength
	if r.MaxDepth != nil {
		limit = *r.MaxDepth
	}
	at := w.at(len(w.path))
	moves = slices.DeleteFunc(moves, func(m packed.Made[K]) bool { return m.Next == at })
	if len(w.path) == limit || len(moves) == 0 {
		return false
	}
	w.path = append(w.path, step[K]{moves[w.rng.IntN(len(moves))], at})
	return true
}

// complete counts and checks the states of a walk, and continues it to its end.
func (r *randomSearch[K]) complete(w *walk[K]) error {
	r.start = w.start
	ends := r.Checker.Any((*property.Property).ByEnd)
	for n := 0; n < r.farthest+idleMoves; n++ {
		r.path = w.path[:n]
		at := w.at(n)
		fresh := r.set.Add(&at)
		if fresh {
			r.farthest = max(r.farthest, n)
			if r.visit(&at) {
				r.set.Exclude(&at)
			}
			if r.IsOver() {
				return search.ErrCut
			}
			if err := r.enoughForMore(); err != nil {
				return err
			}
		}
		if fresh || n == 0 {
			if err := r.CheckLimits(n, 0); err != nil {
				return err
			}
		}
		if r.set.Excluded(&at) {
			return nil
		}
		if last := n == len(w.path); last || fresh && ends {
			moves, err := r.moves(&at, w.moves)
			if err != nil {
				return err
			}
			if fresh {
				if len(moves) == 0 {
					r.Terminal++
				}
				if r.evaluateEnd(&at, moves); r.IsOver() {
					return search.ErrCut
				}
			}
			if last && !r.move(w, moves) {
				return nil
			}
		}
		r.path = w.path[:n+1]
		r.Transitions++
		r.Deepest = max(r.Deepest, n+1)
		if r.evaluateStep(); r.IsOver() {
			return search.ErrCut
		}
	}
	return nil
}
