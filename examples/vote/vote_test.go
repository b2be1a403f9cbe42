package vote

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// Each of three agents has one vote. On a timeout, it votes for itself and asks the others.
type agent struct{}

type state struct {
	Self     model.ID
	HasVoted bool
	Votes    model.IDSet
}

type message = model.Message[string]

func (agent) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	return state{Self: self}, nil
}

func (agent) Actions() []model.Action[state, string] {
	return []model.Action[state, string]{{Name: "timeout", Kind: model.Timer, Do: campaign}}
}

func campaign(s state) (next state, sent []message, possible bool) {
	if s.HasVoted {
		return s, nil, false
	}
	s.HasVoted, s.Votes = true, s.Votes.With(s.Self)
	return s, model.ToOthers(s.Self, model.IDs(3), "elect me"), true
}

func (agent) Receive(s state, m message) (state, []message) {
	if m.Body == "yes" {
		s.Votes = s.Votes.With(m.From)
	} else if !s.HasVoted {
		s.HasVoted = true
		return s, []message{{To: m.From, Body: "yes"}}
	}
	return s, nil
}

func oneLeader(a model.ID, x state, b model.ID, y state) error {
	if len(x.Votes) >= 2 && len(y.Votes) >= 2 {
		return fmt.Errorf("agents %d and %d both have a majority", a, b)
	}
	return nil
}

func election(wiped ...model.ID) model.System {
	node := model.Of(agent{})
	return model.System{
		Agents:     []model.Node{node, node, node},
		Wipe:       wiped,
		Properties: []model.Property{model.EachPair("one leader", oneLeader)},
	}
}

func TestElection(t *testing.T) {
	scenario.Run(t, []scenario.Case{
		{Name: "no faults", System: election(), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "lost disk", System: election(3), Want: scenario.Want{Verdict: explorer.Violated, Property: "one leader"}},
	})
}
