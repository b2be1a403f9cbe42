package hunt

import (
	"math/rand/v2"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

const (
	walkLength = 1000   // the maximum number of moves in a walk, if Depth is not set
	idleMoves  = 200    // a walk ends this number of moves after the greatest depth at which any walk has found a new state
	idleWalks  = 10_000 // Random ends after this number of consecutive walks without a new state
)

// Random makes random walks from the start states. In each state, all moves that lead to another
// state are equally likely. A walk ends if there is no such move, if the state is inconsistent,
// halted or outside the boundary, or if it is too long. Each state is counted once. The path to a violation is
// shortened.
func Random(s *search.Search) error {
	return run(s, func(h *hunter) error {
		w := newWalks(h)
		for idle := 0; idle < idleWalks; idle++ {
			known := h.States
			if err := w.round(); err != nil {
				return err
			}
			if h.States > known {
				idle = -1
			}
		}
		h.Cut = &search.Cut{Name: search.IdleWalks, Limit: idleWalks}
		return search.ErrCut
	})
}

// walks is the state of Random. A round is one walk.
type walks struct {
	*hunter
	isOpen   map[string]bool // by the encoding of each state so far: the result of visit
	farthest int             // the greatest depth at which a walk has found a new state
	limit    int             // of the moves in a walk
	key      []byte          // a buffer
}

func newWalks(h *hunter) *walks {
	w := &walks{hunter: h, isOpen: map[string]bool{}, limit: walkLength}
	if h.MaxDepth != nil {
		w.limit = *h.MaxDepth
	}
	return w
}

func (w *walks) round() error {
	// Each walk has its own random source, so that shards can divide the walks.
	rng := rand.New(rand.NewPCG(w.Seed, uint64(int64(w.FirstWalk)+w.Walks*int64(w.WalkStride))))
	w.Walks++
	p := w.anyStart(rng)
	for n := 0; n < w.farthest+idleMoves; n++ {
		moves, err := w.enter(p)
		if err != nil || len(moves) == 0 || n == w.limit {
			return err
		}
		w.advance(p, moves[rng.IntN(len(moves))])
		if err := w.poll(); err != nil {
			return err
		}
	}
	return nil
}

// enter checks a state if it is new, and returns the moves with which a walk can continue.
func (w *walks) enter(p *position) (moves []global.Move, err error) {
	w.key = p.AppendKey(w.key[:0])
	isOpen, isKnown := w.isOpen[string(w.key)]
	depth := int(p.trail.length)
	if !isKnown {
		w.farthest = max(w.farthest, depth)
		isOpen = w.visit(p)
		w.isOpen[string(w.key)] = isOpen
	}
	if w.IsOver() {
		return nil, search.ErrCut
	}
	if !isKnown || depth == 0 {
		err = w.CheckLimits(depth, 0)
	}
	if err != nil || !isOpen {
		return nil, err
	}
	moves, isTerminal, err := w.movesAt(p)
	if err != nil || isKnown {
		return moves, err
	}
	if isTerminal {
		w.Terminal++
	}
	if w.hasEnds && isEnd(moves) {
		w.judgeEnd(p)
	}
	return moves, w.poll()
}
