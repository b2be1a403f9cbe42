package hunt

import (
	"math/rand/v2"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Often no move of a path can go until some others have changed their places, or one has been
// exchanged. So the shortener also wanders among the paths of the same length that have the hit.

const (
	editsForEachMove = 100

	// mostToWander is a two-hundredth of an effort of 1. Twins shorten a path in each smaller setting.
	mostToWander search.Work = 60_000_000
)

// wander edits the path at random. It goes on from each result that has the hit, and keeps a
// result only if it is shorter.
func (s shortener) wander() {
	rng := rand.New(rand.NewPCG(s.Seed, 7))
	until := s.Work() + mostToWander
	path := s.Paths[s.property]
	for n := 0; n < editsForEachMove*len(path.Moves) && s.Work() < until && s.canContinue(); n++ {
		edited, at := s.attempt(s.edit(path, rng))
		if at == nil {
			continue
		}
		path = edited
		if len(path.Moves) < len(s.moves()) {
			s.keep(path, at)
		}
	}
}

// edit returns the moves of a path after one of them was removed, put in another place, or exchanged
// for any that is possible there. So there are never more.
func (s shortener) edit(p global.Path, rng *rand.Rand) []global.Move {
	n := rng.IntN(len(p.Moves))
	others := slices.Delete(slices.Clone(p.Moves), n, n+1)
	switch rng.IntN(3) {
	case 0:
		return slices.Insert(others, rng.IntN(len(p.Moves)), p.Moves[n])
	case 1:
		f := s.Sys.End(global.Path{Start: p.Start, Moves: p.Moves[:n]})
		if possible, _, _ := s.allMoves(&f); len(possible) > 0 { // there are none if a handler fails
			return slices.Insert(others, n, oneOf(rng, possible...))
		}
	}
	return others
}
