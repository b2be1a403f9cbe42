package recipes

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestASessionEndsWithItsConnection(t *testing.T) {
	const property = "those who run have a session"
	isRight := func(v model.View) bool {
		sessions := model.StateOf[model.IDSet](v, registryID)
		return sessions[2] != v.Crashed(2) && sessions[3]
	}
	sys := model.System{
		Agents:     []model.Node{model.Of(registry{}), model.Of(visitor{}), model.Of(visitor{})},
		Network:    model.TCP,
		Wipe:       []model.ID{registryID},
		Crash:      []model.ID{2},
		Budgets:    map[model.Budget]int{model.Disconnects: 2, model.Wipes: 1},
		Properties: []model.Property{model.EventuallyAlways(property, isRight)},
	}
	untold := sys
	untold.Network, untold.Wipe, untold.Budgets = model.Fifo, nil, nil
	scenario.Run(t, []scenario.Case{
		{Name: "tcp", System: sys, Want: holds},
		{Name: "without notices", System: untold, Want: scenario.Want{Verdict: explorer.Violated, Property: property}},
	})
}
