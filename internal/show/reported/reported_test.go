package reported_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// adder adds a number when its message to itself arrives.
type adder struct{ amount int }

func (adder) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[string]) {
	return 0, []model.Message[string]{{To: self, Body: "add"}}
}

func (a adder) Receive(sum int, _ model.Message[string]) (int, []model.Message[string]) {
	return sum + a.amount, nil
}

func system(amount int) *model.System {
	return &model.System{Agents: []model.Node{model.Of(adder{amount})}}
}

func violation() *explorer.Violation {
	return &explorer.Violation{Path: []trace.Step{{Label: model.Move{From: 1, To: 1, Body: "add"}.Label()}}}
}

func TestAStoryIsMadeOnce(t *testing.T) {
	v := violation()
	for _, amount := range []int{5, 7} {
		if got := reported.Story(system(amount), v).Steps[0].Changes; !slices.Equal(got, []string{"0 → 5"}) {
			t.Errorf("with code that adds %d, the story has %q", amount, got)
		}
	}
}
