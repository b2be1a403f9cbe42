package store

import (
	"cmp"
	"math/bits"
	"slices"
	"unsafe"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// group is the number of states whose stored results are looked up together.
const group = 64

// UnevaluatedWidth returns the number of words of a state in which a property must still be evaluated: its key, followed by a byte for
// the answer of each property.
func (s *Store) UnevaluatedWidth(properties int) int { return s.Layout.Words + (properties+7)/8 }

// answersOf returns the answers of an unevaluated state, which share its memory.
func (s *sized[K]) answersOf(unevaluated Key) []property.Answer {
	var k K
	return unsafe.Slice((*property.Answer)(unsafe.Pointer(&unevaluated[len(k)])), len(s.checker.Properties))
}

func (w *worker[K]) CheckAll(fresh stateset.Range, unevaluated *stateset.Keys) {
	w.s.set.EachRun([]stateset.Range{fresh}, func(run, _ []K) {
		for first := 0; first < len(run); first += group {
			keys := run[first:min(first+group, len(run))]
			for b := w.countUsual(keys); b != 0; b &= b - 1 {
				n := bits.TrailingZeros64(b)
				w.countUnusual(&keys[n], n, unevaluated)
			}
		}
	})
}

// countUnusual counts the state with an index in the last call of countUsual, or appends it to unevaluated.
func (w *worker[K]) countUnusual(k *K, n int, unevaluated *stateset.Keys) {
	for i := range w.answers {
		w.answers[i] = cmp.Or(w.s.checker.Properties[i].Given(), property.Answer(w.recalled[i][n]))
	}
	if !slices.Contains(w.answers, property.Unknown) {
		w.countState(k)
		return
	}
	at := len(unevaluated.Words)
	if cap(unevaluated.Words)-at < len(*k)+len(w.answers) {
		unevaluated.Words = slices.Grow(unevaluated.Words, at+len(*k)+len(w.answers)) // append alone would copy four times as much
	}
	unevaluated.Append(stateset.KeyOf(k))
	for range (len(w.answers) + 7) / 8 {
		unevaluated.Words = append(unevaluated.Words, 0)
	}
	copy(w.s.answersOf(unevaluated.Words[at:]), w.answers)
}

func (w *worker[K]) Check(unevaluated stateset.Keys) {
	for n := range unevaluated.Len() {
		entry := unevaluated.At(n)
		k := stateset.WordsOf[K](entry)
		copy(w.answers, w.s.answersOf(entry))
		w.s.judge.Complete(k, w.answers)
		w.countState(k)
	}
}

func (w *worker[K]) CheckEvaluated(unevaluated *stateset.Keys) {
	rest := unevaluated.Words[:0]
	for n := range unevaluated.Len() {
		state := unevaluated.At(n)
		copy(w.answers, w.s.answersOf(state))
		if slices.Contains(w.answers, property.Unknown) {
			rest = append(rest, state...)
		} else {
			w.countState(stateset.WordsOf[K](state))
		}
	}
	unevaluated.Words = rest
}

func (s *sized[K]) EvaluateInParallel(unevaluated []stateset.Keys, goroutines int) (hasEvaluated bool, err error) {
	for i := range s.checker.Properties {
		if !s.judge.IsBusy(i) {
			continue
		}
		hasEvaluated = true
		for lists := unevaluated; len(lists) > 0; {
			n := s.gather(i, lists)
			s.results = append(s.results[:0], make([]uint8, len(s.keys))...)
			if err := s.judge.CompleteAll(i, s.keys, s.results, goroutines); err != nil {
				return true, err
			}
			for j, a := range s.answers {
				*a = property.Answer(s.results[j])
			}
			lists = lists[n:]
		}
	}
	return hasEvaluated, nil
}

// gather sets s.keys and s.answers to the states of the first lists in which a property is Unknown, and returns the number of these lists.
func (s *sized[K]) gather(i int, lists []stateset.Keys) (n int) {
	const enough = 1 << 14
	s.keys, s.answers = s.keys[:0], s.answers[:0]
	for ; n < len(lists) && len(s.keys) < enough; n++ {
		for j := range lists[n].Len() {
			state := lists[n].At(j)
			if a := &s.answersOf(state)[i]; *a == property.Unknown {
				s.keys, s.answers = append(s.keys, *stateset.WordsOf[K](state)), append(s.answers, a)
			}
		}
	}
	return n
}

// countUsual counts those of at most 64 states that are not halted, and whose stored results need nothing
// but counting. It returns a bit for each of the others.
func (w *worker[K]) countUsual(keys []K) (others uint64) {
	var doubts [group]property.Doubts
	w.s.judge.Doubt(keys, doubts[:])
	w.tested = w.tested[:0]
	for i := range w.s.checker.Properties {
		p, tested := &w.s.checker.Properties[i], uint64(0)
		switch p.Given() {
		case property.Holds:
			tested = 1<<len(keys) - 1
		case property.Unknown:
			answers := &w.recalled[i]
			w.s.judge.Recall(i, keys, doubts[:], answers[:])
			notable := p.Notable()
			for j, a := range answers[:len(keys)] {
				others |= uint64(notable>>(a&7)&1) << (j & 63)
				tested |= uint64(property.Applied>>(a&7)&1) << (j & 63)
			}
		}
		w.tested = append(w.tested, tested)
	}
	for j := 0; w.s.sys.AnyHalted && j < len(keys); j++ {
		if w.s.rel.Halted(&keys[j]) {
			others |= 1 << j
		}
	}
	for i, tested := range w.tested {
		w.own.Tally.Tested[i] += int64(bits.OnesCount64(tested &^ others))
	}
	return others
}

// countState counts a new state, whose results are in w.answers.
func (w *worker[K]) countState(k *K) {
	s, t := w.s, &w.own.Tally
	if s.rel.Halted(k) {
		t.Halted++
	}
	inconsistent := false
	for i, a := range w.answers {
		inconsistent = inconsistent || s.checker.Properties[i].Forbids(a)
		s.checker.Count(t, i, a, func() *property.Hit { return s.judge.Hit(k, nil) })
	}
	if inconsistent {
		t.Inconsistent++
		w.own.Inconsistent.Append(stateset.KeyOf(k))
	}
}
