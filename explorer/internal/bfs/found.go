package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// Expanded implements search.Found.
func (s *states) Expanded(f func(state *global.State, depth int, inconsistent bool)) {
	for d := 0; d < s.depth() && s.Spend(0); d++ {
		s.each(s.Levels.Level(d), d, nil, f)
	}
	if s.depth() >= 0 {
		taken, _ := s.Levels.Split()
		s.each(taken, s.depth(), s.deferredKeys(), f)
	}
}

// Unexpanded implements search.Found.
func (s *states) Unexpanded(f func(state *global.State, depth int, inconsistent bool)) {
	if s.depth() >= 0 {
		var state global.State
		for i := range s.deferred.Len() {
			s.Unpack(s.deferred.At(i), &state)
			f(&state, s.depth(), false)
		}
		_, left := s.Levels.Split()
		s.each(left, s.depth(), nil, f)
	}
	s.each(s.Levels.Growing(), s.depth()+1, nil, f)
}

// countUnexpanded returns the number of states of this process that are not taken, and neither inconsistent nor halted.
func (s *states) countUnexpanded() int64 {
	ranges := s.Levels.Growing()
	if s.depth() >= 0 {
		_, left := s.Levels.Split()
		ranges = slices.Concat(left, ranges)
	}
	n := int64(stateset.Total(ranges))
	if s.Set.Exclusions() == 0 && !s.Sys.AnyHalted {
		return n
	}
	s.Set.Each(ranges, func(k store.Key) {
		if s.Set.Excluded(k) || s.IsHalted(k) {
			n--
		}
	})
	return n
}

// Level implements search.Found.
func (s *states) Level(d, most int, all bool, f func(state *global.State)) {
	if all {
		s.each(stateset.Cut(s.Levels.Level(d), 0, most/s.Members), d, nil, func(state *global.State, _ int, _ bool) { f(state) })
		return
	}
	s.visit(stateset.Cut(s.Levels.Level(d), 0, most), func(state *global.State, _ bool) { f(state) })
}

// LocalsAt implements search.Found. It unpacks no state, so it can read a whole level many times faster than the search has found it.
func (s *states) LocalsAt(d int, all bool) [][]bool {
	occurs := make([][]bool, len(s.Sys.Agents))
	for a := range occurs {
		occurs[a] = make([]bool, len(s.Sys.Agents[a].States))
	}
	s.Set.Each(s.Levels.Level(d), func(k store.Key) {
		for a, field := range s.Layout.Agents {
			occurs[a][k.Get(field)] = true
		}
	})
	if !all {
		return occurs
	}
	for _, other := range search.Gather(s.Peers, occurs) {
		for a := range other {
			for state := range min(len(other[a]), len(occurs[a])) {
				occurs[a][state] = occurs[a][state] || other[a][state]
			}
		}
	}
	return occurs
}

// LevelSizes implements search.Found.
func (s *states) LevelSizes() []int64 {
	own := make([]int64, s.depth()+2)
	for d := range own {
		own[d] = int64(stateset.Total(s.Levels.Level(d)))
	}
	sizes := make([]int64, len(own))
	for _, ofProcess := range search.Gather(s.Peers, own) {
		for d, n := range ofProcess {
			sizes[d] += n
		}
	}
	for len(sizes) > 0 && sizes[len(sizes)-1] == 0 {
		sizes = sizes[:len(sizes)-1]
	}
	return sizes
}

// each calls f for the states in the ranges of all processes, except those in a set, until a pass ends.
func (s *states) each(ranges []stateset.Range, depth int, except map[string]bool, f func(state *global.State, depth int, inconsistent bool)) {
	var state global.State
	own := stateset.Keys{Width: s.Layout.Words + 1} // the last word is 1 if the state is inconsistent
	for portion := range s.portions(ranges, sentAtOnce) {
		own.Words = own.Words[:0]
		s.Set.Each(portion, func(k store.Key) {
			if len(except) > 0 && except[string(k.Bytes())] {
				return
			}
			own.Words = append(append(own.Words, k...), 0)
			if s.Set.Excluded(k) {
				own.Words[len(own.Words)-1] = 1
			}
		})
		s.pool(&own)
		for i := range own.Len() {
			s.Unpack(own.At(i), &state)
			if !s.Spend(32 + len(state.Agents) + 2*state.Net.Total() + len(state.Extra)) {
				return
			}
			f(&state, depth, own.At(i)[s.Layout.Words] == 1)
		}
	}
}

func (s *states) deferredKeys() map[string]bool {
	keys := map[string]bool{}
	for i := range s.deferred.Len() {
		keys[string(s.deferred.At(i)[:s.Layout.Words].Bytes())] = true
	}
	return keys
}

// Any implements search.Found.
func (s *states) Any(f func(state *global.State) bool) bool {
	found := false
	ranges := s.Levels.All()
	for i := len(ranges); i > 0 && !found; i-- {
		s.visit(ranges[i-1:i], func(state *global.State, _ bool) { found = found || f(state) })
	}
	return slices.Contains(search.Gather(s.Peers, found), true)
}

// survey computes how large the next layout must be for the networks of all states.
func (s *states) survey() {
	s.InFlight = max(1, s.InFlight)
	fresh := s.Levels.All()[s.surveyed:]
	s.surveyed += len(fresh)
	parts := inParallel(s, fresh, func(part []stateset.Range) search.Sizes {
		sizes := search.NewSizes(s.Sys)
		sizes.InFlight = 1
		var state global.State
		s.Set.Each(part, func(k store.Key) {
			if n, ok := s.CountInFlight(k); ok {
				sizes.InFlight = max(sizes.InFlight, n)
				return
			}
			s.Unpack(k, &state)
			sizes.DemandNetwork(&state)
		})
		return sizes
	})
	for _, part := range parts {
		s.demand(part.Copies, part.InFlight)
	}
	type demand struct {
		Copies   map[uint32]int
		InFlight int
	}
	for _, d := range search.Gather(s.Peers, demand{s.Copies, s.InFlight}) {
		s.demand(d.Copies, d.InFlight)
	}
}

// demand increases the Sizes.
func (s *states) demand(copies map[uint32]int, inFlight int) {
	s.InFlight = max(s.InFlight, inFlight)
	for m, bits := range copies { //tidy:unordered a maximum
		s.Copies[m] = max(s.Copies[m], bits)
	}
}

// inParallel divides some states among the workers, and returns the results of f for the parts, in order. Some can be zero.
func inParallel[T any](s *states, ranges []stateset.Range, f func(part []stateset.Range) T) []T {
	results := make([]T, s.Workers)
	stateset.Share(ranges, s.Workers, func(i int, part []stateset.Range) { results[i] = f(part) })
	return results
}

// visit calls f for the states in the ranges, in order. The state is valid until f returns.
func (s *states) visit(ranges []stateset.Range, f func(state *global.State, inconsistent bool)) {
	var state global.State
	s.Set.Each(ranges, func(k store.Key) {
		s.Unpack(k, &state)
		f(&state, s.Set.Excluded(k))
	})
}

func (s *states) deferredStates() []global.State {
	states := make([]global.State, s.deferred.Len())
	for i := range s.deferred.Len() {
		s.Unpack(s.deferred.At(i), &states[i])
	}
	return states
}

// Packing returns the number of words of a packed state, and whether the layout is sparse.
func (s *states) Packing() (words int, sparse bool) { return s.Layout.Words, s.Layout.Sparse() }

// release releases the memory that is needed only for searching.
func (s *space) release() {
	s.workers, s.outboxes = nil, nil
	clear(s.unevaluated[:])
	s.Release()
}
