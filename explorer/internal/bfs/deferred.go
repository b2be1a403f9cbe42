package bfs

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/store"
	"github.com/caulk-go/caulk/internal/call"
)

// expandDeferred computes everything that the deferred states need, and expands them.
func (s *space) expandDeferred() error {
	if err := s.resolve(); err != nil {
		return err
	}
	if !s.Layout.Fits(s.Demand()) {
		return search.ErrOutgrown
	}
	if err := s.CheckMemory(s.Relation.NeedUpdate); err != nil {
		return err
	}
	s.Update()
	again := s.deferred
	s.deferred.Words = nil
	w := s.workers[0]
	err := s.Sys.Caller.Watched(func() error {
		for i := range again.Len() {
			if !s.owns(again.At(i)) {
				continue
			}
			w.Expand(again.At(i))
			if s.Checker.Err != nil {
				return s.Checker.Err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	w.Out.Flush()
	s.poolDeferred()
	if s.deferred.Len() > 0 {
		if err := s.demandSuccessors(); err != nil {
			return err
		}
	}
	return s.collect(0)
}

// poolDeferred collects the states that the workers of all processes have deferred.
func (s *space) poolDeferred() {
	for _, w := range s.workers {
		s.deferred.Take(&w.Deferred)
	}
	s.pool(&s.deferred)
}

// demandSuccessors handles states that are still deferred. Their successors have more copies of a
// message, or more messages in flight, than the layout can represent.
func (s *space) demandSuccessors() error {
	var f global.State
	for i := range s.deferred.Len() {
		s.Unpack(s.deferred.At(i), &f)
		if err := s.DemandMoves(f); err != nil {
			return err
		}
	}
	if s.Layout.Fits(s.Demand()) {
		panic("bfs: a state is deferred, and nothing is missing")
	}
	return nil
}

// resolve calls the handlers for all deferred states, in order.
func (s *space) resolve() error {
	const portion = 128 // number of results between two checks of the memory limit
	for i, n := 0, s.deferred.Len(); i < n; {
		var f global.State
		err := s.Sys.Caller.Watched(func() error {
			for next := s.Sys.Results + portion; i < n && s.Sys.Results < next; i++ {
				if s.Members == 1 && s.Interrupted() {
					return search.ErrCut
				}
				s.Unpack(s.deferred.At(i), &f)
				if err := s.resolveState(s.deferred.At(i), f); err != nil {
					return err
				}
			}
			return nil
		})
		switch err.(type) {
		case *call.TimeoutError, *call.PanicError: // they do not contain the state
			err = s.Blame(err, f, s.depth())
		}
		if err := s.compareOutcomes(err, s.depth()); err != nil {
			return err
		}
		s.Interrupted()
		if err := cmp.Or(s.Agree(), s.CheckMemory(func() int64 { return 0 })); err != nil {
			return err
		}
	}
	return nil
}

func (s *space) resolveState(k store.Key, f global.State) error {
	if s.Within(k) != property.Holds {
		return nil // outside the boundary, no handlers are called
	}
	moves, err := s.Sys.AllMoves(s.moves, f)
	if err != nil {
		return s.Blame(err, f, s.depth())
	}
	s.moves = moves
	if len(s.Sys.Queues) > 0 {
		for _, m := range moves {
			s.Sys.After(f, m) // assigns numbers to new contents of queues
		}
	}
	s.Relation.Learned(&f)
	return nil
}
