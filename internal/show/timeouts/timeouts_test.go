package timeouts

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type actor struct{ action model.Action[int, int] }

func (actor) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (actor) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }
func (a actor) Actions() []model.Action[int, int]                             { return []model.Action[int, int]{a.action} }

func TestFlags(t *testing.T) {
	do := func(s int) (int, []model.Message[int], bool) { return s, nil, true }
	plain := model.Of(actor{model.Action[int, int]{Name: "work", Do: do}})
	timed := model.Of(actor{model.Action[int, int]{Name: "tick", Kind: model.Timer, Do: do}})
	for want, sys := range map[string]model.System{
		"bag":                          {Agents: []model.Node{plain}},
		"bag --max-timeouts unlimited": {Agents: []model.Node{plain, timed}},
		"bag --max-timeouts 0":         {Agents: []model.Node{timed}, Budgets: map[model.Budget]int{model.Timeouts: 0}},
	} {
		if got := strings.Join(Flags(&sys), " "); !strings.HasSuffix(got, want) {
			t.Errorf("the flags are %q; want them to end in %q", got, want)
		}
	}
}
