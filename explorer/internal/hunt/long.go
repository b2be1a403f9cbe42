package hunt

import (
	"cmp"
	"math"

	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Long makes the walks of a hunt, but ever longer ones, until it finds a violation or a limit ends it. It is for a bug that needs no
// unusual order, but many moves, as when a log fills up.
//
// The length of a walk is a multiple of the square root of all moves so far. So both the length and the number of the walks grow without limit.
func Long(s *search.Search) error {
	const factor = 16 // each walk is about 128 moves longer than the last
	return run(s, func(h *hunter) error {
		w := newWalker(h, 5)
		for {
			w.leastLength = factor * int(math.Sqrt(float64(h.Transitions)))
			h.Charge(search.Move, 1) // a walk without a move takes time, too
			if err := cmp.Or(w.round(), h.poll()); err != nil {
				return err
			}
		}
	})
}
