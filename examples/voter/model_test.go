package voter

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type agent struct{}

type state struct {
	Self     model.ID
	HasVoted bool // on disk
	Votes    model.IDSet
}

type ballot struct{ IsGrant bool }

type message = model.Message[ballot]

func (agent) Fresh(self model.ID, _ []model.ID, _ int) (state, []message) {
	return state{Self: self}, nil
}

func (agent) Persist(s state) state { return state{Self: s.Self, HasVoted: s.HasVoted} }

func (agent) Restart(_ model.ID, _ []model.ID, _ int, disk state) (state, []message) {
	return disk, nil
}

func (agent) Actions() []model.Action[state, ballot] {
	campaign := func(s state) (state, []message, bool) {
		next := state{Self: s.Self, HasVoted: true, Votes: s.Votes.With(s.Self)}
		return next, model.ToOthers(s.Self, model.IDs(3), ballot{}), !s.HasVoted
	}
	return []model.Action[state, ballot]{{Name: "timeout", Kind: model.Timer, Do: campaign}}
}

func (agent) Receive(s state, m message) (state, []message) {
	switch {
	case m.Body.IsGrant:
		s.Votes = s.Votes.With(m.From)
	case !s.HasVoted:
		s.HasVoted = true
		return s, m.Reply(ballot{IsGrant: true})
	}
	return s, nil
}

func election() model.System {
	oneLeader := func(a model.ID, x state, b model.ID, y state) error {
		if min(len(x.Votes), len(y.Votes)) >= 2 {
			return fmt.Errorf("agents %d and %d both have a majority", a, b)
		}
		return nil
	}
	node := model.Of(agent{})
	return model.System{
		Agents:     []model.Node{node, node, node},
		Restart:    model.IDs(3),
		Properties: []model.Property{model.EachPair("one leader", oneLeader)},
	}
}

func TestModel(t *testing.T) {
	scenario.Run(t, []scenario.Case{
		{Name: "restarts", System: election(), Want: scenario.Want{Verdict: explorer.Holds}},
	})
}
