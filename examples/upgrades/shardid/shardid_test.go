package shardid

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func TestFix(t *testing.T) {
	longtest.Require(t)
	scenario.RunTwins(t, []scenario.Twins{{
		Algorithm: Algorithm(), Fix: "fixed", Property: "every node can start", MustProve: true, Strict: true,
	}})
}

// Only the primaries are upgraded, so the violation needs both versions. The first fix only shortens
// the time in which the file is wrong.
func TestOldReplicas(t *testing.T) {
	violated := scenario.Want{Verdict: explorer.Violated, Property: "every node can start"}
	var cases []scenario.Case
	for fixes, want := range []scenario.Want{violated, violated, {Verdict: explorer.Holds, Strict: true}} {
		cases = append(cases, scenario.Case{
			Name:      fmt.Sprint(fixes, " fixes"),
			Algorithm: Algorithm(),
			Config:    model.Config{Params: map[string]int{"fixed": fixes, "shards": 2}},
			Change:    func(sys *model.System) { sys.Upgrade = []model.ID{1, 3} },
			Want:      want,
		})
	}
	scenario.Run(t, cases)
}
