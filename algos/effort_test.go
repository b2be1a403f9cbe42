package algos_test

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// The manual quotes this test.
func TestScenarioWithAnEffort(t *testing.T) {
	algorithm, err := model.FindAlgorithm(algos.All(), "twophase")
	if err != nil {
		t.Fatal(err)
	}
	scenario.Run(t, []scenario.Case{{
		Name:      "four managers",
		Algorithm: algorithm,
		Config:    model.Config{Params: map[string]int{"managers": 4}},
		Options:   explorer.Options{Effort: 1},
		Want:      scenario.Want{NoViolation: true, Proved: map[string]int{"managers": 3}},
	}})
}
