package world

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// The verbs are what a test does to its cluster by itself. They are no faults: they are not counted, and nothing undoes them.

// Stop ends the process of a node, and keeps it down.
func (w *World) Stop(n *Node) {
	w.command(n, "is stopped", down, func() { w.stop(n, plan.Crash) })
}

// PowerOff is Stop for the whole machine.
func (w *World) PowerOff(n *Node) {
	w.command(n, "is powered off", down, func() { w.stop(n, plan.Power) })
}

// Start undoes Stop and PowerOff.
func (w *World) Start(n *Node) {
	w.checkCurrent()
	if n.isStopped {
		w.command(n, "is started", story.Span{}, func() { w.start(n) })
	}
}

// Restart is Stop and Start.
func (w *World) Restart(n *Node) {
	w.command(n, "is restarted", down, func() {
		w.stop(n, plan.Crash)
		w.start(n)
	})
}

// Sever cuts or heals the links between two nodes.
func (w *World) Sever(a, b *Node, isSevered bool) {
	w.checkCurrent()
	out, in := w.network.Link(a.ID, b.ID), w.network.Link(b.ID, a.ID)
	if a == b || out.IsSevered == isSevered {
		return
	}
	text, span := "is connected again with ", story.Span{}
	if isSevered {
		text, span = "is cut off from ", cutFrom(b)
	}
	w.command(a, text+story.Name(b.ID), span, func() {
		out.IsSevered, in.IsSevered = isSevered, isSevered
		if !isSevered { // either node can have made the cut
			w.tellEnd(a.ID, cutFrom(b))
			w.tellEnd(b.ID, cutFrom(a))
		}
	})
}

func cutFrom(other *Node) story.Span { return story.Span{Kind: steps.NetworkBar, ID: other.ID} }

// command tells and executes a verb, which can begin a span. It does not return if that ends the process of the caller.
func (w *World) command(n *Node, text string, span story.Span, do func()) {
	w.checkCurrent()
	if w.phase == inFinally {
		w.stopWith(fmt.Sprintf("%s %s in a check of Finally, which can only look at variables", story.Name(n.ID), text))
		return
	}
	defer bubble.Quiet(bubble.Quiet(true))
	w.kernel.Mark(kernel.Mix(kernel.Hash(text), uint64(n.ID)))
	if span == down {
		text += w.interruptedStart(n)
	}
	w.tell(story.Event{Kind: story.Action, Node: n.ID, Text: text, Span: span}, w.stack())
	do()
	if w.kernel.Current().IsDead {
		w.kernel.Halt()
	}
}

func (w *World) stop(n *Node, kind plan.Kind) {
	if n.exclusive != nil && w.kernel.Current() == n.process { // a shutdown has got to its end, so it is no deadlock
		w.Returns[w.actionIndex(n.exclusive.Name)]++
	}
	n.isStopped = true
	w.end(n, plan.Step{Kind: kind})
}

func (w *World) start(n *Node) {
	n.isStopped = false
	if w.phase != inSetup {
		w.bootAfter(n, 0)
	}
}
