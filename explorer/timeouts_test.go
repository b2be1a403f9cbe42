package explorer_test

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

func TestVerdictsThatRestOnTheLimitOfTimeouts(t *testing.T) {
	is := func(n int) func(model.View) bool {
		return func(v model.View) bool { return model.StateOf[int](v, 1) == n }
	}
	isNot := func(n int) func(model.View) error {
		return func(v model.View) error {
			if is(n)(v) {
				return errors.New("it is")
			}
			return nil
		}
	}
	// A timer counts to 3.
	for _, c := range []struct {
		property model.Property
		limit    int
		fair     bool
		verdict  explorer.Verdict
		rests    bool
	}{
		{model.EventuallyAlways("stays at 2", is(2)), 2, true, explorer.Holds, true},
		{model.Eventually("gets to 3", is(3)), 2, true, explorer.Violated, true},
		{model.Eventually("gets to 3", is(3)), 0, false, explorer.Violated, false},
		{model.Eventually("gets to 3", is(3)), 3, true, explorer.Holds, false},
		{model.Eventually("gets to 4", is(4)), 3, true, explorer.Violated, false},
		{model.Always("not 3", isNot(3)), 2, false, explorer.Holds, true},
		{model.Always("not 2", isNot(2)), 2, true, explorer.Violated, false},
		{model.AtEnd("not 2 in the end", isNot(2)), 2, false, explorer.Violated, true},
		{model.Sometimes("3", is(3)), 2, false, explorer.Violated, true},
	} {
		timer := countTo[ticket](3)
		timer[0].Kind, timer[0].Fair = model.Timer, c.fair
		sys := systemOf(model.Of(scripted[int, ticket]{actions: timer}))
		sys.Properties = []model.Property{c.property}
		sys.Budgets = map[model.Budget]int{model.Timeouts: c.limit}
		for _, o := range searches() {
			r := explore(t, sys, o)
			if r.Verdict != c.verdict || (r.TimeoutLimit != nil) != c.rests || c.rests && *r.TimeoutLimit != c.limit {
				t.Errorf("%s with %d timeouts, %s: %s, and the limit is %v", c.property.Name, c.limit, o.Search, r.Verdict, r.TimeoutLimit)
			}
		}
	}
}
