package stateset

import (
	"sync"
	"sync/atomic"
)

// Set is a set of packed states, in levels. Only methods that read can be called concurrently.
type Set[K Words] struct {
	Levels   Levels
	parts    []partition[K]
	excluded map[K]struct{}
	fresh    []Range // a buffer for Insert

	isFilling bool // see Fill
}

// New returns an empty set. It keeps no sleep sets until KeepSleepSets is called.
func New[K Words]() *Set[K] {
	return &Set[K]{Levels: Levels{starts: []int{0}}, parts: make([]partition[K], Partitions), excluded: map[K]struct{}{}}
}

// Insert moves the successors from the outboxes to the growing level, and returns the number of new
// states. It uses this number of goroutines, unless there are few successors. In each partition,
// the order is that of the outboxes. If visit is not nil, it is called with the new states of each
// partition, and with the index of the goroutine.
func (s *Set[K]) Insert(from []*Outbox[K], goroutines int, visit func(worker int, fresh Range)) (added int64) {
	waiting := 0
	var used partitionSet
	for _, o := range from {
		waiting += o.Len()
		for p := range o.used.all {
			used.add(p)
		}
	}
	if waiting < Small {
		goroutines = 1
	}
	fresh := s.fresh[:0]
	for p := range used.all {
		fresh = append(fresh, Range{Part: uint32(p), start: s.parts[p].states})
	}
	s.fresh = fresh
	Divide(len(fresh), goroutines, func(worker, i int) {
		r, p := &fresh[i], &s.parts[fresh[i].Part]
		for _, o := range from {
			if s.isFilling {
				o.buckets[r.Part].each(p.appendAll)
			} else {
				o.buckets[r.Part].each(p.insertAll)
			}
		}
		r.end = p.states
		if visit != nil && r.Len() > 0 {
			visit(worker, *r)
		}
	})
	for _, o := range from {
		o.empty()
	}
	for _, r := range fresh {
		if r.Len() > 0 {
			s.Levels.ranges = append(s.Levels.ranges, r)
			added += int64(r.Len())
		}
	}
	return added
}

// Fill calls add, which must only Insert states that are not in the set, each once. They are not looked up, and the
// tables are built afterwards, one at a time. That saves a cache miss for each state of a small batch.
func (s *Set[K]) Fill(goroutines int, add func()) {
	s.isFilling = true
	add()
	s.isFilling = false
	Parallel(goroutines, func(worker int) {
		for i := worker; i < Partitions; i += goroutines {
			if p := &s.parts[i]; p.states > 0 {
				p.grow()
			}
		}
	})
}

// Small is the number of states for which more goroutines are not worthwhile.
const Small = 1 << 11

// Parallel calls f in several goroutines, with their indexes, and waits for all.
func Parallel(goroutines int, f func(i int)) {
	if goroutines == 1 {
		f(0)
		return
	}
	var wg sync.WaitGroup
	for i := range goroutines {
		wg.Go(func() { f(i) })
	}
	wg.Wait()
}

// Divide calls f for the numbers below n, in several goroutines, each of which takes the next number when it is free.
func Divide(n, goroutines int, f func(worker, i int)) {
	numbers := NewCounter(n)
	Parallel(max(1, min(n, goroutines)), func(worker int) {
		for i := range numbers.All {
			f(worker, i)
		}
	})
}

// Counter hands out the numbers below a limit to several goroutines.
type Counter struct {
	next  atomic.Int64
	limit int
}

// NewCounter returns a counter for the numbers below a limit.
func NewCounter(limit int) *Counter { return &Counter{limit: limit} }

// All yields numbers that nobody else gets.
func (c *Counter) All(yield func(i int) bool) {
	for {
		if i := int(c.next.Add(1)) - 1; i >= c.limit || !yield(i) {
			return
		}
	}
}

