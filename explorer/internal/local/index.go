package local

import (
	"hash/maphash"

	"github.com/caulk-go/caulk/internal/call"
)

// seed differs between processes. Only the speed of lookups depends on it.
var seed = maphash.MakeSeed()

// index finds the states of an agent by their encodings. It is smaller than a map, and has no
// pointers for the garbage collector to follow. Its zero value is empty.
type index struct {
	entries []indexEntry // open addressing, linear probing; at most half of them are used
}

type indexEntry struct {
	hash  uint32
	state uint32 // plus 1; 0 if the entry is free
}

func hashOf(bytes string) uint32 { return uint32(maphash.String(seed, bytes)) }

func (x *index) find(states []State, bytes string, hash uint32) (state uint32, found bool) {
	if len(x.entries) == 0 {
		return 0, false
	}
	mask := uint32(len(x.entries) - 1)
	for i := hash & mask; x.entries[i].state != 0; i = (i + 1) & mask {
		if e := x.entries[i]; e.hash == hash && states[e.state-1].Bytes == bytes {
			return e.state - 1, true
		}
	}
	return 0, false
}

// found is the result of looking up an encoding. Without a state, it can have been added since.
type found = indexEntry

// findAll appends the results for the next states of outcomes.
func (x *index) findAll(results []found, states []State, outcomes []call.Outcome) []found {
	for i := range outcomes {
		r := found{hash: hashOf(outcomes[i].Next)}
		if state, known := x.find(states, outcomes[i].Next, r.hash); known {
			r.state = state + 1
		}
		results = append(results, r)
	}
	return results
}

// add adds the next state. They are numbered from 0.
func (x *index) add(hash, state uint32) {
	if int(state) >= len(x.entries)/2 {
		old := x.entries
		x.entries = make([]indexEntry, max(16, 2*len(old)))
		for _, e := range old {
			if e.state != 0 {
				x.put(e)
			}
		}
	}
	x.put(indexEntry{hash, state + 1})
}

func (x *index) put(e indexEntry) {
	mask := uint32(len(x.entries) - 1)
	i := e.hash & mask
	for x.entries[i].state != 0 {
		i = (i + 1) & mask
	}
	x.entries[i] = e
}
