package ship

import (
	"testing"

	v1 "example.com/ship/v1"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func must(sys model.System, err error) model.System {
	if err != nil {
		panic(err)
	}
	return sys
}

func TestRollout(t *testing.T) {
	old := must(v1.Algorithm.System(model.Config{}))
	off := must(Algorithm.System(model.Config{}))
	on := must(Algorithm.System(model.Config{Params: map[string]int{"footer": 1}}))

	rollout := scenario.Rollout{Outside: []string{"site", "editor"}}
	holds := scenario.Want{Verdict: explorer.Holds}
	scenario.Run(t, []scenario.Case{
		{Name: "roll out", System: must(scenario.Rolling(old, off, rollout)), Want: holds},
		{Name: "switch on", System: must(scenario.Rolling(off, on, rollout)), Want: holds},
		{Name: "too early", System: must(scenario.Rolling(old, on, rollout)), Want: scenario.Want{Verdict: explorer.Violated, Property: "no panic"}},
	})
}

func TestUpgradedNodesPublish(t *testing.T) {
	old := must(v1.Algorithm.System(model.Config{}))
	off := must(Algorithm.System(model.Config{}))

	rollout := scenario.Rollout{Outside: []string{"site", "editor"}, Added: []string{"Page.Footer"}}
	sys := must(scenario.Rolling(old, off, rollout))
	sys.Lossy, sys.Restart, sys.Wipe = false, nil, nil // one run is enough, and it needs no fault
	sys.Budgets[model.Rollbacks] = 0

	// The observer counts the upgrades that come before any other move.
	type early struct {
		Upgrades int
		IsOver   bool
	}
	sys.Observer = model.Observe(early{}, func(s early, e model.Event) early {
		switch {
		case s.IsOver, e.Move.Kind == model.Beginning:
		case e.Move.Action == "is upgraded":
			s.Upgrades++
		default:
			s.IsOver = true
		}
		return s
	})
	sys.Properties = []model.Property{model.Sometimes("new nodes publish a page", func(v model.View) bool {
		return model.ObserverOf[early](v).Upgrades == 3 && model.StateOf[Desk](v, DeskID).Published > 0
	})}
	scenario.Run(t, []scenario.Case{{Name: "after", System: sys, Want: scenario.Want{Verdict: explorer.Holds}}})
}
