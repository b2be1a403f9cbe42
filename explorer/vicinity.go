package explorer

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/agent/call"
)

// vicinity contains the states around the path to a violation or, without a violation, around the
// start. A diagram shows it if the search has too many states, or has not stored them.
type vicinity struct {
	states []drawnState
	whole  bool // it contains all reachable states
}

// vicinitySize is the maximum number of expanded states, in addition to those of the path.
const vicinitySize = 500

// vicinity computes the vicinity with a new search, without reduction. It uses little memory. Errors of
// user code in states that the first search did not reach do not affect the report.
func (r *drawer) vicinity() *vicinity {
	defer func(err error) { r.Checker.Err = err }(r.Checker.Err)
	v := &vicinity{}
	known := map[string]bool{}
	add := func(f global.State, depth int) {
		if key := f.Key(); !known[key] {
			known[key] = true
			v.states = append(v.states, drawnState{State: f, depth: depth, bad: r.Checker.IsInconsistent(&f)})
		}
	}
	for _, st := range r.pathStates() {
		add(st.State, st.depth)
	}
	most := len(v.states) + vicinitySize
	for _, f := range r.Starts {
		add(f, 0)
	}
	for i := 0; i < most; i++ {
		if i == len(v.states) {
			v.whole = true
			break
		}
		st := v.states[i]
		if st.bad || r.Sys.Halted(st.State) || r.Checker.Beyond(&st.State) || r.opts.Depth != nil && st.depth >= *r.opts.Depth {
			continue
		}
		moves, err := r.Sys.Moves(st.State)
		var panics *call.PanicError
		if errors.As(err, &panics) {
			continue
		} else if err != nil {
			break // the first search did not reach this state
		}
		v.states[i].expanded = true
		slices.SortFunc(moves, r.Sys.CompareMoves)
		for _, m := range moves {
			add(r.Sys.After(st.State, m), st.depth+1)
		}
	}
	return v
}

// Expanded implements visited.
func (v *vicinity) Expanded(f func(state *global.State, depth int, inconsistent bool)) {
	for i := range v.states {
		if st := &v.states[i]; st.expanded {
			f(&st.State, st.depth, st.bad)
		}
	}
}

// Unexpanded implements visited.
func (v *vicinity) Unexpanded(f func(state *global.State, depth int, inconsistent bool)) {
	for i := range v.states {
		if st := &v.states[i]; !st.expanded {
			f(&st.State, st.depth, st.bad)
		}
	}
}
