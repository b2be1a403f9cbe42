package bfs

import (
	"encoding/binary"
	"hash/fnv"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/explorer/internal/store"
)

// saving is the number of states in a sample, with their dead messages and without.
type saving struct{ before, after int64 }

// exceeds reports whether more than one in so many states disappear.
func (s saving) exceeds(oneIn int64) bool { return s.after*oneIn < s.before*(oneIn-1) }

// estimate returns what removing the dead messages would save. It uses a sample of one in
// 16, selected by the states of the agents, which the reduction does not change.
func estimate(s *states) saving {
	saved := estimateFrom(s, 16)
	if saved.before == 0 && s.reduction.schedule != nil { // the agents have very few states
		return estimateFrom(s, 1)
	}
	return saved
}

func estimateFrom(s *states, oneIn uint64) saving {
	states := int64(0)
	to := make([][]byte, s.Members) // digests of the remaining states; each process counts some of them
	var text []byte
	s.sample(oneIn, func(f *global.State) {
		states++
		s.reduction.strip(f)
		text = f.AppendKey(text[:0])
		d := digest(text)
		to[d%uint64(s.Members)] = binary.LittleEndian.AppendUint64(to[d%uint64(s.Members)], d)
	})
	seen := map[uint64]struct{}{}
	for _, part := range s.Exchange(to) {
		for ; len(part) > 0; part = part[8:] {
			seen[binary.LittleEndian.Uint64(part)] = struct{}{}
		}
	}
	return saving{s.Sum(states), s.Sum(int64(len(seen)))}
}

func digest(text []byte) uint64 {
	h := fnv.New64a()
	h.Write(text)
	return h.Sum64()
}

// sample calls f for the states of one in so many combinations of the agents' states.
// It selects states by value, not by number, so that the choice does not
// depend on the order in which they were found.
func (s *states) sample(oneIn uint64, f func(state *global.State)) {
	digests := make([][]uint64, len(s.Sys.Agents)) // by agent and state
	for a := range s.Sys.Agents {
		for i := range s.Sys.Agents[a].States {
			// FNV differs in few bits for similar states, and a sum would keep this.
			d := [2]uint64{digest([]byte(s.Sys.Agents[a].States[i].Bytes)), uint64(a)}
			digests[a] = append(digests[a], stateset.Hash(&d))
		}
	}
	var state global.State
	s.Set.Each(s.Levels.All(), func(k store.Key) {
		sum := uint64(0)
		for a, field := range s.Layout.Agents {
			sum += digests[a][k.Get(field)]
		}
		if sum>>32%oneIn == 0 {
			s.Unpack(k, &state)
			f(&state)
		}
	})
}
