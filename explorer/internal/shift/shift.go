// Package shift lets a search end although values of type model.Counter grow for ever.
//
// A *shift* of a state adds the same amount to all its counters, except to those of crashed agents, which stay behind. If all
// its counters are positive, a state is *folded* onto an earlier one of which it is a shift: the search evaluates it, but does
// not expand it. So all states of the search are real, and so are their paths.
//
// # What this assumes
//
// If the moves of each shift of an expanded state are the shifts of its moves, and properties cannot tell the two apart, a folded
// state has the future of the earlier one. By induction, every state of the system is then a shift of one that the search has
// expanded, at no greater distance. Unlike an orbit of permutations, the shifts have no end, so a Checker can only try some
// of them. A verdict names the rest as an assumption.
//
// A property can compare the counter of a crashed agent with the others, as "one leader in a term" does. The others must then not
// overtake it in a shift. With KeepsOrder, a crashed agent stays behind only if all its counters are below the least of the others, and is otherwise
// shifted with them. That folds fewer states, and so is only for a search that has failed without it.
//
// The least counter must never decrease. So no state in which it is positive leads to one in which it is not, and those
// need no check: 0 can have a meaning of its own.
package shift

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
)

// Folder decides which states of a search are folded. It is not safe for concurrent use.
type Folder struct {
	Folded int64 // the number of states
	Budget int   // the comparisons of Checker.Finish in the states with a new input of a handler, and again in the others

	KeepsOrder bool // see the package comment

	counters *counters
	lowest   map[string]int // by shape: the lowest least counter of the states so far
}

// New returns a Folder without states.
func New(sys global.System) *Folder {
	return &Folder{Budget: defaultBudget, counters: newCounters(sys), lowest: map[string]int{}}
}

// Forget discards all states.
func (f *Folder) Forget() {
	f.Folded = 0
	clear(f.lowest)
}

// Add records a state. The search must add a whole level before it folds any of it, so that the order does not matter.
func (f *Folder) Add(state *global.State) {
	shape, least := f.shapeOf(state)
	if lowest, known := f.lowest[shape]; shape != "" && (!known || least < lowest) {
		f.lowest[shape] = least
	}
}

// Fold reports whether a state is a shift of one that was added, and counts it if so.
func (f *Folder) Fold(state *global.State) bool {
	shape, least := f.shapeOf(state)
	if shape == "" || least == f.lowest[shape] {
		return false
	}
	f.Folded++
	return true
}

// isShiftable reports whether a state with this least counter has shifts.
func isShiftable(least int) bool { return least > 0 && least != call.NoCounter }

// staysBehind reports whether the shifts of a state with a least counter leave an agent as it is.
func (f *Folder) staysBehind(state *global.State, agent, least int) bool {
	if !f.counters.hasCrashed(state, agent) {
		return false
	}
	isAhead := func(counter int) bool { return counter >= least }
	return !f.KeepsOrder || !slices.ContainsFunc(f.counters.countersIn(item{agent, state.Agents[agent]}), isAhead)
}

// shapeOf returns a text that is equal for two states if and only if one is a shift of the other, and the least counter. It is
// empty if the state has no shifts.
func (f *Folder) shapeOf(state *global.State) (shape string, least int) {
	c := f.counters
	least = c.leastIn(state)
	if !isShiftable(least) {
		return "", least
	}
	numbers := global.State{Extra: slices.Clone(state.Extra[:c.sys.ObserverAt()])}
	for a, s := range state.Agents {
		by, mark := -least, uint32(0)
		if f.staysBehind(state, a, least) {
			by, mark = 0, 1
		}
		numbers.Agents = append(numbers.Agents, 2*c.nameOf(item{a, s}, by)+mark)
	}
	for _, m := range c.sys.Network(*state) { // a name includes the sender and the receiver, and so the queue
		numbers.Net = append(numbers.Net, m.With(c.nameOf(item{messages, m.Message()}, -least)))
	}
	if !c.sys.Model.Network.Ordered() {
		slices.Sort(numbers.Net)
	}
	if c.sys.Observer != nil {
		numbers.Extra = append(numbers.Extra, c.nameOf(item{observer, state.Component(c.sys.ObserverAt())}, -least))
	}
	return numbers.Key(), least
}
