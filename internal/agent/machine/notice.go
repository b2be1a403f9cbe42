package machine

import (
	"errors"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// NoticeMove is the move of a step that calls Disconnected: the name of model.Notice.
const NoticeMove = "connection-notice"

// Notice returns the step that tells an agent that its connection to a peer has broken.
func Notice(peer model.ID) tracelog.Step {
	return tracelog.Step{Move: NoticeMove, Message: &tracelog.Received{From: peer}}
}

// notify calls the handler for such a step.
func (m *Machine) notify(node model.Node, s *tracelog.Step, state any) (r model.Result, err error) {
	switch {
	case !model.Notice.Concerns(m.Sys, s.Agent):
		return r, errors.New("the agent has no method Disconnected, or the network is not tcp")
	case s.Message == nil || s.Message.From == s.Agent || m.Sys.Has(s.Message.From) != nil:
		return r, errors.New("it names no other agent as the peer")
	}
	return node.Receive(state, model.Message[any]{From: s.Message.From, To: s.Agent, Body: connection.Notice}), nil
}
