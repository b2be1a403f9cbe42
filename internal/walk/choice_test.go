package walk

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestBooleansInARowReadAsASet(t *testing.T) {
	sys := &model.System{}
	for choice, want := range map[string]string{
		"true":                            "true",
		"1, then true":                    "1, then true",
		"false, then true":                "{2nd} of 2",
		"false, then false":               "none of 2",
		"true, then false, then true":     "{1st, 3rd} of 3",
		"7, then true, then true, then 8": "7, then {1st, 2nd} of 2, then 8",
		strings.Repeat("false, then ", 10) + "true": "{11th} of 11",
	} {
		want = "change, chooses " + want
		move := model.Move{Kind: model.Act, Action: "change", From: 1, To: 1, Choice: choice}
		if got := WordsOf(sys).StepOf(move).What; got != want {
			t.Errorf("the move reads %q, want %q", got, want)
		}
		if got := labelText(trace.Step{Label: move.Label(), To: 1}); got != want {
			t.Errorf("the label %q reads %q, want %q", move.Label(), got, want)
		}
	}
}
