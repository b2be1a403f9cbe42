package search

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/packed"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// pathSearch is the common part of depth-first and random searches, which follow one path at a
// time.
type pathSearch[K stateset.Words] struct {
	*spaceOf[K]
	start K
	path  []step[K] // the moves of the current path
}

// step is a move on the current path.
type step[K stateset.Words] struct {
	packed.Made[K]
	from K
}

// searchPaths runs a search that follows one path at a time. If the layout becomes too small, it
// starts again in a new space, which is fast, because the local transitions are already known.
func (b *base) searchPaths(search func(s space) error) error {
	starts, err := b.begin()
	if err != nil {
		return err
	}
	b.inFlight = 0
	for _, f := range starts {
		b.demandNetwork(&f)
	}
	b.paths = make([]global.Path, len(b.Checker.Properties))
	for {
		s, err := b.newSpace(nil)
		if err != nil {
			return err
		}
		err = b.Sys.Caller.Watched(func() error { return search(s) })
		if b.asked != nil && err != errOutgrown && err != errCut {
			err = b.blame(err, *b.asked, len(b.way.Moves))
		}
		if err != errOutgrown {
			return err
		}
		b.restart()
	}
}

// restart resets the counts and results.
func (b *base) restart() {
	b.Counts, b.Left = Counts{ShortestHalt: -1}, 0
	b.Checker.Forget()
	clear(b.paths)
}

// meet checks a new state at the end of the path. It reports whether the search must not continue
// from there: the state is inconsistent, halted or outside the boundary.
func (s *pathSearch[K]) meet(k *K) (over bool) {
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
	if s.Checker.HasBoundary() && s.judge.Within(k) != property.Holds {
		s.Beyond++
		return true
	}
	return false
}

// record records the result of a property for a state at the end of the path, or for the move to
// next.
func (s *pathSearch[K]) record(i int, a property.Answer, k, next *K) {
	p := &s.Checker.Properties[i]
	if a.Tests() {
		p.Tested++
	}
	if !p.IsHit(a) {
		return
	}
	p.Nearest, p.Depth = &property.Hit{At: s.unpack(k), Panics: a == property.Panics}, len(s.path)
	if next != nil {
		to := s.unpack(next)
		p.Nearest.To = &to
	}
	s.paths[i] = s.unpackPath()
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

// evaluateAssumed returns a function for Expander.Assumed that evaluates the assumptions if necessary. It
// must not be used in parallel.
func (s *spaceOf[K]) evaluateAssumed() func(next *K) (holds, known bool) {
	if len(s.Sys.Model.Assumptions) == 0 {
		return nil
	}
	return func(next *K) (holds, known bool) { return s.judge.Assumed(next) == property.Holds, true }
}

// moves returns the moves of a state at the end of the path, which must not be halted.
func (s *pathSearch[K]) moves(k *K) (moves []packed.Made[K], err error) {
	x := s.workers[0].Expander
	x.Assumed = s.evaluateAssumed()
	for !x.Moves(k, func(m *packed.Made[K]) { moves = append(moves, *m) }) {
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
	s.asked, s.way = f, s.unpackPath()
	moves, err := s.Sys.AllMoves(*f) // does not return if user code times out
	if err != nil {
		return err
	}
	s.asked = nil
	for _, m := range moves {
		next := s.Sys.After(*f, m)
		s.demandNetwork(&next)
	}
	if !s.rel.Fits(s.demand()) {
		return errOutgrown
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
