// Package pathsearch searches depth first, one path of packed states at a time.
package pathsearch

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// pathSearch evaluates the states and moves on the current path. It ends at the first violation.
type pathSearch struct {
	*search.Search
	search.Sizes
	*store.Store
	list     func(k store.Key, moves *store.Moves) (known bool)
	learning *global.State // the state for which the search calls user code

	path  *path
	depth int // the number of moves of path that lead to the current state
}

// path is a path of packed states.
type path struct {
	start store.Key
	store.Moves
}

// at returns the state after a number of moves.
func (p *path) at(moves int) store.Key {
	if moves == 0 {
		return p.start
	}
	return p.Next.At(moves - 1)
}

// run runs a search. If that returns search.ErrOutgrown, it starts again with a larger layout, and with the local
// transitions that are already known.
func run(s *search.Search, order func(*pathSearch) error) error {
	starts, err := s.Begin()
	if err != nil {
		return err
	}
	b := &pathSearch{Search: s, Sizes: search.NewSizes(s.Sys)}
	for _, f := range starts {
		b.DemandNetwork(&f)
	}
	for {
		if err := b.newStore(); err != nil {
			return err
		}
		err := b.Sys.Caller.Watched(func() error { return order(b) })
		if b.learning != nil && err != search.ErrOutgrown && err != search.ErrCut {
			b.Current = b.unpackPath()
			err = b.Blame(err, *b.learning, len(b.Current.Moves))
		}
		if err != search.ErrOutgrown {
			return err
		}
		b.Restart()
	}
}

// newStore replaces the store by an empty one, with a layout for everything known.
func (s *pathSearch) newStore() error {
	l, err := stateset.NewLayout(s.Demand(), true)
	if err != nil {
		return err
	}
	s.Store = store.New(s.Sys, s.Checker, l, nil)
	s.list = s.NewLister().List
	return nil
}

// visit checks a new state at the end of the path. It reports whether the search must not continue
// from there: the state is inconsistent, halted or outside the boundary.
func (s *pathSearch) visit(k store.Key) (excluded bool) {
	s.States++
	s.Deepest = max(s.Deepest, s.depth)
	halted := s.IsHalted(k)
	if halted {
		s.countHalted(s.depth)
	}
	inconsistent := false
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if !p.ByState() {
			continue
		}
		a := s.Evaluate(i, k)
		inconsistent = inconsistent || p.Forbids(a)
		s.record(i, a, k, nil)
	}
	if inconsistent {
		s.Inconsistent++
	}
	if inconsistent || halted {
		return true
	}
	if s.Within(k) != property.Holds {
		s.Beyond++
		return true
	}
	return false
}

// record records the result of a property for a state at the end of the path, or for the move to
// next.
func (s *pathSearch) record(i int, a property.Answer, k, next store.Key) {
	p := &s.Checker.Properties[i]
	if a.Applies() {
		p.Tested++
	}
	if !p.IsHit(a) {
		return
	}
	p.Nearest, p.Depth = &property.Hit{At: s.State(k), Panics: a == property.Panics}, s.depth
	if next != nil {
		p.Nearest.To = new(s.State(next))
	}
	s.Paths[i] = s.unpackPath()
}

func (s *pathSearch) unpackPath() global.Path {
	path := global.Path{Start: s.State(s.path.start)}
	for _, m := range s.path.List[:s.depth] {
		path.Moves = append(path.Moves, global.Move{Agent: m.Agent, Message: m.Message, Transition: m.Transition})
	}
	return path
}

// listMoves lists the moves of the current state, which must not be halted.
func (s *pathSearch) listMoves(k store.Key, moves *store.Moves) error {
	for !s.list(k, moves) {
		f := s.State(k)
		if err := s.learn(&f); err != nil {
			return err
		}
	}
	return nil
}

// learn computes everything that is needed to make the moves of a state.
func (s *pathSearch) learn(f *global.State) error {
	s.learning = f
	err := s.WithinLimits(local.Portion, func() error { return s.DemandMoves(*f) }) // does not return if user code times out
	if err != nil {
		return err
	}
	s.learning = nil
	if !s.Layout.Fits(s.Demand()) {
		return search.ErrOutgrown
	}
	s.Relation.Learned(f)
	s.Update()
	return nil
}

// evaluateEnd evaluates the properties that must hold at the end, if a state with these moves is
// an end.
func (s *pathSearch) evaluateEnd(k store.Key, moves []store.Move) {
	for i := range moves {
		if !moves[i].Fault && moves[i].Leaves {
			return
		}
	}
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].ByEnd() {
			s.record(i, s.Evaluate(i, k), k, nil)
		}
	}
}

// evaluateStep evaluates the properties of moves for the last move of the path.
func (s *pathSearch) evaluateStep() {
	m := &s.path.List[s.depth-1]
	if !m.Observable {
		return
	}
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].ByMove() {
			from, to := s.path.at(s.depth-1), s.path.at(s.depth)
			s.record(i, s.Step(i, from, to), from, to)
		}
	}
}

// countHalted counts a halted state.
func (s *pathSearch) countHalted(depth int) {
	s.Halted++
	if s.ShortestHalt < 0 || depth < s.ShortestHalt {
		s.ShortestHalt = depth
	}
}

// enoughForMore checks from time to time whether there is enough memory for more states.
func (s *pathSearch) enoughForMore() error {
	const portion = 1 << 10 // number of states between two checks
	if s.States%portion != 0 {
		return nil
	}
	return s.CheckMemory(s.Need(portion, s.States) + portion<<10)
}
