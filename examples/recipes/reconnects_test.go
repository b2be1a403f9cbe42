package recipes

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestAClientTriesTheNextServer(t *testing.T) {
	const property = "it gets an answer"
	with := func(client model.Node) model.System {
		return model.System{
			Agents:     []model.Node{model.Of(desk{}), model.Of(desk{}), client},
			Network:    model.TCP,
			TimersLast: len(client.Actions()) > 0,
			Crash:      model.IDs(desks),
			Budgets:    map[model.Budget]int{model.Disconnects: 1, model.Crashes: 1},
			Properties: []model.Property{model.Eventually(property, func(v model.View) bool { return model.StateOf[inquiry](v, 3).IsAnswered })},
		}
	}
	scenario.Run(t, []scenario.Case{
		{Name: "with a timer", System: with(model.Of(impatientCaller{})), Want: holds},
		{Name: "only notices", System: with(model.Of(caller{})), Want: scenario.Want{Verdict: explorer.Violated, Property: property}},
	})
}

func TestAServerEndsASession(t *testing.T) {
	agree := func(v model.View) bool {
		return model.StateOf[tenancy](v, hostID).Session == model.StateOf[int](v, guestID)
	}
	scenario.Run(t, []scenario.Case{{Want: holds, System: model.System{
		Agents:  []model.Node{model.Of(host{}), model.Of(guest{})},
		Network: model.TCP,
		Budgets: map[model.Budget]int{model.Disconnects: 2},
		Properties: []model.Property{
			model.EventuallyAlways("both have the same session", agree),
			model.Sometimes("an eviction and two breaks end one each", func(v model.View) bool { return model.StateOf[int](v, guestID) == 4 }),
		},
	}}})
}
