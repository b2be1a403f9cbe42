// Package pathsearch contains the searches that follow one path at a time: depth first, and at random.
package pathsearch

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/judge"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// base is the part of a search that does not depend on the layout.
type base struct {
	*search.Search
	search.Sizes
	learning *global.State // the state for which the search calls user code
}

// orders contains the searches, for a layout of any size. They end at the first violation, unless
// KeepGoing is set.
type orders interface {
	depthFirst() error
	randomWalks() error
}

// pathSearch is the common part of the searches, for keys of one size.
type pathSearch[K stateset.Words] struct {
	*base
	set      *stateset.Set[K]
	rel      *packed.Relation[K]
	judge    *judge.Judge[K]
	expander *packed.Expander[K]

	start K
	path  []step[K] // the moves of the current path
}

// step is a move on the current path.
type step[K stateset.Words] struct {
	packed.Made[K]
	from K
}

func newPathSearch[K stateset.Words](b *base, l *stateset.Layout) orders {
	rel := packed.NewRelation[K](b.Sys, l, nil)
	j := judge.New(b.Checker, rel)
	return &pathSearch[K]{base: b, set: stateset.New[K](), rel: rel, judge: j, expander: j.NewExpander(nil)}
}

// run runs a search. If the layout becomes too small, it starts again with a larger one, which is
// fast, because the local transitions are already known.
func run(s *search.Search, order func(orders) error) error {
	starts, err := s.Begin()
	if err != nil {
		return err
	}
	b := &base{Search: s, Sizes: search.NewSizes(s.Sys)}
	for _, f := range starts {
		b.DemandNetwork(&f)
	}
	byWords := map[int]func(*base, *stateset.Layout) orders{
		1: newPathSearch[[1]uint64], 2: newPathSearch[[2]uint64], 3: newPathSearch[[3]uint64],
		4: newPathSearch[[4]uint64], 6: newPathSearch[[6]uint64], 8: newPathSearch[[8]uint64],
		16: newPathSearch[[16]uint64], 32: newPathSearch[[32]uint64], 64: newPathSearch[[64]uint64],
	}
	for {
		l, err := stateset.NewLayout(b.Demand(), true)
		if err != nil {
			return err
		}
		err = b.Sys.Caller.Watched(func() error { return order(byWords[l.Words](b, l)) })
		if b.learning != nil && err != search.ErrOutgrown && err != search.ErrCut {
			err = b.Blame(err, *b.learning, len(b.Current.Moves))
		}
		if err != search.ErrOutgrown {
			return err
		}
		b.Restart()
	}
}

// visit checks a new state at the end of the path. It reports whether the search must not continue
// from there: the state is inconsistent, halted or outside the boundary.
func (s *pathSearch[K]) visit(k *K) (excluded bool) {
	s.States++
	s.Deepest = max(s.Deepest, len(s.path))
	halted := s.rel.Halted(k)
	if halted {
		s.countHalted(len(s.path))
	}
	inconsistent := false
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if !p.ByState() {
			continue
		}
		a := s.judge.Evaluate(i, k)
		inconsistent = inconsistent || p.Forbids(a)
		s.record(i, a, k, nil)
	}
	if inconsistent {
		s.Inconsistent++
	}
	if inconsistent || halted {
		return true
	}
	if s.judge.Within(k) != property.Holds {
		s.Beyond++
		return true
	}
	return false
}

// record records the result of a property for a state at the end of the path, or for the move to
// next.
func (s *pathSearch[K]) record(i int, a property.Answer, k, next *K) {
	p := &s.Checker.Properties[i]
	if a.Applies() {
		p.Tested++
	}
	if !p.IsHit(a) {
		return
	}
	p.Nearest, p.Depth = s.judge.Hit(k, next), len(s.path)
	p.Nearest.Panics = a == property.Panics
	s.Paths[i] = s.unpackPath()
}

func (s *pathSearch[K]) unpack(k *K) (f global.State) {
	s.rel.Unpack(k, &f)
	return f
}

func (s *pathSearch[K]) unpackPath() global.Path {
	path := global.Path{Start: s.unpack(&s.start)}
	for i := range s.path {
		m := &s.path[i]
		path.Moves = append(path.Moves, global.Move{Agent: m.Agent, Message: m.Message, Transition: *m.Transition})
	}
	return path
}

// moves returns the moves of a state at the end of the path, which must not be halted.
func (s *pathSearch[K]) moves(k *K, buffer []packed.Made[K]) (moves []packed.Made[K], err error) {
	moves = buffer[:0]
	for !s.expander.Moves(k, func(m *packed.Made[K]) { moves = append(moves, *m) }) {
		moves = moves[:0]
		f := s.unpack(k)
		if err := s.learn(&f); err != nil {
			return nil, err
		}
	}
	return moves, nil
}

// learn computes everything that is needed to make the moves of a state.
func (s *pathSearch[K]) learn(f *global.State) error {
	s.learning, s.Current = f, s.unpackPath()
	if err := s.DemandMoves(*f); err != nil { // does not return if user code times out
		return err
	}
	s.learning = nil
	if !s.rel.Fits(s.Demand()) {
		return search.ErrOutgrown
	}
	s.rel.Learned(f)
	s.rel.Update()
	s.judge.Learned()
	return nil
}

// evaluateEnd evaluates the properties that must hold at the end, if a state with these moves is
// an end.
func (s *pathSearch[K]) evaluateEnd(k *K, moves []packed.Made[K]) {
	for i := range moves {
		if !moves[i].Fault && moves[i].Next != *k {
			return
		}
	}
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].ByEnd() {
			s.record(i, s.judge.Evaluate(i, k), k, nil)
		}
	}
}

// evaluateStep evaluates the properties of moves for the last move of the path.
func (s *pathSearch[K]) evaluateStep() {
	m := &s.path[len(s.path)-1]
	if !m.Observable {
		return
	}
	for i := range s.Checker.Properties {
		if s.Checker.Properties[i].ByMove() {
			s.record(i, s.judge.Step(i, &m.from, &m.Next), &m.from, &m.Next)
		}
	}
}

// countHalted counts a halted state.
func (s *pathSearch[K]) countHalted(depth int) {
	s.Halted++
	if s.ShortestHalt < 0 || depth < s.ShortestHalt {
		s.ShortestHalt = depth
	}
}

// enoughForMore checks from time to time whether there is enough memory for more states.
func (s *pathSearch[K]) enoughForMore() error {
	const portion = 1 << 10 // number of states between two checks
	if s.States%portion != 0 {
		return nil
	}
	return s.CheckMemory(func() int64 { return s.set.Need(portion) + s.judge.Need(portion, s.States) + portion<<10 })
}
