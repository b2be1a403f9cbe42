package bfs

import (
	"encoding/binary"
	"hash/fnv"
	"slices"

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
	sample := s.sample(oneIn)
	to := make([][]byte, s.Members) // each process counts some of the digests
	for _, d := range sample {
		to[d%uint64(s.Members)] = binary.LittleEndian.AppendUint64(to[d%uint64(s.Members)], d)
	}
	var own []uint64
	for _, part := range s.Exchange(to) {
		for ; len(part) > 0; part = part[8:] {
			own = append(own, binary.LittleEndian.Uint64(part))
		}
	}
	slices.Sort(own)
	return saving{s.Sum(int64(len(sample))), s.Sum(int64(len(slices.Compact(own))))}
}

func digest(text []byte) uint64 {
	h := fnv.New64a()
	h.Write(text)
	return h.Sum64()
}

// sample returns a digest of what remains without dead messages, for the states of one in so many combinations of the agents' states.
// It selects states by value, not by number, so that the choice does not
// depend on the order in which they were found.
func (s *states) sample(oneIn uint64) []uint64 {
	digests := make([][]uint64, len(s.Sys.Agents)) // by agent and state
	for a := range s.Sys.Agents {
		for i := range s.Sys.Agents[a].States {
			// FNV differs in few bits for similar states, and a sum would keep this.
			d := [2]uint64{digest([]byte(s.Sys.Agents[a].States[i].Bytes)), uint64(a)}
			digests[a] = append(digests[a], stateset.Hash(&d))
		}
	}
	return slices.Concat(inParallel(s, s.Levels.All(), func(part []stateset.Range) (sample []uint64) {
		var state global.State
		var text []byte
		s.Set.Each(part, func(k store.Key) {
			sum := uint64(0)
			for a, field := range s.Layout.Agents {
				sum += digests[a][k.Get(field)]
			}
			if sum>>32%oneIn == 0 {
				s.Unpack(k, &state)
				s.reduction.strip(&state)
				text = state.AppendKey(text[:0])
				sample = append(sample, digest(text))
			}
		})
		return sample
	})...)
}
