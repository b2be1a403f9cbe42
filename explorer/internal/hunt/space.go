package hunt

import (
	"math/rand/v2"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// space is all that an order can do with a system. An order only chooses moves. The results and the limits
// of its search are the business of the hunter.
type space interface {
	anyStart(*rand.Rand) *position

	// messages returns those that the search has met so far, by their numbers.
	messages() []local.Message

	// The results of movesAt and movesFrom are valid until the next call of either.
	appendSources([]source, *global.State) []source
	movesAt(*position) (moves []global.Move, isTerminal bool, err error)
	movesFrom(p *position, from source, keep func(global.Move) bool) ([]global.Move, error)

	// A walk begins, and then visits and advances in turn. Each of these judges what the walk has reached.
	beginWalk()
	visit(*position) (isOpen bool)
	advance(*position, global.Move)
	judgeIfEnd(*position) error
	judgeLast(*position) error

	Charge(t search.Task, times int)
	poll() error
}

func (h *hunter) anyStart(rng *rand.Rand) *position { return h.start(rng.IntN(len(h.starts))) }

func (h *hunter) messages() []local.Message { return h.Sys.Messages }

func (h *hunter) beginWalk() { h.Walks++ }

// movesFrom is movesOf for a position.
func (h *hunter) movesFrom(p *position, from source, keep func(global.Move) bool) (moves []global.Move, err error) {
	err = h.at(p, func() (err error) {
		moves, err = h.movesOf(&p.State, from, keep)
		return err
	})
	return moves, err
}

// judgeIfEnd calls judgeEnd if only faults can change the state.
func (h *hunter) judgeIfEnd(p *position) error {
	if !h.hasEnds {
		return nil
	}
	return h.at(p, func() error {
		isAtEnd, err := h.isAtEnd(&p.State)
		if isAtEnd {
			h.judgeEnd(p)
		}
		return err
	})
}

// judgeLast judges the properties of infinite runs at a position from which a walk cannot continue.
func (h *hunter) judgeLast(p *position) error {
	if h.runs == nil {
		return nil
	}
	return h.runs.judgeGoalsAt(p)
}
