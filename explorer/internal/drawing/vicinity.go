package drawing

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
)

// Vicinity contains the states around the path to a violation or, without a violation, around the
// start. A diagram shows it if the search has too many states, or has not stored them.
type Vicinity struct {
	states  []State
	IsWhole bool // it contains all reachable states
}

// vicinitySize is the maximum number of expanded states, in addition to those of the path.
const vicinitySize = 500

// Vicinity computes the vicinity with a new search, without reduction. It uses little memory. Errors of
// user code in states that the first search did not reach do not affect the report.
func (s Source) Vicinity(maxDepth *int) *Vicinity {
	defer func(err error) { s.Checker.Err = err }(s.Checker.Err)
	v := &Vicinity{}
	known := map[string]bool{}
	add := func(f global.State, depth int) {
		if key := f.Key(); !known[key] {
			known[key] = true
			v.states = append(v.states, State{State: f, Depth: depth, IsInconsistent: s.Checker.IsInconsistent(&f)})
		}
	}
	for _, st := range s.PathStates() {
		add(st.State, st.Depth)
	}
	most := len(v.states) + vicinitySize
	for _, f := range s.Starts {
		add(f, 0)
	}
	for i := 0; i < most; i++ {
		if i == len(v.states) {
			v.IsWhole = true
			break
		}
		st := v.states[i]
		isAtLimit := maxDepth != nil && st.Depth >= *maxDepth
		if st.IsInconsistent || s.Sys.Halted(st.State) || s.Checker.Beyond(&st.State) || isAtLimit {
			continue
		}
		moves, err := s.Sys.Moves(st.State)
		var panics *call.PanicError
		if errors.As(err, &panics) {
			continue
		} else if err != nil {
			break // the first search did not reach this state
		}
		v.states[i].IsExpanded = true
		slices.SortFunc(moves, s.Sys.CompareMoves)
		for _, m := range moves {
			add(s.Sys.After(st.State, m), st.Depth+1)
		}
	}
	return v
}

// Expanded implements Visited.
func (v *Vicinity) Expanded(f func(state *global.State, depth int, inconsistent bool)) {
	for i := range v.states {
		if st := &v.states[i]; st.IsExpanded {
			f(&st.State, st.Depth, st.IsInconsistent)
		}
	}
}

// Unexpanded implements Visited.
func (v *Vicinity) Unexpanded(f func(state *global.State, depth int, inconsistent bool)) {
	for i := range v.states {
		if st := &v.states[i]; !st.IsExpanded {
			f(&st.State, st.Depth, st.IsInconsistent)
		}
	}
}
