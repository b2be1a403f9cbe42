package script

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
	"github.com/caulk-go/caulk/trace"
)

func TestFollowStored(t *testing.T) {
	test := counter.Test(t, 2, rules.Faults{Crashes: 1}, counter.Increment)
	moves, _ := counter.Walk(t, test.DirectRules(), rules.Begin, rules.Effect, rules.Crash, rules.Repeat, rules.Effect)
	e, err := Execute(test, moves, "small", 0)
	if err != nil {
		t.Fatal(err)
	}
	path := Steps(e, len(e.Moves))
	with := func(name string) []trace.Step {
		return slices.Insert(slices.Clone(path), 3, trace.Step{Label: Action(name).Label()})
	}
	for name, c := range map[string]struct {
		steps      []trace.Step
		made       int
		isViolated bool
	}{
		"as written":                      {path, 5, true},
		"without its last step":           {path[:4], 4, false},
		"with a wait of another release":  {with("queue: makes its hidden messages visible"), 5, true},
		"with a call that is gone by now": {with("a: counter.Reset"), 3, false},
	} {
		s, err := FollowStored(test, trace.Path{Steps: c.steps}, nil)
		if err != nil || s.Made != c.made || (s.Violation != nil) != c.isViolated {
			t.Errorf("%s: %d steps are made, with the violation %v and the error %v", name, s.Made, s.Violation, err)
		}
	}
}
