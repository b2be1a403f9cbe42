package ship

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestPublisher(t *testing.T) {
	system := func(fenced int) model.System {
		sys, err := Algorithm.System(model.Config{Params: map[string]int{"fenced": fenced}})
		if err != nil {
			t.Fatal(err)
		}
		return sys
	}
	scenario.Run(t, []scenario.Case{
		{Name: "fenced", System: system(1), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "unfenced", System: system(0), Want: scenario.Want{Verdict: explorer.Violated, Property: "the site never goes back"}},
	})
}
