package search

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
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
func (s *Search) Random() error {
	b := &base{Search: s, copies: map[uint32]int{}}
	s.reduction = newReduction(s)
	err := b.searchPaths(space.randomWalks)
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].Nearest != nil {
			s.shorten(i)
		}
	}
	return s.finish(err)
}

// walker is a random search.
type walker[K stateset.Words] struct {
	pathSearch[K]
	farthest int // the greatest depth at which a walk has found a new state
}

// randomWalks makes random walks until a limit is reached, or a property is violated.
func (s *spaceOf[K]) randomWalks() error {
	w := &walker[K]{pathSearch: pathSearch[K]{spaceOf: s}}
	starts := global.Distinct(s.Starts)
	s.Walks = 0
	for idle := 0; idle < idleWalks; idle++ {
		// Each walk has its own random source, so the nth walk does not depend on earlier ones.
		rng := rand.New(rand.NewPCG(s.Seed, uint64(s.Walks)))
		known := s.States
		s.Walks++
		w.start, _ = s.rel.Pack(starts[rng.IntN(len(starts))])
		w.path = w.path[:0]
		if err := w.walk(rng); err != nil {
			w.way = w.unpackPath()
			return err
		}
		if s.States > known {
			idle = 0
		}
	}
	s.Cut = &Cut{"walks", idleWalks}
	return errCut
}

func (w *walker[K]) walk(rng *rand.Rand) error {
	limit := walkLength
	if w.Depth != nil {
		limit = *w.Depth
	}
	at := w.start
	for len(w.path) < w.farthest+idleMoves {
		if err := w.pause(len(w.path), 0); err != nil {
			return err
		}
		fresh := w.set.Add(&at)
		if fresh {
			w.farthest = max(w.farthest, len(w.path))
			if w.meet(&at) {
				w.set.Exclude(&at)
			}
			if w.isOver() {
				return errCut
			}
			if err := w.enoughForMore(); err != nil {
				return err
			}
		}
		if w.set.Excluded(&at) {
			return nil
		}
		moves, err := w.moves(&at)
		if err != nil {
			return err
		}
		if fresh {
			if len(moves) == 0 {
				w.Terminal++
			}
			if w.evaluateEnd(&at, moves); w.isOver() {
				return errCut
			}
		}
		moves = slices.DeleteFunc(moves, func(m packed.Made[K]) bool { return m.Next == at })
		if len(w.path) == limit || len(moves) == 0 {
			return nil
		}
		m := moves[rng.IntN(len(moves))]
		w.path = append(w.path, step[K]{m, at})
		w.Transitions++
		w.Deepest = max(w.Deepest, len(w.path))
		if w.evaluateStep(); w.isOver() {
			return errCut
		}
		at = m.Next
	}
	return nil
}

// enoughForMore checks from time to time whether there is enough memory for more states.
func (s *spaceOf[K]) enoughForMore() error {
	const portion = 1 << 10 // number of states between two checks
	if s.States%portion != 0 {
		return nil
	}
	return s.enough(func() int64 { return s.set.Need(portion) + s.judge.Need(portion, s.States) + portion<<10 })
}

// shorten removes moves from the path to a violation, as long as the rest still violates the
// property. It first removes single moves, and then pairs, such as a move and another one that
// reverses it.
func (s *Search) shorten(i int) {
	const paired = 64 // the maximum length for removing pairs, because there are many of them
	for s.leaveOut(i, 1) || len(s.paths[i].Moves) <= paired && s.leaveOut(i, 2) {
	}
}

// leaveOut removes one move or a pair of moves from the path of a property, starting at the end. It
// returns false if this is not possible.
func (s *Search) leaveOut(i, moves int) (shorter bool) {
	for n := len(s.paths[i].Moves) - 1; n >= 0; n-- {
		rest := slices.Delete(slices.Clone(s.paths[i].Moves), n, n+1)
		if moves == 1 {
			if s.take(i, rest) {
				shorter = true
				n = min(n, len(s.paths[i].Moves))
			}
			continue
		}
		for m := n - 1; m >= 0; m-- {
			if s.take(i, slices.Delete(slices.Clone(rest), m, m+1)) {
				return true
			}
		}
	}
	return shorter
}

// take replaces the path of a property, if the new moves also lead to a hit.
func (s *Search) take(i int, moves []global.Move) bool {
	path, at, ok := s.again(i, global.Path{Start: s.paths[i].Start, Moves: moves})
	if ok {
		p := &s.Checker.Properties[i]
		s.paths[i], p.Nearest, p.Depth = path, at, len(path.Moves)
	}
	return ok
}

// again repeats the moves of a path, up to the first hit of the property. ok is false if there is
// none, or if a move is not possible.
func (s *Search) again(i int, p global.Path) (path global.Path, at *property.Hit, ok bool) {
	panics := s.Checker.Properties[i].Nearest.Panics
	f := p.Start
	path.Start = f
	for n := 0; ; n++ {
		moves, err := s.Sys.Moves(f)
		if err != nil {
			return path, nil, false
		}
		if s.Checker.HitAt(i, f, moves) {
			return path, &property.Hit{At: f, Panics: panics}, true
		}
		if n == len(p.Moves) || s.Checker.Beyond(&f) {
			return path, nil, false
		}
		next := slices.IndexFunc(moves, func(m global.Move) bool {
			return m.Kind == p.Moves[n].Kind && m.Agent == p.Moves[n].Agent && m.Message == p.Moves[n].Message && m.Action == p.Moves[n].Action
		})
		if next < 0 {
			return path, nil, false
		}
		path.Moves = append(path.Moves, moves[next])
		g := s.Sys.After(f, moves[next])
		if s.Checker.HitBetween(i, f, g) {
			return path, &property.Hit{At: f, To: &g, Panics: panics}, true
		}
		f = g
	}
}
