package world

import (
	"slices"

	"github.com/caulk-go/caulk/sim/internal/plan"
)

// Trust has the only faults that a trusted node can have, apart from those of its links. Plans know nothing of it: the execution
// ignores their other faults.
type Trust struct {
	Node   int
	Faults []plan.Kind
	Drifts bool
}

// Trust makes a node trusted.
func (w *World) Trust(t Trust) {
	w.checkCurrent()
	if w.phase != inSetup {
		w.Refuse("Node.Trust is called after the setup has returned: call it on the result of World.Node")
	}
	w.nodes[t.Node].trust = &t
	w.Trusted = slices.DeleteFunc(w.Trusted, func(earlier Trust) bool { return earlier.Node == t.Node })
	w.Trusted = append(w.Trusted, t)
}

// isSpared reports whether a node ignores a kind of step.
func (n *Node) isSpared(kind plan.Kind) bool {
	return n.trust != nil && kind.IsLocal() && !slices.Contains(n.trust.Faults, kind)
}

// isFaultless reports whether no fault can happen at the points of a node.
func (n *Node) isFaultless() bool { return n.trust != nil && len(n.trust.Faults) == 0 }
