package call

import (
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/model"
)

// WritesInRestart repeats a call of Outcomes that has succeeded, and reports whether the agent writes
// to disk while it restarts. If user code panics, this is not known, and the result is true.
func WritesInRestart(c *Caller, k model.MoveKind, id model.ID, local string, m *Envelope, spent ...model.Budget) (writes bool) {
	defer func() {
		if recover() != nil {
			writes = true
		}
	}()
	node := &restartSpy{Node: c.nodes[id-1], clone: func(state any) any {
		copied, err := c.states[id-1].Copy(state)
		if err != nil {
			panic(err)
		}
		return copied
	}}
	var message model.Message[any]
	if m != nil {
		message = model.Message[any]{From: m.From, To: m.To, Body: c.Body(m.Body)}
	}
	// Without SlowRestarts, the fault itself calls Restart.
	k.Outcomes(model.Site{Node: node, Self: id, Agents: len(c.sys.Agents), Spent: spent}, c.Local(id, local), message)
	return node.writes
}

// restartSpy is an agent that records whether one of its restarts has written.
type restartSpy struct {
	model.Node
	clone  func(state any) any
	writes bool
}

// ChoicePool is for choice.PoolOf.
func (s *restartSpy) ChoicePool() *choice.Pool { return choice.PoolOf(s.Node) }

// Resume works on copies, because Restart can change its argument, and an empty map equals none.
func (s *restartSpy) Resume(self model.ID, population []model.ID, incarnation int, kept any) model.Result {
	r := s.Node.Resume(self, population, incarnation, s.clone(kept))
	s.writes = s.writes || s.WritesInRestart(s.clone(kept), s.clone(r.State))
	return r
}
