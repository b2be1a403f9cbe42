package pay

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func chargedOnce(_ model.ID, s account) error {
	if s.Charges != s.Last {
		return fmt.Errorf("%d charges up to payment %d", s.Charges, s.Last)
	}
	return nil
}

func finished(v model.View) bool { return model.StateOf[orders](v, 1).Done == payments }

var algorithm = &model.Algorithm{
	Name:   "pay",
	Params: []model.Param{{Name: "fixed", Default: 1, Max: 1}},
	Make: func(c model.Config) model.System {
		b := bank{isFixed: c.Params["fixed"] == 1}
		return model.System{
			Agents:  []model.Node{model.Named("client", model.Of(client{})), model.Named("bank", model.Of(b))},
			Bodies:  []any{Pay{}, Paid{}},
			Network: model.Set,
			Properties: []model.Property{
				model.EachAgent("charged once", chargedOnce),
				model.Eventually("the client finishes", finished),
			},
		}
	},
}

func withLosses(sys *model.System) {
	sys.Network, sys.Lossy, sys.TimersLast = model.Bag, true, true
	sys.Budgets[model.Drops] = 2
}

var holds = scenario.Want{Verdict: explorer.Holds, Strict: true}

func TestPay(t *testing.T) {
	scenario.Run(t, []scenario.Case{{
		Name: "losses", Algorithm: algorithm, Change: withLosses, Want: holds,
		Config:  model.Config{Params: map[string]int{"fixed": 1}},
		Options: explorer.Options{MaxStates: 10_000},
	}})
}
