// Package graphviz draws the diagrams of package explorer as DOT, SVG and PNG. It needs no dot
// binary.
//
// The pictures of explorer.DefaultGraph and explorer.RoleGraph lead down the page, are drawn whole, and have a legend.
// The rest of this documentation is about the graphs of labels and states.
//
// Diagrams are read from left to right. A box is a label of the system or, in a diagram of states,
// a state with its messages in flight. An arrow is a move. The output is deterministic.
//
//	box                 meaning
//	pale orange         an agent is halted
//	dark red            inconsistent: a property that must always hold is violated
//	dark red in orange  some states with this label are inconsistent, others have a halted agent
//	double border       terminal: no moves are possible, and nothing is wrong
//	thick, arrows too   the path to the violation: every move, with its number in the report
//	red arrow           a fault, such as a wipe; only on the path does it influence the layout
package graphviz

import (
	"io"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/digraph"
)

// DOT writes the diagram as a digraph, one statement in each line: the start states, the other
// nodes in order, and the edges in order of their sources. Nodes are identified by name, not by
// number. So a new node does not change the lines of other nodes, and changes of a diagram under
// version control are small. The number and the Content of a move of the path are the xlabel of its edge.
//
// DOT panics if names of nodes are not unique, or an edge refers to a missing node. It returns
// errors of the writer.
func DOT(w io.Writer, d *explorer.Diagram) error { return digraph.Write(w, d) }
