package walk_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/show/story"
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
	s := along(&sys, []trace.Step{{Move: "restart", Label: "Restart 1", From: 1, To: 1}}, "")
	want := []story.Message{{From: 1, To: 1, Kind: "string", Text: `"remember"`, Gone: 1}, {From: 1, To: 1, Kind: "string", Text: `"remember"`, Sent: 1}}
	if !slices.Equal(s.Messages, want) {
		t.Errorf("the messages are %+v, want %+v", s.Messages, want)
	}
}

func along(sys *model.System, path []trace.Step, property string) *story.Story {
	return walk.Along(sys, nil, trace.Path{Steps: path, Property: property}, "")
}
