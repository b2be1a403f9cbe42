package user

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type till struct{ most int }

type bill struct{ Paid int }

func (till) Fresh(model.ID, []model.ID, int) (bill, []model.Message[int])      { return bill{}, nil }
func (till) Receive(b bill, _ model.Message[int]) (bill, []model.Message[int]) { return b, nil }

func (t till) Actions() []model.Action[bill, int] {
	return []model.Action[bill, int]{{Name: "pay", Do: func(b bill) (bill, []model.Message[int], bool) {
		return bill{b.Paid + 1}, nil, b.Paid < t.most
	}}}
}

func system(most int) model.System {
	once := model.Always("once", func(v model.View) error {
		if model.StateOf[bill](v, 1).Paid > 1 {
			return errors.New("paid twice <b>")
		}
		return nil
	})
	return model.System{Agents: []model.Node{model.Named("till", model.Of(till{most}))}, Properties: []model.Property{once}}
}

func TestTill(t *testing.T) {
	scenario.Run(t, []scenario.Case{{Name: "one bill", System: system(2), Want: scenario.Want{Verdict: explorer.Holds}}})
}

func TestFix(t *testing.T) {
	scenario.RunTwins(t, []scenario.Twins{{Name: "once", Broken: explorer.Twin{System: system(2)}, Fixed: explorer.Twin{System: system(1)}}})
}
