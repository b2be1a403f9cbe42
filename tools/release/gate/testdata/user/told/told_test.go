// Package told has a scenario whose artifacts a release stores.
package told

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestWipe(t *testing.T) {
	mark2, err := model.FindAlgorithm(algos.All(), "mark2")
	if err != nil {
		t.Fatal(err)
	}
	sys, err := mark2.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Wipe = []model.ID{3}
	scenario.Run(t, []scenario.Case{{Name: "mark2", System: sys, Want: scenario.Want{Verdict: explorer.Violated}}})
}
