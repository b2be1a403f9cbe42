package world

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
)

// Action is an action or an operation.
type Action struct {
	Do          func(node, arg int)
	Nodes       []*Node // on which it can run; nil stands for all
	IsOperation bool
	IsExclusive bool

	label func(arg int) string
}

// activity is what the test does in the present process of a node.
type activity struct {
	running    int         // actions and visits
	exclusive  *plan.Step  // the exclusive action that runs, or nil
	waiting    []plan.Step // actions, the oldest first
	visits     []*visit
	unfinished []*actionCall // the oldest first
}

// AddAction adds an action or an operation.
func (w *World) AddAction(name string, times int, a Action) {
	const most = 10_000
	w.declare("Action")
	if times < 0 || times > most {
		w.Refuse(fmt.Sprintf("the action %q can happen %d times: that must be between 0 and %d", name, times, most))
	}
	if w.actionIndex(name) >= 0 {
		w.Refuse(fmt.Sprintf("two actions have the name %q: rename one", name))
	}
	a.label = func(arg int) string { return fmt.Sprintf("%s(%d)", name, arg) }
	w.Shape.Actions = append(w.Shape.Actions, plan.ActionShape{Name: name, Times: times})
	w.Actions, w.Returns = append(w.Actions, 0), append(w.Returns, 0)
	w.actions = append(w.actions, a)
}

// Label sets what a story says when an action begins. The driver calls the function, so it must be pure.
func (w *World) Label(name string, label func(arg int) string) {
	w.actions[w.actionIndex(name)].label = label
}

func (e *execution) actionIndex(name string) int {
	return slices.IndexFunc(e.Shape.Actions, func(a plan.ActionShape) bool { return a.Name == name })
}

// act begins an action, or lets it wait for its turn.
func (w *World) act(n *Node, s plan.Step) {
	i := w.actionIndex(s.Name)
	a := w.actions[i]
	if a.Nodes != nil && !slices.Contains(a.Nodes, n) { // plans choose among all nodes
		n = a.Nodes[n.ID%len(a.Nodes)]
	}
	actor := n
	switch {
	case w.isEnding:
		return
	case a.IsOperation:
		actor = w.nodes[0]
	case !n.IsUp:
		return
	case n.exclusive != nil, a.IsExclusive && n.running > 0:
		// An exclusive action that waits holds up no other, because an action may block for ever.
		n.waiting = append(n.waiting, s)
		return
	case a.IsExclusive:
		n.exclusive = &s
	}
	actor.running++
	w.Actions[i]++
	call := story.Span{Kind: steps.CallBar, ID: len(w.Events)}
	c := &actionCall{label: a.label(s.Arg), begun: w.kernel.Now()}
	w.tell(story.Event{Kind: story.Action, Node: actor.ID, Text: c.label, Span: call}, nil)
	actor.process.Go(func() {
		defer w.leave(actor)
		actor.beginCall(c)
		defer actor.endCall(c)
		a.Do(n.ID, s.Arg)
		w.Returns[i]++
		w.tellEnd(actor.ID, call)
	})
}

// leave records the end of an action or a visit. After the last one, the waiting actions try again.
func (w *World) leave(n *Node) {
	n.running--
	n.exclusive = nil
	if n.running > 0 || len(n.waiting) == 0 {
		return
	}
	w.kernel.After(0, func() {
		waiting := n.waiting
		n.waiting = nil
		for _, s := range waiting {
			w.act(n, s)
		}
	})
}

// endActivity forgets the actions of a process that ends, and lets the callers of its visits go on.
func (e *execution) endActivity(n *Node) {
	for _, v := range n.visits {
		e.kernel.Wake(&v.done)
	}
	n.activity = activity{}
}
