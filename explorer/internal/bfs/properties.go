package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// checkFresh checks new states, using only stored results.
func (s *space) checkFresh(worker int, states stateset.Range) {
	s.workers[worker].CheckAll(states, &s.unevaluated[states.Part])
}

// mergeResults evaluates the properties in the states for which there was no stored result, and merges
// the workers' results.
func (s *space) mergeResults() (total property.Tally, err error) {
	err = s.evaluateRest()
	total = s.Checker.NewTally()
	for _, w := range s.workers {
		s.Checker.Merge(&total, &w.Tally)
	}
	inconsistent := s.takeInconsistent()
	for i := range inconsistent.Len() {
		s.Set.Exclude(inconsistent.At(i))
	}
	return total, err
}

func (s *space) evaluateRest() error {
	lists, words := s.unevaluated[:], 0
	for i := range lists {
		words += len(lists[i].Words)
	}
	if words == 0 {
		return nil
	}
	defer func() {
		for i := range lists {
			lists[i].Words = lists[i].Words[:0]
		}
	}()
	if words >= leastInParallel*lists[0].Width {
		hasEvaluated, err := s.EvaluateInParallel(lists, len(s.workers))
		if err != nil {
			return err
		}
		if hasEvaluated {
			stateset.Divide(len(lists), len(s.workers), func(worker, i int) { s.workers[worker].CheckEvaluated(&lists[i]) })
		}
	}
	if len(s.Sys.Agents) == 1 {
		for i := 1; i < len(lists); i++ {
			lists[0].Take(&lists[i])
		}
		lists[0].Sort() // see expand
	}
	return s.Sys.Caller.Watched(func() error {
		for i := range lists {
			if len(lists[i].Words) > 0 {
				s.workers[0].Check(lists[i])
			}
		}
		return nil
	})
}

// leastInParallel is the number of unevaluated states for which goroutines are worthwhile.
const leastInParallel = 1 << 8

// takeInconsistent returns the inconsistent states that the workers have found since the last call.
func (s *space) takeInconsistent() stateset.Keys {
	all := stateset.Keys{Width: s.Layout.Words}
	for _, w := range s.workers {
		all.Take(&w.Inconsistent)
	}
	return all
}

// recount counts the states again after a reduction has merged some, and those in which each property
// was tested.
func (s *states) recount() error {
	s.States = s.Sum(s.Set.Len())
	s.Inconsistent = s.Sum(int64(s.Set.Exclusions()))
	if s.Sys.AnyHalted {
		s.Halted = s.Sum(s.count(s.IsHalted))
	}
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		if !p.ByState() {
			continue
		}
		if p.Applies == nil {
			p.Tested = s.States
			continue
		}
		var tested int64
		err := s.Sys.Caller.Watched(func() error {
			tested = s.count(func(k store.Key) bool { return s.Evaluate(i, k).Applies() })
			return nil
		})
		if err != nil {
			return err
		}
		p.Tested = s.Sum(tested)
	}
	return nil
}

// count returns the number of states of this process for which f returns true.
func (s *states) count(f func(k store.Key) bool) (n int64) {
	s.Set.Each(s.Levels.All(), func(k store.Key) {
		if f(k) {
			n++
		}
	})
	return n
}
