package scenario

import (
	"errors"
	"slices"
	"strings"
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

// sized has a parameter that only its Make reads.
var sized = &model.Algorithm{
	Name:   "sized",
	Params: []model.Param{{Name: "rounds", Default: 1, Min: 1, Max: 9, IsSize: true}},
	Make: func(c model.Config) model.System {
		sys := rounds.System(c.Params["rounds"], 1)
		sys.Properties = []model.Property{model.EachAgent("any", func(model.ID, int) error { return nil })}
		return sys
	},
}

func TestAChangeOfOnlyAParameterFails(t *testing.T) {
	_, _, err := Case{Algorithm: sized, Change: func(s *model.System) { s.Params["rounds"] = 5 }}.made()
	if err == nil || !strings.Contains(err.Error(), `set Config.Params to map[string]int{"rounds": 5}`) {
		t.Errorf("the error is %v", err)
	}
}

func TestAVerdictLeavesOutAnEditedParameter(t *testing.T) {
	made := func(n int) model.System {
		sys, err := sized.System(model.Config{Params: map[string]int{"rounds": n}})
		if err != nil {
			t.Fatal(err)
		}
		return sys
	}
	edit := func(s *model.System) { s.Params["rounds"] = 2 }
	edited, byHand := made(1), sized.Make(model.Config{Params: map[string]int{"rounds": 1}})
	edit(&edited)
	byHand.Params = map[string]int{"rounds": 1}
	for name, c := range map[string]struct {
		Case
		isNamed, hasNote bool
	}{
		"beside a fault": {Case{Algorithm: sized, Change: func(s *model.System) {
			edit(s)
			s.Lossy = true
		}}, false, true},
		"beside new agents": {Case{Algorithm: sized, Change: func(s *model.System) {
			edit(s)
			s.Agents = made(2).Agents
		}}, false, false},
		"before the case":      {Case{System: edited, Options: explorer.Options{Algorithm: sized, Effort: 1}}, false, true},
		"without an algorithm": {Case{System: byHand, Change: edit}, false, true},
		"by the algorithm":     {Case{Algorithm: sized, Change: func(s *model.System) { *s = made(2) }}, true, false},
	} {
		c.Want.Check = func(*explorer.Report) error { return errors.New("print the report") }
		ready, notes, err := c.made()
		if err != nil {
			t.Fatal(name, err)
		}
		text := check(t.Context(), t, ready, 0, notes...)
		if strings.Contains(text, "rounds=") != c.isNamed || strings.Contains(text, "the verdict leaves out rounds") != c.hasNote {
			t.Errorf("%s:\n%s", name, text)
		}
		ofCommand := algorithmOf(name, ready.System, ready.Options.Algorithm, ready.edited.names...)
		sys, err := ofCommand.System(model.Config{Params: map[string]int{"rounds": 2}}) // as in a stored path
		if _, isNamed := sys.Params["rounds"]; err != nil || isNamed != c.isNamed {
			t.Errorf("%s: the command has the parameters %v, and the error %v", name, sys.Params, err)
		}
	}
}
