package live

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Move is an action that an agent takes before the search starts.
type Move struct {
	Agent  model.ID
	Action string
}

// maxSettlingMoves limits the moves until no message is in flight.
const maxSettlingMoves = 10_000

// Settled returns the system after some moves. After each of them, it delivers all messages in the
// order of sending, and makes the agents' actions of kind Step, until none is left. So a search can
// start with an elected leader, instead of with all possible elections. The observer does not
// observe these moves, and they use no budget.
//
// Settled panics if an action is not possible, or if there are too many moves.
func Settled(sys model.System, moves ...Move) model.System {
	s := settling{sys: &sys, locals: make([]model.Local, len(sys.Agents))}
	for _, id := range sys.Population() {
		s.apply(id, model.Begin(&sys, id))
	}
	s.settle()
	for _, m := range moves {
		if !s.act(m.Agent, func(a model.NodeAction) bool { return a.Name == m.Action }) {
			panic(fmt.Sprintf("live: agent %d: the action %q does not exist, or its When returns false at this point of Settled", m.Agent, m.Action))
		}
		s.settle()
	}
	snapshot := &model.Snapshot{Locals: s.locals}
	if sys.Observer != nil {
		snapshot.Memory = sys.Observer.Start()
	}
	sys.Snapshot = snapshot
	return sys
}

type settling struct {
	sys      *model.System
	locals   []model.Local // by agent
	inFlight []model.Message[any]
	moves    int
}

func (s *settling) apply(id model.ID, o model.Outcome) {
	if s.moves++; s.moves > maxSettlingMoves {
		panic(fmt.Sprintf("live: the system still sends messages or makes steps after %d moves", maxSettlingMoves))
	}
	s.locals[id-1] = o.Next
	s.inFlight = append(s.inFlight, o.Sent...)
}

func (s *settling) settle() {
	step := func(a model.NodeAction) bool { return a.Kind == model.Step }
	for {
		switch {
		case slices.ContainsFunc(s.sys.Population(), func(id model.ID) bool { return s.act(id, step) }):
		case len(s.inFlight) > 0:
			m := s.inFlight[0]
			s.inFlight = s.inFlight[1:]
			s.apply(m.To, model.Deliver.Outcomes(s.site(m.To), s.locals[m.To-1], m)[0])
		default:
			return
		}
	}
}

// act makes the first possible action that is wanted.
func (s *settling) act(id model.ID, wanted func(a model.NodeAction) bool) bool {
	for _, a := range s.sys.Node(id).Actions() {
		if !wanted(a) {
			continue
		}
		at := s.site(id)
		at.Actions = []model.NodeAction{a}
		if outcomes := model.Act.Outcomes(at, s.locals[id-1], model.Message[any]{}); len(outcomes) > 0 {
			s.apply(id, outcomes[0])
			return true
		}
	}
	return false
}

func (s *settling) site(id model.ID) model.Site {
	return model.Site{Node: s.sys.Node(id), Self: id, Agents: len(s.sys.Agents)}
}
