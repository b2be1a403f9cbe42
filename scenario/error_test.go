package scenario

import (
	"testing"

	"github.com/caulk-go/caulk/model"
)

// scribbler modifies the state that it is given.
type scribbler struct{}

func (scribbler) Fresh(self model.ID, _ []model.ID, _ int) ([]string, []model.Message[int]) {
	return []string{"server"}, []model.Message[int]{{To: self}}
}

func (scribbler) Receive(s []string, _ model.Message[int]) ([]string, []model.Message[int]) {
	s[0] += "!"
	return s, nil
}

func TestAnErrorMatchesTheRoleOrTheNumber(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Named("serve", model.Of(dial{})), model.Named("server", model.Of(scribbler{}))}}
	for text, failure := range map[string]string{
		"Receive of server": "",
		"Receive of agent":  "",
		`Receive of agent 2 in state []string{"server"}`: "",
		"Receive of agent 1":                             "does not contain",
	} {
		wantFailure(t, text, check(t.Context(), t, Case{System: sys, Want: Want{Error: text}}, 0), failure)
	}
	sys.Restart = []model.ID{2}
	wantFailure(t, "a restart", check(t.Context(), t, Case{System: sys, Want: Want{Error: "cannot restart agent 2"}}, 0), "")
}
