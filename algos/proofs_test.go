package algos_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/examples/protocols/fencing"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// No explicit search ends in these settings.
func TestProofsAtRealSize(t *testing.T) {
	longtest.Require(t)
	system := func(name string, c model.Config) model.System {
		algorithm, err := model.FindAlgorithm(algos.All(), name)
		if err != nil {
			t.Fatal(err)
		}
		sys, err := algorithm.System(c)
		if err != nil {
			t.Fatal(err)
		}
		return sys
	}
	proved := scenario.Want{Verdict: explorer.Holds, Strict: true, Check: func(r *explorer.Report) error {
		if !r.Effort.IsSymbolic || !slices.Contains(r.Effort.AnyNumberOf, "crashes") {
			return fmt.Errorf("the proof is %+v", r.Effort)
		}
		return nil
	}}
	four := explorer.Options{Effort: 4}
	rivals := system("raft", model.Config{Agents: 5, Params: map[string]int{"candidates": 3, "rivals": 3, "terms": 3}})
	scenario.Run(t, []scenario.Case{
		{Name: "the proof of the README", System: rivals.WithFaults(), Options: four, Want: proved},
		{Name: "raft with three terms", System: system("raft", model.Config{Agents: 5, Params: map[string]int{"terms": 3}}), Options: four, Want: proved},
		{Name: "paxos with seven acceptors", System: system("paxossynod", model.Config{Params: map[string]int{"acceptors": 7}}), Options: four, Want: proved},
		{Name: "fencing with five bookies", System: fencing.System(true, 5, 2), Options: four, Want: proved},
	})
}
