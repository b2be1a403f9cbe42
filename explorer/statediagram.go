package explorer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// MaxDrawnStates is the maximum number of states in a complete diagram of states.
const MaxDrawnStates = 10_000

// drawnState is a state for a diagram.
type drawnState struct {
	global.State
	depth         int
	expanded, bad bool
}

// stateDiagram returns a diagram with a node for each system state, sorted by distance.
func (r *drawer) stateDiagram(all visited) *Diagram {
	var states []drawnState
	all.Expanded(func(f *global.State, depth int, bad bool) {
		states = append(states, drawnState{f.Clone(), depth, !bad && !r.Sys.Halted(*f) && !r.Checker.Beyond(f), bad})
	})
	all.Unexpanded(func(f *global.State, depth int, bad bool) {
		states = append(states, drawnState{f.Clone(), depth, false, bad})
	})
	slices.SortFunc(states, func(a, b drawnState) int {
		return cmp.Or(cmp.Compare(a.depth, b.depth), r.Sys.Compare(a.State, b.State))
	})
	index := map[string]int{}
	for i, st := range states {
		index[st.Key()] = i
	}
	d := &Diagram{}
	for _, f := range global.Distinct(r.Starts) {
		if i, found := index[f.Key()]; found {
			d.Starts = append(d.Starts, i)
		}
	}
	for i, st := range states {
		d.Nodes = append(d.Nodes, r.stateNode(i, st))
	}
	for i, st := range states {
		if !st.expanded {
			continue
		}
		moves, _ := r.Sys.Moves(st.State) // an error means that the search ended before this state
		d.Nodes[i].Terminal = len(moves) == 0
		for _, m := range moves {
			// If the search ended early, a successor can be missing.
			if to, found := index[r.Sys.After(st.State, m).Key()]; found && to != i {
				d.Edges = append(d.Edges, Edge{From: i, To: to, Label: r.names.Move(m), Kind: m.Kind})
			}
		}
	}
	d.sortEdges()
	if r.shown != nil {
		r.markStates(d, index)
	}
	return d
}

func (r *drawer) stateNode(i int, st drawnState) Node {
	n := Node{
		Name:         fmt.Sprintf("s%d", i),
		Label:        r.names.State(st.Agents),
		Halted:       r.Sys.Halted(st.State),
		Inconsistent: st.bad,
	}
	net := r.Sys.InFlight(st.State)
	if !r.Sys.Model.Network.Ordered() {
		r.Sys.SortMessages(net)
	}
	for _, m := range net {
		n.InFlight = append(n.InFlight, r.names.Move(global.Move{Agent: int(r.Sys.Messages[m].To) - 1, Message: int(m)}))
	}
	return n
}

// markStates marks the path to the violation. Some of its states can be missing, because the report can
// show it in another order than the search.
func (r *drawer) markStates(d *Diagram, index map[string]int) {
	pass := func(f global.State) int {
		i, found := index[f.Key()]
		if !found {
			return -1
		}
		d.Nodes[i].OnPath = true
		return i
	}
	at, from := r.shown.Start, pass(r.shown.Start)
	for _, m := range r.shown.Moves {
		at = r.Sys.After(at, m)
		to := pass(at)
		d.markEdge(from, to, r.names.Move(m))
		from = to
	}
}
