package recipes

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

var holds = scenario.Want{Verdict: explorer.Holds}

// claimer asks agent 1 for both keys.
type claimer struct{}

func (claimer) Fresh(model.ID, []model.ID, int) (struct{}, []model.Message[claim]) {
	return struct{}{}, []model.Message[claim]{{To: 1, Body: claim{0}}, {To: 1, Body: claim{1}}}
}

func (claimer) Receive(s struct{}, _ model.Message[claim]) (struct{}, []model.Message[claim]) {
	return s, nil
}

func TestEachKeyHasItsOwnLease(t *testing.T) {
	holders := func(want [keys]model.ID) func(model.View) bool {
		return func(v model.View) bool { return model.StateOf[leases](v, 1).Holder == want }
	}
	sys := model.System{
		Agents: []model.Node{model.Of(granter{}), model.Of(claimer{}), model.Of(claimer{})},
		Properties: []model.Property{
			model.Sometimes("two holders", holders([keys]model.ID{2, 3})),
			model.EventuallyAlways("all leases end", holders([keys]model.ID{})),
		},
	}
	scenario.Run(t, []scenario.Case{{Name: "two keys", System: sys, Want: holds}})
}

func TestAFollowerThatHasCrashedHoldsUpNoOther(t *testing.T) {
	hasAck := func(v model.View) bool { return model.StateOf[model.IDSet](v, 1)[3] }
	sys := model.System{
		Agents:     []model.Node{model.Of(leader{[]model.ID{2, 3}}), model.Of(follower{}), model.Of(follower{})},
		Crash:      []model.ID{2},
		Lossy:      true,
		Budgets:    map[model.Budget]int{model.Drops: 1},
		TimersLast: true,
		Properties: []model.Property{model.Eventually("3 has the entry", hasAck)},
	}
	scenario.Run(t, []scenario.Case{{Name: "a crash and a loss", System: sys, Want: holds}})
}
