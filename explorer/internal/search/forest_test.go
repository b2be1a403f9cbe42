package search

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
)

// Package explorer has a system with another verdict for each of the other conditions.
func TestAForestKeepsEventuallyAlwaysOnlyIfARunEndsWithoutLateEnds(t *testing.T) {
	stream, err := model.FindAlgorithm(algos.All(), "stream")
	if err != nil {
		t.Fatal(err)
	}
	sys, err := stream.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys = model.System{Agents: sys.Agents, Network: model.TCP, Wipe: []model.ID{1}, Budgets: map[model.Budget]int{model.Wipes: 3}}
	stays := model.EventuallyAlways("p", func(model.View) bool { return true })
	if !CanBeForest(&sys, []model.Property{stays}) {
		t.Error("with a budget, the limit 0 is not tried")
	}
	if CanBeForest(&sys, []model.Property{stays.AssumingStop("all", func(model.Move) bool { return true })}) {
		t.Error("the limit 0 is tried, although reconnects can stop")
	}
	fair, endless := sys, sys
	fair.Fairness = []model.Fairness{{}}
	endless.Budgets, endless.MaxBehind = nil, new(1)
	for name, sys := range map[string]model.System{"its own fairness": fair, "breaks without end": endless} {
		if CanBeForest(&sys, []model.Property{stays}) {
			t.Errorf("the limit 0 is tried for a system with %s", name)
		}
	}
}
