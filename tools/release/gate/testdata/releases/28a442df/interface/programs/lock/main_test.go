package main

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/scenario"
)

func TestLock(t *testing.T) {
	scenario.Run(t, []scenario.Case{
		{Name: "no faults", System: system(1), Want: scenario.Want{Verdict: explorer.Holds, Strict: true}},
		{Name: "each writes twice", System: system(2), Want: scenario.Want{Verdict: explorer.Holds, Strict: true}},
		{Name: "one of each fault", System: system(1).WithFaults(), Want: scenario.Want{Verdict: explorer.Holds, Strict: true}},
	})
}
