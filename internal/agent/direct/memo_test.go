package direct

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// blank has the state nil until it gets a message. The first one sends the same to both others.
type blank struct{}

func (blank) Fresh(self model.ID, all []model.ID, _ int) (any, []model.Message[string]) {
	if self != 1 {
		return nil, nil
	}
	return nil, model.ToOthers(self, all, "hello")
}

func (blank) Receive(_ any, m model.Message[string]) (any, []model.Message[string]) {
	return int(m.To), nil
}

func TestTheMemoTellsAgentsWithANilStateApart(t *testing.T) {
	sys := model.System{Agents: slices.Repeat([]model.Node{model.Of(blank{})}, 3)}
	whole := 0
	walk(t, &sys, Options{MemoBytes: 1 << 20}, 200, func(w *Walker) {
		if len(w.Moves) != 2 {
			return
		}
		whole++
		if first, second := w.Move(w.Moves[0]), w.Move(w.Moves[1]); first.To == second.To {
			t.Errorf("agent %d gets both messages", first.To)
		}
	})
	if whole == 0 {
		t.Error("no walk delivers both messages")
	}
}
