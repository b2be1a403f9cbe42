package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestWantWithFormerNames(t *testing.T) {
	const former, today = "committed stays", "committed entries stay"
	sys := &model.System{Name: "raft", Properties: []model.Property{{Name: today}}}
	r := &explorer.Report{
		Unhandled:  &[]explorer.Unhandled{{AgentState: "F", Message: "Ping", Moves: 2}},
		Properties: []explorer.PropertyReport{{Name: today, Verdict: explorer.Violated}},
		Violation:  &explorer.Violation{Property: today, Path: []trace.Step{{Label: "{VoteGranted;2->1;t=1}"}}},
	}
	w := Want{
		Awry: map[string]int{"F Ping": 2}, Properties: map[string]explorer.Verdict{former: explorer.Violated},
		Property: former, Path: []string{"{Vote;2->1;t=1}"},
	}
	if got := mismatch(w.current(sys, r, nil), r, nil); got != "" {
		t.Error(got)
	}
	w.Awry, w.Path = map[string]int{}, []string{"{Vote;3->1;t=1}"}
	if got := mismatch(w.current(sys, r, nil), r, nil); !strings.Contains(got, "unhandled, F Ping") || !strings.Contains(got, "violation.path") {
		t.Errorf("wrong expectations give %q", got)
	}
}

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
