package scenario

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/rounds"
)

func TestAChangeHasItsOwnSlicesAndMaps(t *testing.T) {
	code := rounds.System(1, 1)
	shared := func() model.System {
		return model.System{
			Agents: slices.Clone(code.Agents), Properties: slices.Clone(code.Properties), Params: map[string]int{"n": 1},
			OtherStarts: []map[model.ID]string{{1: "x"}}, Symmetric: [][]model.ID{{1, 2}}, Bodies: []any{1},
			Assumptions: []model.Assumption{{Name: "calm"}}, Fairness: []model.Fairness{{}},
		}
	}
	for name, change := range map[string]func(*model.System){
		"an agent":      func(s *model.System) { s.Agents[0] = s.Agents[1] },
		"a property":    func(s *model.System) { s.Properties[0].Check = func(model.View) error { return nil } },
		"a parameter":   func(s *model.System) { s.Params["n"] = 2 },
		"a start":       func(s *model.System) { s.OtherStarts[0][1] = "y" },
		"a class":       func(s *model.System) { s.Symmetric[0][0] = 2 },
		"a body":        func(s *model.System) { s.Bodies[0] = 2 },
		"an assumption": func(s *model.System) { s.Assumptions[0].Name = "quiet" },
		"the fairness":  func(s *model.System) { s.Fairness[0].Strong = true },
		"the faults":    func(s *model.System) { *s = s.WithFaults() },
	} {
		sys := shared()
		_, notes, err := Case{System: sys, Change: change}.made()
		if err != nil || notes != nil || !isSameSystem(sys, shared()) {
			t.Errorf("%s: the other cases have %+v; the notes are %q, and the error is %v", name, sys, notes, err)
		}
	}
}

func TestAChangeThatChangesNothingGetsANote(t *testing.T) {
	forgets := func(s *model.System) { _ = s.WithFaults() }
	c, notes, err := Case{System: rounds.System(1, 1), Change: forgets, Want: Want{Verdict: explorer.Holds}}.made()
	if err != nil {
		t.Fatal(err)
	}
	wantFailure(t, "the case", check(t.Context(), t, c, 0, notes...), "Note: Change has changed nothing")
}