// Share divides states into contiguous parts, one for each goroutine, and calls f for them in parallel.
// If there are few states, there is only one part.
func Share(ranges []Range, goroutines int, f func(i int, part []Range)) {
	n := Total(ranges)
	if n < Small {
		goroutines = 1
	}
	Parallel(goroutines, func(i int) { f(i, Cut(ranges, n*i/goroutines, n*(i+1)/goroutines)) })
}

// Each calls f for the states in the ranges, in order.
func (s *Set[K]) Each(ranges []Range, f func(k Key)) {
	s.EachRun(ranges, func(keys, _ []K) {
		for i := range keys {
			f(KeyOf(&keys[i]))
		}
	})
}

// EachRun is Each for several states at a time, with their sleep sets; nil if all are empty.
func (s *Set[K]) EachRun(ranges []Range, f func(keys, sleep []K)) {
	for _, r := range ranges {
		p := &s.parts[r.Part]
		for i := r.start; i < r.end; {
			keys, sleep := p.run(i, r.end)
			f(keys, sleep)
			i += uint32(len(keys))
		}
	}
}

// Exclude marks a state that must not be expanded.
func (s *Set[K]) Exclude(k Key) { s.excluded[*WordsOf[K](k)] = struct{}{} }

// Exclusions returns how many states must not be expanded.
func (s *Set[K]) Exclusions() int { return len(s.excluded) }

// Excluded reports whether a state must not be expanded.
func (s *Set[K]) Excluded(k Key) bool {
	if len(s.excluded) == 0 {
		return false
	}
	_, excluded := s.excluded[*WordsOf[K](k)]
	return excluded
}

// KeepSleepSets determines whether the states that are added from now on keep their sleep sets. If not, it
// also removes those of all other states. Call it when a level begins: it makes the earlier sets final.
func (s *Set[K]) KeepSleepSets(keep bool) {
	for i := range s.parts {
		p := &s.parts[i]
		p.sleeps, p.growing = keep, p.states
		if !keep {
			clear(p.sleep)
		}
	}
}

// KeepsSleepSets returns the last argument of KeepSleepSets.
func (s *Set[K]) KeepsSleepSets() bool { return s.parts[0].sleeps }

// ReleaseSleepSets releases the sleep sets of the states in the ranges.
func (s *Set[K]) ReleaseSleepSets(ranges []Range) {
	var k K
	shift := chunkShift(len(k))
	for _, r := range ranges {
		clear(s.parts[r.Part].sleep[r.start>>shift : r.end>>shift])
	}
}

// Len returns the number of states.
func (s *Set[K]) Len() (n int64) {
	for i := range s.parts {
		n += int64(s.parts[i].states)
	}
	return n
}

// Need returns the number of additional bytes needed for this number of new states.
func (s *Set[K]) Need(fresh int64) int64 {
	var k K
	need := 2 * (fresh*int64(8*len(k)) + min(fresh, Partitions)*chunkBytes) // states and sleep sets
	for i := range s.parts {
		p := &s.parts[i]
		need += 4 * tableNeed(len(p.table), int64(p.states)+fresh/Partitions*9/8+32)
	}
	return need
}

// NeedNew returns the number of bytes that a new set needs for this number of states and words.
func NeedNew(states int64, words int) int64 {
	// A table has up to 8/3 entries for each state, and half as many more while it grows.
	return states*int64(8*words+16) + min(states, Partitions)*chunkBytes
}

// Release releases the memory that is needed only for insertions.
func (s *Set[K]) Release() {
	for i := range s.parts {
		s.parts[i].table = nil
	}
}

// Add adds a state to a set whose levels are not used. It returns false if the state is already in the set.
func (s *Set[K]) Add(key Key) (added bool) {
	k := WordsOf[K](key)
	h := Hash(k)
	p := &s.parts[partitionOf(h)]
	before := p.states
	p.insert(&Successor[K]{Key: *k}, h)
	return p.states > before
}
