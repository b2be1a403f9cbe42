package walk_test

import (
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// reminded sends itself a reminder when it starts, also after a crash.
type reminded struct{}

func (reminded) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[string]) {
	return 0, []model.Message[string]{{To: self, Body: "remember"}}
}
func (reminded) Receive(s int, _ model.Message[string]) (int, []model.Message[string]) { return s, nil }
func (reminded) Persist(s int) int                                                     { return s }
func (r reminded) Restart(self model.ID, all []model.ID, _ int, _ int) (int, []model.Message[string]) {
	return r.Fresh(self, all, 0)
}

// A crash loses the messages of an agent to itself. If it sends the same message again, this is a new
// one.
func TestSentAgainAfterACrash(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(reminded{})}, Restart: []model.ID{1}}
	w := walk.Along(&sys, nil, []trace.Step{{Move: "restart", Label: "Restart 1", From: 1, To: 1}})
	if len(w.Effects) != 1 || len(w.Effects[0].Sends) != 1 || len(w.Arrows) != 2 || !w.Arrows[0].Gone || w.Arrows[1].Gone {
		t.Errorf("the effects are %+v, and the messages %+v", w.Effects, w.Arrows)
	}
}
