package bfs

import (
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// fresh contains a worker's results for new states.
type fresh[K stateset.Words] struct {
	answers      []property.Answer // a buffer; by property
	tested       []uint64          // a buffer; by property, a bit for each state to which it applies
	inconsistent []K
}

// checkFresh checks new states, using only stored results.
func (s *spaceOf[K]) checkFresh(worker int, states stateset.Range) {
	const group = 64
	w := s.workers[worker]
	s.set.EachRun([]stateset.Range{states}, func(run, _ []K) {
		for keys := range slices.Chunk(run, group) {
			for b := w.countUsual(keys); b != 0; b &= b - 1 {
				k := &keys[bits.TrailingZeros64(b)]
				if !s.judge.EvaluateAll(k, w.answers) {
					s.unevaluated[states.Part] = append(s.unevaluated[states.Part], *k)
				} else if s.countState(&w.tally, k, w.answers) {
					w.inconsistent = append(w.inconsistent, *k)
				}
			}
		}
	})
}

// countUsual counts those of at most 64 states that are not halted, and whose stored results need nothing
// but counting. It returns a bit for each of the others.
func (w *worker[K]) countUsual(keys []K) (others uint64) {
	var answers [64]uint8
	w.tested = w.tested[:0]
	for i := range w.s.Checker.Properties {
		p, tested := &w.s.Checker.Properties[i], uint64(0)
		switch p.Given() {
		case property.Holds:
			tested = 1<<len(keys) - 1
		case property.Unknown:
			w.s.judge.Recall(i, keys, answers[:])
			notable := p.Notable()
			for j, a := range answers[:len(keys)] {
				others |= uint64(notable>>(a&7)&1) << (j & 63)
				tested |= uint64(property.Applied>>(a&7)&1) << (j & 63)
			}
		}
		w.tested = append(w.tested, tested)
	}
	for j := 0; w.s.Sys.AnyHalted && j < len(keys); j++ {
		if w.s.rel.Halted(&keys[j]) {
			others |= 1 << j
		}
	}
	for i, tested := range w.tested {
		w.tally.Tested[i] += int64(bits.OnesCount64(tested &^ others))
	}
	return others
}

// countState counts a new state, and reports whether it is inconsistent.
func (s *spaceOf[K]) countState(t *property.Tally, k *K, answers []property.Answer) (inconsistent bool) {
	if s.rel.Halted(k) {
		t.Halted++
	}
	for i, a := range answers {
		inconsistent = inconsistent || s.Checker.Properties[i].Forbids(a)
		s.Checker.Count(t, i, a, func() *property.Hit { return s.judge.Hit(k, nil) })
	}
	if inconsistent {
		t.Inconsistent++
	}
	return inconsistent
}

// mergeResults merges the workers' results, and evaluates the properties in the states for which there
// was no stored result.
func (s *spaceOf[K]) mergeResults() (total property.Tally, err error) {
	total = s.Checker.NewTally()
	for _, w := range s.workers {
		s.Checker.Merge(&total, &w.tally)
		for i := range w.inconsistent {
			s.set.Exclude(&w.inconsistent[i])
		}
		w.inconsistent = w.inconsistent[:0]
	}
	unevaluated := slices.Concat(s.unevaluated[:]...)
	if len(unevaluated) == 0 {
		return total, nil
	}
	clear(s.unevaluated[:])
	if len(s.Sys.Agents) == 1 {
		slices.SortFunc(unevaluated, stateset.Compare) // see expand
	}
	answers := s.workers[0].answers
	err = s.Sys.Caller.Watched(func() error {
		for i := range unevaluated {
			k := &unevaluated[i]
			if s.judge.EvaluateAll(k, answers); s.countState(&total, k, answers) {
				s.set.Exclude(k)
			}
		}
		return nil
	})
	return total, err
}
