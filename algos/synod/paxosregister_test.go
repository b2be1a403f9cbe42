package synod

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func withClients(t *testing.T, clients int) model.System {
	t.Helper()
	a := paxosregister()
	sys, err := a.System(model.Config{Params: map[string]int{"clients": clients}})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

func TestCounts(t *testing.T) {
	holds := map[string]explorer.Verdict{"linearizable": explorer.Holds, "value chosen": explorer.Holds}
	scenario.Run(t, []scenario.Case{
		{Name: "one client", System: withClients(t, 1), Want: scenario.Want{Verdict: explorer.Holds, Strict: true, States: 701, Properties: holds}},
		{Name: "two clients", System: withClients(t, 2), Options: explorer.Options{NoReduction: true}, Want: scenario.Want{Verdict: explorer.Holds, Strict: true, States: 301_099, Properties: holds}},
	})
}

// If the servers lose their state, the history is not linearizable.
func TestAWipedServerBreaksTheRegister(t *testing.T) {
	sys := withClients(t, 2)
	sys.Wipe = []model.ID{1, 2, 3}
	sys.Budgets = map[model.Budget]int{model.Wipes: 2}
	longtest.Require(t)
	scenario.Run(t, []scenario.Case{{
		Name: "two wipes", System: sys,
		Want: scenario.Want{Verdict: explorer.Violated, Property: "linearizable"},
	}})
}
