package property

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// A property of moves is not evaluated for a move that changes no agent and no observer, so it may
// demand a change. In a rolling upgrade, a move can change an agent in ways that no property sees,
// as an upgrade does that keeps the whole state. Such a move violates a property only if standing
// still does not. The property has then seen what the move does to the messages in flight.

// isLikeStandingStill reports whether the failure of an evaluation for the move from f to g does not
// count. It adds all that this depends on to the reads of the evaluation.
func (c *Checker) isLikeStandingStill(e *evaluation, f, g *global.State) (bool, error) {
	if slices.Contains(f.Agents, global.Unset) || slices.Contains(g.Agents, global.Unset) {
		return false, nil
	}
	for _, v := range []*global.View{e.before, e.after} {
		for a := range v.Agents {
			v.Agents[a] = true
		}
		v.Reads.Observer = c.sys.Observer != nil
	}
	if !c.lookAlike(f, g) {
		return false, nil
	}
	still := newEvaluation(c.sys)
	a, err := still.of(e.property, f, f)
	for _, v := range []*global.View{still.before, still.after} {
		e.before.Network = e.before.Network || v.Network
		e.before.Copies = e.before.Copies || v.Copies
		e.before.Reads.Cuts = e.before.Reads.Cuts || v.Reads.Cuts
	}
	return a == Fails || a == Panics, err
}

// lookAlike reports whether properties see the same agents and the same observer in two states.
func (c *Checker) lookAlike(f, g *global.State) bool {
	for a, agent := range c.sys.Agents {
		x, y := agent.States[f.Agents[a]].Bytes, agent.States[g.Agents[a]].Bytes
		if !c.sys.Caller.LookAlike(model.ID(a+1), x, y) {
			return false
		}
	}
	at := c.sys.ObserverAt()
	return c.sys.Observer == nil || f.Component(at) == g.Component(at)
}
