package search

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Unused contains the declared parts of a system that a search has never used. Its lists are sorted.
type Unused struct {
	Messages []string // the kinds in model.System.Bodies that no agent has sent
	Actions  []string // the names of the actions that were never possible
}

// Unused reads the table of local transitions, and the evidence of this search. It takes no pass
// over the states. The table has all that has happened, and can have more, so the result can only
// name too little.
func (s *Search) Unused(e Evidence) Unused {
	messages, actions := s.declaredKinds(), map[string]bool{}
	for _, node := range s.Sys.Model.Agents {
		for _, a := range node.Actions() {
			actions[a.Name] = true
		}
	}
	isSent := make([]bool, len(s.Sys.Messages))
	send := func(numbers []uint32) {
		for _, n := range numbers {
			if !isSent[n] && len(messages) > 0 {
				delete(messages, model.MessageKind(s.Sys.Caller.Body(s.Sys.Messages[n].Body)))
			}
			isSent[n] = true
		}
	}
	for _, start := range s.Starts {
		send(s.Sys.InFlight(start))
	}
	maps.DeleteFunc(messages, func(kind string, _ bool) bool { return e.sentByTimers[kind] })
	exhausted := uint16(s.Sys.ZeroBudgets())
	for _, answer := range s.Sys.Answers {
		if answer.Spends&exhausted == 0 {
			send(answer.Sent)
		}
	}
	// A folded state makes no moves, and the kind of a message can depend on its counters. The table
	// has the shifts that were checked.
	knowsTimers := e.sentByTimers != nil && !s.HasFolded()
	for a := range s.Sys.Agents {
		timers := s.timersOf(a, e)
		states := s.Sys.Agents[a].States
		for i := 0; i < len(states) && len(messages)+len(actions) > 0; i++ {
			for _, tr := range states[i].Own {
				hasExpired, isTimer := timers[tr.Action]
				isIdleTimer := isTimer && !hasExpired
				if tr.Spends&exhausted != 0 || isIdleTimer {
					continue
				}
				delete(actions, tr.Action)
				isInEvidence := isTimer && tr.Kind == model.Act && knowsTimers
				if !isInEvidence {
					send(tr.Sent)
				}
			}
		}
	}
	return Unused{Messages: slices.Sorted(maps.Keys(messages)), Actions: slices.Sorted(maps.Keys(actions))}
}

// declaredKinds returns the kinds of model.System.Bodies. It leaves out a body whose methods panic,
// as they can for a zero value that no agent sends.
func (s *Search) declaredKinds() map[string]bool {
	kinds := map[string]bool{}
	for _, body := range s.Sys.Model.Bodies {
		kind, err := call.Guard(call.Site{What: "Kind"}, call.DefaultLimit, func() (string, error) { return model.MessageKind(body), nil })
		if err == nil {
			kinds[kind] = true
		}
	}
	return kinds
}

// timersOf returns the timers of the agent with an index, by name. The value says whether that timer
// has expired, in this agent or in one of its peers.
func (s *Search) timersOf(agent int, e Evidence) map[string]bool {
	timers, peer := map[string]bool{}, firstPeer(s.Sys.Model, agent)
	for _, timer := range Timers(s.Sys.Model) {
		if timer.Agent == peer {
			timers[timer.Action] = e.Expired[timer]
		}
	}
	return timers
}
