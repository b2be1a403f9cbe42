package vote

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// Each of three agents asks all for their votes, and gives its own to the first that asks.
type agent struct{}

type state struct {
	HasVoted bool
	Votes    int
}

type message = model.Message[string]

func (agent) Fresh(_ model.ID, all []model.ID, _ int) (state, []message) {
	return state{}, model.ToAll(all, "elect me")
}

func (agent) Receive(s state, m message) (state, []message) {
	switch {
	case m.Body == "yes":
		s.Votes++
	case !s.HasVoted:
		s.HasVoted = true
		return s, []message{{To: m.From, Body: "yes"}}
	}
	return s, nil
}

func oneLeader(a model.ID, x state, b model.ID, y state) error {
	if x.Votes >= 2 && y.Votes >= 2 {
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
		{Name: "no faults", System: election(), Want: scenario.Want{Verdict: explorer.Holds, Strict: true}},
		{Name: "lost disk", System: election(3), Want: scenario.Want{Verdict: explorer.Violated}},
	})
}
