package world

import (
	"time"

	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// startClock sets the wall clock of a new machine.
func (e *execution) startClock(n *Node) { e.kernel.Wall[n.ID] = e.test.Date.Sub(kernel.Epoch) }

// skewClocks sets the wall clocks of the nodes apart. That of the test is always right.
func (e *execution) skewClocks() {
	skew := e.plan.Skew
	for _, n := range e.nodes[1:] {
		if skew <= 0 || n.isSpared(plan.Jump) {
			continue
		}
		ahead := time.Duration(kernel.Mix(e.plan.Seed+2, uint64(n.ID))%uint64(2*skew+1)) - skew
		e.kernel.Wall[n.ID] += ahead
		e.tell(story.Event{Kind: story.Fault, Node: n.ID, Text: "has a wall clock that is " + signed(ahead, "ahead", "behind")}, nil)
	}
}

// jumpTo returns by how much the wall clock of a node must jump to be ahead of the right one by a span.
func (e *execution) jumpTo(n *Node, ahead time.Duration) time.Duration {
	return e.kernel.Wall[0] + ahead - e.kernel.Wall[n.ID]
}

func signed(d time.Duration, positive, negative string) string {
	if d < 0 {
		return spanText(-d) + " " + negative
	}
	return spanText(d) + " " + positive
}
