package main

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestLock(t *testing.T) {
	restarts := system(true, 1)
	restarts.Restart = []model.ID{1}
	scenario.Run(t, []scenario.Case{
		{Name: "a late write", System: system(false, 1), Want: scenario.Want{Verdict: explorer.Violated, Moves: new(9)}},
		{Name: "fencing", System: system(true, 1), Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "the server restarts", System: restarts, Want: scenario.Want{Verdict: explorer.Holds}},
		{Name: "twice each", System: system(true, 2), Want: scenario.Want{Verdict: explorer.Holds}},
	})
}
