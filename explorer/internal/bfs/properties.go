package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// fresh contains a worker's results for new states.
type fresh[K stateset.Words] struct {
	answers      []property.Answer // a buffer; by property
	quiet        []property.Answers
	tally        property.Tally
	inconsistent []K
	unevaluated  [stateset.Partitions][]K // states in which a property must still be evaluated
}

// checkFresh checks new states, using only stored results.
func (s *spaceOf[K]) checkFresh(worker int, states stateset.Range) {
	w := &s.workers[worker].fresh
	for i := range w.quiet {
		w.quiet[i] = s.Checker.Properties[i].Quiet()
	}
	s.set.EachRun([]stateset.Range{states}, func(keys, _ []K) {
		for i := range keys {
			k := &keys[i]
			if !s.judge.Recall(k, w.answers) {
				w.unevaluated[states.Part] = append(w.unevaluated[states.Part], *k)
				continue
			}
			if !s.Sys.AnyHalted && w.tally.CountQuiet(w.answers, w.quiet) {
				continue // the usual case
			}
			if s.countState(&w.tally, k, w.answers) {
				w.inconsistent = append(w.inconsistent, *k)
			}
		}
	})
}

// countState counts a new state, and reports whether it is inconsistent.
func (s *spaceOf[K]) countState(t *property.Tally, k *K, answers []property.Answer) (inconsistent bool) {
	if s.rel.Halted(k) {
		t.Halted++
	}
	for i, a := range answers {
		inconsistent = inconsistent || s.Checker.Properties[i].Forbids(a)
		s.Checker.Count(t, i, a, func() *property.Hit {
			h := &property.Hit{}
			s.rel.Unpack(k, &h.At)
			return h
		})
	}
	if inconsistent {
		t.Inconsistent++
	}
	return inconsistent
}

// settle merges the workers' results, and evaluates the properties in the states for which there
// was no stored result.
func (s *spaceOf[K]) settle() (total property.Tally, err error) {
	total = s.Checker.NewTally()
	unevaluated := 0
	for _, w := range s.workers {
		s.Checker.Merge(&total, &w.tally)
		s.Checker.Merge(&total, &w.fresh.tally)
		for i := range w.inconsistent {
			s.set.Exclude(&w.inconsistent[i])
		}
		w.inconsistent = w.inconsistent[:0]
		for part := range w.unevaluated {
			unevaluated += len(w.unevaluated[part])
		}
	}
	if unevaluated > 0 {
		err = s.Sys.Caller.Watched(func() error {
			s.evaluateMissing(&total)
			return nil
		})
	}
	return total, err
}

func (s *spaceOf[K]) evaluateMissing(t *property.Tally) {
	answers := make([]property.Answer, len(s.Checker.Properties))
	for part := range stateset.Partitions {
		for _, w := range s.workers { // one of them has all states of the partition
			for i := range w.unevaluated[part] {
				k := &w.unevaluated[part][i]
				s.judge.EvaluateAll(k, answers)
				if s.countState(t, k, answers) {
					s.set.Exclude(k)
				}
			}
			w.unevaluated[part] = w.unevaluated[part][:0]
		}
	}
}
