package bfs

import (
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Handlers run on one goroutine. So that the other workers need not wait for them, the handlers of the deferred states
// are called while the successors of the same batch are inserted. Insertion does not read the local transitions, and
// the handlers do not read the set. They are the calls that would follow anyway, in the same order.

// canOverlap reports whether handlers can be called during the insertion of this number of successors. Nothing must
// depend on how far they get: no other process, no checkpoint, and no report at the limit on states or work. With symmetry, the
// next batch depends on the order of evaluations.
func (s *space) canOverlap(successors int64) bool {
	return len(s.workers) > 1 && s.deferred.Len() > 0 && successors >= stateset.Small &&
		s.Members == 1 && s.keeper == nil && s.Symmetry == nil && s.MaxWork == 0 && (s.MaxStates == 0 || s.States+successors < s.MaxStates)
}

// insertAndCheck inserts the successors, checks the new states with stored results, and returns their number. The error is
// that of a handler; the insertion is complete even then.
func (s *space) insertAndCheck(successors int64) (added int64, err error) {
	if !s.canOverlap(successors) {
		s.Freeze(true)
		defer s.Freeze(false)
		return s.Insert(len(s.workers), s.checkFresh), nil
	}
	before := len(s.Levels.All())
	var isInserted atomic.Bool
	var insertion sync.WaitGroup
	insertion.Go(func() {
		added = s.Insert(len(s.workers), nil)
		isInserted.Store(true)
	})
	err = s.resolver.resolveUntil(isInserted.Load)
	insertion.Wait()

	fresh := s.Levels.All()[before:]
	s.Freeze(true)
	defer s.Freeze(false)
	stateset.Parallel(len(s.workers), func(worker int) {
		for i := worker; i < len(fresh); i += len(s.workers) {
			s.checkFresh(worker, fresh[i])
		}
	})
	return added, err
}
