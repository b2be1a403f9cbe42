package explorer

import (
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/drawing"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// MaxDrawnStates is the maximum number of states in a complete diagram of states.
const MaxDrawnStates = 10_000

// stateDiagram returns a diagram with a node for each system state, and the path to the violation,
// if there is one.
func (r *reporter) stateDiagram(all drawing.Visited, v *Violation) *Diagram {
	states := r.source().Sorted(all)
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
		if !st.IsExpanded {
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
	var names []string
	for _, st := range r.source().PathStates() {
		names = append(names, d.Nodes[index[st.Key()]].Name)
	}
	if names != nil {
		d.markPath(names, v.Path)
	}
	return d
}

func (r *reporter) stateNode(i int, st drawing.State) Node {
	n := Node{
		Name:         fmt.Sprintf("s%d", i),
		Label:        r.names.State(st.Agents),
		Halted:       r.Sys.Halted(st.State),
		Inconsistent: st.IsInconsistent,
	}
	net := r.Sys.InFlight(st.State)
	if !r.Sys.Model.Network.Ordered() {
		r.Sys.SortMessages(net)
	}
	for _, c := range global.EnvironmentOf(r.Sys).ActiveCuts(st.State) {
		n.InFlight = append(n.InFlight, c.Move(model.Partition).Label())
	}
	for _, m := range net {
		n.InFlight = append(n.InFlight, r.names.Move(global.Move{Agent: int(r.Sys.Messages[m].To) - 1, Message: int(m)}))
	}
	return n
}
