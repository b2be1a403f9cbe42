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
	if got := mismatch(w.current(sys, r), r, nil); got != "" {
		t.Error(got)
	}
	w.Awry, w.Path = map[string]int{}, []string{"{Vote;3->1;t=1}"}
	if got := mismatch(w.current(sys, r), r, nil); !strings.Contains(got, "unhandled, F Ping") || !strings.Contains(got, "violation.path") {
		t.Errorf("wrong expectations give %q", got)
	}
}
