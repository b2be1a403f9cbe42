package bfs

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Expanded implements search.Found.
func (s *states[K]) Expanded(f func(state *global.State, depth int, inconsistent bool)) {
	for d := range s.depth() {
		s.each(s.set.Level(d), d, nil, f)
	}
	if s.depth() >= 0 {
		taken, _ := s.set.Split()
		s.each(taken, s.depth(), s.deferredKeys(), f)
	}
}

// Unexpanded implements search.Found.
func (s *states[K]) Unexpanded(f func(state *global.State, depth int, inconsistent bool)) {
	if s.depth() >= 0 {
		var state global.State
		for i := range s.deferred {
			s.rel.Unpack(&s.deferred[i].Key, &state)
			f(&state, s.depth(), false)
		}
		_, left := s.set.Split()
		s.each(left, s.depth(), nil, f)
	}
	s.each(s.set.Growing(), s.depth()+1, nil, f)
}

// Level implements search.Found.
func (s *states[K]) Level(d, most int, all bool, f func(state *global.State)) {
	if all {
		s.each(stateset.Cut(s.set.Level(d), 0, most/s.Members), d, nil, func(state *global.State, _ int, _ bool) { f(state) })
		return
	}
	s.visit(stateset.Cut(s.set.Level(d), 0, most), func(state *global.State, _ bool) { f(state) })
}

// each calls f for the states in the ranges of all processes, except those in a set.
func (s *states[K]) each(ranges []stateset.Range, depth int, except map[K]bool, f func(state *global.State, depth int, inconsistent bool)) {
	var state global.State
	for portion := range s.portions(ranges, sentAtOnce) {
		var own []stateset.Successor[K]
		s.set.Each(portion, func(k *K) {
			if !except[*k] {
				x := stateset.Successor[K]{Key: *k}
				if s.set.Excluded(k) {
					x.Sleep[0] = 1 // the unused sleep set says that the state is inconsistent
				}
				own = append(own, x)
			}
		})
		for _, x := range s.pool(own) {
			s.rel.Unpack(&x.Key, &state)
			f(&state, depth, x.Sleep[0] == 1)
		}
	}
}

func (s *states[K]) deferredKeys() map[K]bool {
	keys := map[K]bool{}
	for i := range s.deferred {
		keys[s.deferred[i].Key] = true
	}
	return keys
}

// survey computes how large the next layout must be for the networks of all states.
func (s *states[K]) survey() {
	s.InFlight = max(1, s.InFlight)
	var state global.State
	s.set.Each(s.set.All(), func(k *K) {
		if !s.rel.Sparse() && !stateset.Intersects(k, &s.rel.Counted) { // no copies, so it need not be unpacked
			s.InFlight = max(s.InFlight, stateset.CountBits(k, &s.rel.MessageBits))
			return
		}
		s.rel.Unpack(k, &state)
		s.DemandNetwork(&state)
	})
	type demand struct {
		Copies   map[uint32]int
		InFlight int
	}
	for _, d := range search.Gather(s.Peers, demand{s.Copies, s.InFlight}) {
		s.InFlight = max(s.InFlight, d.InFlight)
		for m, bits := range d.Copies { //tidy:unordered a maximum
			s.Copies[m] = max(s.Copies[m], bits)
		}
	}
}

func (s *states[K]) order() *stateset.Levels { return &s.set.Levels }

func (s *states[K]) visit(ranges []stateset.Range, f func(state *global.State, inconsistent bool)) {
	var state global.State
	s.set.Each(ranges, func(k *K) {
		s.rel.Unpack(k, &state)
		f(&state, s.set.Excluded(k))
	})
}

func (s *states[K]) deferredStates() []global.State {
	states := make([]global.State, len(s.deferred))
	for i := range s.deferred {
		s.rel.Unpack(&s.deferred[i].Key, &states[i])
	}
	return states
}

// Packing returns the number of words of a packed state, and whether the layout is sparse.
func (s *states[K]) Packing() (words int, sparse bool) { return s.rel.Words, s.rel.Sparse() }

// release releases the memory that is needed only for searching.
func (s *spaceOf[K]) release() {
	s.workers, s.outboxes, s.judge = nil, nil, nil
	s.set.Release()
}
