package explorer_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// listing counts to 3, and names each move by its state.
type listing struct{ model.Node }

func (listing) ListOutcomes(at model.Site, l model.Local) []model.Outcome {
	n := l.State.(int)
	if n == 3 {
		return nil
	}
	move := model.Move{Kind: model.Act, Action: fmt.Sprint("leave ", n), From: at.Self, To: at.Self}
	return []model.Outcome{{Move: move, Next: model.Local{State: n + 1}}}
}

func TestFairnessOfListedMoves(t *testing.T) {
	sys := systemOf(listing{model.Of(scripted[int, ticket]{actions: countTo[ticket](0)})})
	sys.Properties = []model.Property{model.Eventually("3", func(v model.View) bool { return model.StateOf[int](v, 1) == 3 })}
	for unfair, want := range map[string]explorer.Verdict{"none": explorer.Holds, "leave 2": explorer.Violated} {
		sys.Fairness = []model.Fairness{{Class: func(m model.Move) string { return strings.TrimPrefix(m.Action, unfair) }}}
		if r := explore(t, sys, explorer.Options{}); r.Verdict != want {
			t.Errorf("if %s is unfair, the verdict is %s", unfair, r.Verdict)
		}
	}
}
