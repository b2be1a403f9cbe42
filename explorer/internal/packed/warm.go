package packed

import (
	"runtime"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// Listing the moves of a state follows a chain of lookups, each of which needs the result of the last: the content of a queue, the
// entry of its first message, and its transitions. In a large table, each is a cache miss, and the processor waits for them in turn. So
// several states first make each step of the chain together, in loops whose branches do not depend on what they read.

// Warmed is the number of states whose cache misses overlap.
const Warmed = 32

// warmer contains the buffers of Warm.
type warmer struct {
	net, states []uint32 // the messages, and the states of their receivers
}

// Warm reads what listing the moves of at most Warmed states will read. It changes no result.
func (x *Expander[K]) Warm(keys []K) {
	r, w := x.r, &x.warmer
	if !r.sys.IsLarge() {
		return
	}
	sum := uint32(0)
	for a := range r.agents {
		states, field := r.sys.Agents[a].States, r.agents[a].Field
		for i := range keys {
			s := &states[stateset.Get(&keys[i], field)]
			sum += uint32(len(s.Own)) + uint32(s.Omitted)
		}
	}
	for q, field := range r.queues {
		contents := r.sys.Queues[q].Contents
		for i := 0; i < len(keys); i++ {
			sum += contents[stateset.Get(&keys[i], field)].First
		}
	}
	for a := range r.agents {
		states, field := r.sys.Agents[a].States, r.agents[a].Field
		for i := range keys {
			if own := states[stateset.Get(&keys[i], field)].Own; len(own) > 0 {
				sum += own[0].Next + own[len(own)-1].Next
			}
		}
	}
	w.net, w.states = w.net[:0], w.states[:0]
	for i := range keys {
		w.net = r.deliverable(&keys[i], w.net)
		for _, m := range w.net[len(w.states):] {
			w.states = append(w.states, stateset.Get(&keys[i], r.agents[r.sys.Receivers[m]].Field))
		}
	}
	runtime.KeepAlive(sum) // or the compiler would remove the reads
	r.sys.Warm(w.states, w.net)
}
