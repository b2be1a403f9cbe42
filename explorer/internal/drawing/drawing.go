// Package drawing collects from a search what its diagrams show: labels, states, and the moves of each role. Package explorer
// chooses among them, and converts them to the types of its API.
package drawing

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// Source is a search that is over.
type Source struct {
	*search.Search
	Names *global.Labels
	Shown *global.Path // the path to the reported violation, or nil

	// Numbers has the number of each move of Shown in the report, which can have reconnects between them. If it is nil, there are none.
	Numbers []int
}

// NumberOf returns the number in the report of the move of Shown with an index.
func (s Source) NumberOf(index int) int {
	if s.Numbers == nil {
		return index + 1
	}
	return s.Numbers[index]
}

// Visited is a set of states for a diagram.
type Visited interface {
	// Expanded calls f for every expanded state, and Unexpanded for the others, with the distance
	// from the start. f must not keep the state.
	Expanded(f func(state *global.State, depth int, inconsistent bool))
	Unexpanded(f func(state *global.State, depth int, inconsistent bool))
}

// State is a state for a diagram.
type State struct {
	global.State
	Depth                      int
	IsExpanded, IsInconsistent bool
}

// PathStates returns the states on the path to the violation, or nil. The search may not have seen
// all of them, because the report can show the moves in another order.
func (s Source) PathStates() []State {
	if s.Shown == nil {
		return nil
	}
	states := []State{{State: s.Shown.Start}}
	for i, m := range s.Shown.Moves {
		states = append(states, State{State: s.Sys.After(states[i].State, m), Depth: i + 1})
	}
	return states
}

// Sorted returns the visited states and those of the path, sorted by distance.
func (s Source) Sorted(all Visited) []State {
	var states []State
	all.Expanded(func(f *global.State, depth int, bad bool) {
		states = append(states, State{f.Clone(), depth, !bad && !s.Sys.Halted(*f) && !s.Checker.Beyond(f), bad})
	})
	all.Unexpanded(func(f *global.State, depth int, bad bool) {
		states = append(states, State{f.Clone(), depth, false, bad})
	})
	for _, st := range s.PathStates() {
		if !slices.ContainsFunc(states, func(known State) bool { return known.Equal(st.State) }) {
			states = append(states, st)
		}
	}
	slices.SortFunc(states, func(a, b State) int {
		return cmp.Or(cmp.Compare(a.Depth, b.Depth), s.Sys.Compare(a.State, b.State))
	})
	return states
}
