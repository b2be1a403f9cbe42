package search

import (
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// BreadthFirst explores all states, level by level, with all workers. It returns an error if the
// system cannot be explored.
func (s *Search) BreadthFirst() error {
	b := &base{Search: s, copies: map[uint32]int{}}
	s.reduction = newReduction(s)
	return s.finish(b.search())
}

// base is the part of a search that does not depend on the layout. All searches use it, not only
// those breadth first.
type base struct {
	*Search
	copies   map[uint32]int // see stateset.Demand
	inFlight int            // see stateset.Demand
	packed   int64          // the number of states when the layout was created
	effort   effort         // of the last batch
	asked    *global.State  // the state for which a pathSearch calls user code
}

// space contains the states, packed in a layout of any size. When the layout becomes too small, the
// search continues in a new space.
type space interface {
	Found

	// run continues the search. It returns nil if there are no more states, errCut if the search
	// must end, errOutgrown if the layout is too small, and errReduce to look for dead messages.
	run() error

	// order returns the levels of the states. The caller can change them.
	order() *stateset.Levels

	// visit calls f for the states in the ranges, in order. The state is valid until f returns.
	visit(ranges []stateset.Range, f func(state *global.State, inconsistent bool))

	// waiting returns the deferred states, and deferAll adds states to them.
	waiting() []global.State
	deferAll(states []global.State)

	// depthFirst searches depth first, and randomWalks makes random walks. Both end at the first
	// violation, unless KeepGoing is set.
	depthFirst() error
	randomWalks() error

	// put and insert add states to the growing level. Call wake before each new level.
	put(state *global.State, inconsistent bool)
	insert()
	wake()

	// refill adds the states in some ranges of another space, after a change to each.
	refill(from space, ranges []stateset.Range, change func(*global.State))

	// survey computes how large the next layout must be for all states.
	survey()

	// sample calls f for the states of one in so many combinations of the agents' states. The state
	// is valid until f returns. count returns the numbers of states, halted states and inconsistent
	// states.
	sample(one uint64, f func(state *global.State))
	count() (states, halted, inconsistent int64)

	graph(f *global.Fairness) property.Graph
	release()
}

// errOutgrown means that the layout is too small for what is known now.
var errOutgrown = errors.New("the layout is outgrown")

func (b *base) search() error {
	space, err := b.first()
	if space == nil {
		return err
	}
	for more := true; more && err == nil; {
		b.Found = space
		switch err = space.run(); {
		case err == errOutgrown:
			space, err = b.grow(space)
		case err == errReduce:
			space, err = b.reduce(space)
		case err == nil || err == errCut:
			if more, err = b.mustRepeat(); more {
				space, err = b.startOver(space)
			}
		}
	}
	if err != nil && err != errCut {
		return err
	}
	b.restore()
	if b.Cut != nil {
		b.save(space)
		b.Checker.CloseLevel(space.order().Depth() + 1) // an incomplete level can also contain results
	}
	if b.reachesRuns() {
		note, failed := b.Checker.CheckRuns(b.limits.ctx, space.graph)
		switch {
		case failed != nil && errors.Is(failed, b.limits.ctx.Err()):
			b.Cut = &Cut{Name: "interrupted"}
		case failed != nil:
			return failed
		case note != "":
			b.Notes = append(b.Notes, note)
		}
	}
	b.countLeft()
	space.release()
	return err
}

// grow returns a larger space with all states.
func (b *base) grow(old space) (space, error) {
	old.survey()
	next, err := b.newSpace(b.reduction.removes())
	if err != nil {
		return old, err
	}
	copySpace(next, old, func(*global.State) {})
	return next, nil
}

// first returns the initial space, with the start states or the states of a checkpoint.
func (b *base) first() (space, error) {
	if gather(b.Search, b.Options.Checkpoint.Resume != "")[0] {
		return b.resume()
	}
	starts, err := b.begin()
	if err != nil {
		return nil, err
	}
	for _, f := range starts {
		b.demandNetwork(&f)
	}
	space, err := b.newSpace(b.reduction.removes())
	if err != nil {
		return nil, err
	}
	for i := range starts {
		space.put(&starts[i], false)
	}
	return space, nil
}

// reachesRuns reports whether to check properties of infinite runs. This is not possible if the
// search ended because of time or memory, and not necessary after another violation.
func (b *base) reachesRuns() bool {
	return b.Panic == nil && (b.Cut == nil || b.Cut.Name == "depth" || b.Cut.Name == "states") && !b.isOver()
}

// countLeft counts the states that were not expanded, but can have moves. At the depth limit, it
// computes whether a state has moves: if not, it is terminal, and the search is still complete.
func (b *base) countLeft() {
	ask := b.Cut != nil && b.Cut.Name == "depth"
	ends := b.Checker.NewTally()
	b.Found.Unexpanded(func(f *global.State, _ int, inconsistent bool) {
		switch {
		case inconsistent || b.Sys.Halted(*f):
		case b.Checker.Beyond(f):
			b.Beyond++
		case ask && b.isTerminal(f):
			b.Terminal++
			b.checkEnd(&ends, f)
		default:
			b.Left++
		}
	})
	if ask {
		b.Checker.Add(&ends)
		b.Checker.CloseLevel(b.Deepest + 1)
	}
}

// isTerminal reports whether a state that was not expanded has no moves. It returns false if a
// handler fails.
func (s *Search) isTerminal(f *global.State) bool {
	if s.Sys.HasDelivery(*f) {
		return false
	}
	moves, err := s.Sys.Moves(*f)
	return err == nil && len(moves) == 0
}

// checkEnd evaluates the properties that must hold at the end, in a terminal state.
func (b *base) checkEnd(t *property.Tally, f *global.State) {
	for i := range b.Checker.Properties {
		if b.Checker.Properties[i].ByEnd() {
			a, _ := b.Checker.Evaluate(i, f)
			b.Checker.Count(t, i, a, func() *property.Hit { return &property.Hit{At: f.Clone()} })
		}
	}
}

// demand returns what a layout must be able to represent now.
func (b *base) demand() stateset.Demand {
	d := stateset.Demand{Bag: b.Sys.Model.Network == model.Bag, Copies: b.copies, InFlight: b.inFlight}
	for a := range b.Sys.Agents {
		d.Agents = append(d.Agents, len(b.Sys.Agents[a].States))
	}
	for _, budget := range b.Sys.Budgets {
		d.Fixed = append(d.Fixed, b.Sys.Model.Budgets[budget])
	}
	if o := b.Sys.Observer; o != nil {
		d.Extra = append(d.Extra, len(o.States))
	}
	for i := range b.Sys.Queues {
		d.Extra = append(d.Extra, len(b.Sys.Queues[i].Contents))
	}
	if !b.Sys.Model.Network.Ordered() {
		d.Messages = len(b.Sys.Messages)
	}
	return d
}

// demandNetwork increases the demand for the network of a state.
func (b *base) demandNetwork(f *global.State) {
	if b.inFlight > 0 {
		b.inFlight = max(b.inFlight, len(f.Net))
	}
	copies := 0 // additional copies of the current message
	for i, m := range f.Net {
		if i == 0 || f.Net[i-1] != m {
			copies = 0
			continue
		}
		copies++
		b.copies[m] = max(b.copies[m], stateset.BitsFor(copies))
	}
}

// newSpace returns an empty space with a layout for everything known. Its successors do not
// contain the dead messages, which can be nil.
func (b *base) newSpace(dead *reduce.Dead) (space, error) {
	// Packing all states again must not take longer than finding them. So in large searches, a
	// layout without room for growth is used only if the number of states has doubled since the
	// last layout.
	l, err := stateset.NewLayout(b.demand(), b.States < 1<<16 || b.States >= 2*b.packed)
	if err != nil {
		return nil, err
	}
	if b.States > 0 { // without any states, there would be nothing to report
		if err := b.enough(func() int64 { return b.needSpace(l) }); err != nil {
			return nil, err
		}
	}
	b.packed = b.States
	switch l.Words {
	case 1:
		return newSpaceOf[[1]uint64](b, l, dead), nil
	case 2:
		return newSpaceOf[[2]uint64](b, l, dead), nil
	case 3:
		return newSpaceOf[[3]uint64](b, l, dead), nil
	case 4:
		return newSpaceOf[[4]uint64](b, l, dead), nil
	case 6:
		return newSpaceOf[[6]uint64](b, l, dead), nil
	case 8:
		return newSpaceOf[[8]uint64](b, l, dead), nil
	case 16:
		return newSpaceOf[[16]uint64](b, l, dead), nil
	case 32:
		return newSpaceOf[[32]uint64](b, l, dead), nil
	}
	return newSpaceOf[[64]uint64](b, l, dead), nil
}

// needSpace estimates the memory of a second space, in bytes, while the first still exists.
func (b *base) needSpace(l *stateset.Layout) int64 {
	size := int64(8 * l.Words)
	return stateset.NeedNew(b.States, l.Words) + packed.NeedNew(b.Sys, l.Words) +
		min(b.States, refilled)*size + stateset.NeedOutboxes(min(b.States, refilled), b.Workers)
}
