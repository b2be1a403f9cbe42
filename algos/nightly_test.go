package algos_test

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// The manual quotes this test.
func TestAGateAndANightlySearch(t *testing.T) {
	algorithm, err := model.FindAlgorithm(algos.All(), "twophase")
	if err != nil {
		t.Fatal(err)
	}
	gate := scenario.Case{
		Name:      "gate",
		Algorithm: algorithm,
		Config:    model.Config{Params: map[string]int{"managers": 3}},
		Options:   explorer.Options{Effort: 1},
		Want:      scenario.Want{Verdict: explorer.Holds},
	}
	nightly := scenario.Case{
		Name:      "nightly",
		Algorithm: algorithm,
		Config:    model.Config{Params: map[string]int{"managers": 5}},
		Options:   explorer.Options{Effort: 1, Aim: explorer.AimAtDeepBugs},
		Want:      scenario.Want{NoViolation: true},
	}
	scenario.Run(t, []scenario.Case{gate, nightly})
}
