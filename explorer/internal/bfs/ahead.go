package bfs

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
)

// If the system permits it, all workers call the handlers that the next deferred states need. The resolver then finds their results, and
// only assigns numbers, in its usual order. See local.Table.CallAhead.

const (
	statesAhead = 1 << 11 // at a time; their outcomes fit into the caches
	leastAhead  = 1 << 5  // inputs for which goroutines are worthwhile
)

// callAhead calls the handlers for the next deferred states, unless it has done so already.
func (r *resolver) callAhead() {
	s := r.s
	if r.done < r.ahead || s.Workers == 1 || s.Sys.Model.Concurrent == nil {
		return
	}
	r.ahead = min(r.done+statesAhead, s.deferred.Len())
	if inputs := s.unknownInputs(s.deferred.Slice(r.done, r.ahead)); len(inputs) >= leastAhead {
		s.Sys.CallAhead(inputs, s.Workers, s.IsLate)
	}
}

// unknownInputs returns the inputs for which resolving some states will call handlers, in that order.
func (s *space) unknownInputs(states stateset.Keys) []local.Input {
	n := states.Len()
	parts := make([][]local.Input, min(s.Workers, n/leastAhead+1))
	s.Freeze(true)
	stateset.Parallel(len(parts), func(worker int) {
		var f global.State
		var inputs []local.Input
		for i := n * worker / len(parts); i < n*(worker+1)/len(parts); i++ {
			if k := states.At(i); s.Within(k) == property.Holds {
				s.Unpack(k, &f)
				inputs = s.Sys.AppendUnknown(inputs, f)
			}
		}
		parts[worker] = inputs
	})
	s.Freeze(false)
	return local.Distinct(slices.Concat(parts...))
}
