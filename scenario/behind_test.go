package scenario

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// greeting sends a message to agent 2 when it begins, if it is agent 1. It counts what it receives.
type greeting struct{}

func (greeting) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[int]) {
	if self == 1 {
		return 0, model.Send(2, 0)
	}
	return 0, nil
}

func (greeting) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n + 1, nil }

// greetings returns a system with one wipe, whose observer counts the deliveries after it.
func greetings(mostAfterWipe int) model.System {
	count := func(n int, e model.Event) int {
		switch {
		case e.Move.Kind == model.Wipe:
			return 0
		case e.Move.Kind == model.Deliver && n >= 0:
			return n + 1
		}
		return n
	}
	return model.System{
		Agents: []model.Node{model.Of(greeting{}), model.Of(greeting{})}, Network: model.TCP,
		Wipe: []model.ID{1}, Budgets: map[model.Budget]int{model.Wipes: 1}, Observer: model.Observe(-1, count),
		Properties: []model.Property{model.Always("few", func(v model.View) error {
			if model.ObserverOf[int](v) > mostAfterWipe {
				return errors.New("an old greeting arrives")
			}
			return nil
		})},
	}
}

func TestCasesFromBeforeLateEnds(t *testing.T) {
	const oldStates, newStates, late = 6, 11, "an old greeting arrives"
	stable := explorer.Options{StableCounts: true}
	for name, c := range map[string]struct {
		mostAfterWipe int
		options       explorer.Options
		want          Want
		failure       string
	}{
		"the new count":              {2, explorer.Options{}, Want{Verdict: explorer.Holds, States: newStates}, ""},
		"the old count":              {2, explorer.Options{}, Want{Verdict: explorer.Holds, States: oldStates}, ""},
		"neither":                    {2, explorer.Options{}, Want{Verdict: explorer.Holds, States: 1}, "want 1"},
		"the old count, stable":      {2, stable, Want{Verdict: explorer.Holds, States: oldStates}, ""},
		"the new count, stable":      {2, stable, Want{Verdict: explorer.Holds, States: newStates}, "states: 6"},
		"a new violation":            {1, explorer.Options{}, Want{Verdict: explorer.Holds, States: oldStates}, late},
		"a new violation, stable":    {1, stable, Want{Verdict: explorer.Holds, States: oldStates}, late},
		"the same, without verdict":  {1, stable, Want{States: oldStates}, late},
		"only a count, not stable":   {1, explorer.Options{}, Want{States: oldStates}, late},
		"the path of an old release": {0, explorer.Options{}, Want{Verdict: explorer.Violated, Moves: new(2)}, ""},
	} {
		failure := check(t.Context(), t, Case{System: greetings(c.mostAfterWipe), Options: c.options, Want: c.want}, 0)
		wantFailure(t, name, failure, c.failure)
	}
}

// The second search must not hide what only the first one meets.
func TestWhatOnlyALateEndReaches(t *testing.T) {
	isLate := func(v model.View) bool { return model.ObserverOf[int](v) > 1 }
	reaches, violates := greetings(2), greetings(1)
	reaches.Properties = append(reaches.Properties, model.Sometimes("late", isLate))
	violates.Properties = append(violates.Properties, model.Always("none", func(v model.View) error {
		if model.ObserverOf[int](v) < 0 && model.StateOf[int](v, 2) > 0 {
			return errors.New("a greeting arrives before the wipe")
		}
		return nil
	}))
	for name, c := range map[string]Case{
		"a state": {System: reaches, Want: Want{Verdict: explorer.Violated, Properties: map[string]explorer.Verdict{"late": explorer.NotReached}}},
		"a second violation": {
			System: violates, Options: explorer.Options{KeepGoing: true},
			Want: Want{Verdict: explorer.Violated, Properties: map[string]explorer.Verdict{"none": explorer.Violated, "few": explorer.Holds}},
		},
	} {
		if check(t.Context(), t, c, 0) == "" {
			t.Errorf("%s: the case passes", name)
		}
		c.System.MaxBehind = new(0)
		wantFailure(t, name, check(t.Context(), t, c, 0), "")
	}
}

func TestStableTwinsAreSearchedWithLateEnds(t *testing.T) {
	pair := Twins{Broken: explorer.Twin{System: greetings(0)}, Fixed: explorer.Twin{System: greetings(1)}}
	pair.Options.StableCounts = true
	wantFailure(t, "stable twins", checkTwins(t.Context(), t, pair, 0), "an old greeting arrives")
}
