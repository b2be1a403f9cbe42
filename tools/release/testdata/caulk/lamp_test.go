package user

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// lamp is switched on by a message to itself.
type lamp struct{}

func (lamp) Fresh(self model.ID, _ []model.ID, _ int) (bool, []model.Message[string]) {
	return false, []model.Message[string]{{To: self, Body: "on"}}
}

func (lamp) Receive(bool, model.Message[string]) (bool, []model.Message[string]) { return true, nil }

func TestLamp(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name: "lamp",
		System: model.System{
			Agents:     []model.Node{model.Of(lamp{})},
			Properties: []model.Property{model.Sometimes("is on", func(v model.View) bool { return model.StateOf[bool](v, 1) })},
		},
		Want: scenario.Want{Verdict: explorer.Holds},
	}})
}
