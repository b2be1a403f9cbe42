package rolling_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// reborn is an agent whose restarts are counted.
type reborn struct{ durable[counter2, int] }

func (reborn) AsksIncarnation() {}

func TestAnUpgradeThatChangesNothingIsNoStep(t *testing.T) {
	longtest.Require(t)
	sum := func(v model.View) int { return model.StateOf[counter2](v, 1).N + model.StateOf[counter2](v, 2).N }
	rises := model.EveryStep("the sum rises", func(before, after model.View) error { return failIf(sum(after) <= sum(before)) })
	older, newer := pair(acting(count1)), pair(acting(count2), rises)
	slow := newer
	slow.SlowRestarts = true
	lowering := model.Migration{Convert: func(s counter1) (counter2, error) { return counter2{min(s.N, 1)}, nil }}
	counted := pair(reborn{acting(count2)}, rises)
	for name, c := range map[string]struct {
		newer       model.System
		isViolation bool
	}{
		"the same state":    {newer: newer},
		"a slow restart":    {newer: slow},
		"a new incarnation": {newer: counted},
		"a migration":       {newer: pair(acting(count2, lowering), rises), isViolation: true},
	} {
		for _, o := range []explorer.Options{{}, {Search: explorer.DFS}, {Search: explorer.Random, MaxStates: 2_000}, {Effort: 1}} {
			r, err := explorer.Explore(t.Context(), rolling(t, older, c.newer, scenario.Rollout{}), o)
			if err != nil {
				t.Fatal(name, err)
			}
			if isViolated := r.Verdict == explorer.Violated; isViolated != c.isViolation || r.Properties[0].Tested == 0 {
				t.Errorf("%s, %s: got %s, %+v", name, r.Search, r.Verdict, r.Violation)
			}
		}
	}
}

func TestAnUpgradeOfAnUnreadAgentIsNoStep(t *testing.T) {
	rises := model.EveryStep("it rises", func(before, after model.View) error { return failIf(before.State(1) == after.State(1)) })
	older, newer := pair(acting(count1)), pair(acting(count2), rises)
	older.Agents[1], newer.Agents[1] = model.Of(durable[plain, int]{}), model.Of(durable[longer, int]{})
	expect(t, rolling(t, older, newer, scenario.Rollout{}), "holds")
}

// announcing sends a message when it restarts.
type announcing struct{ durable[counter2, int] }

func (announcing) Restart(self model.ID, _ []model.ID, _ int, s counter2) (counter2, []model.Message[int]) {
	return s, []model.Message[int]{{To: 3 - self}}
}

func (announcing) Receive(s counter2, _ model.Message[int]) (counter2, []model.Message[int]) {
	count2(&s)
	return s, nil
}

func TestAPropertyOfMovesSeesWhatAnUpgradeSends(t *testing.T) {
	silent := model.EveryStep("it is silent", func(before, after model.View) error { return failIf(len(after.InFlight()) > len(before.InFlight())) })
	rises := model.EveryStep("it rises", func(before, after model.View) error {
		return failIf(before.State(1) == after.State(1) && before.State(2) == after.State(2))
	})
	older := pair(acting(count1))
	expect(t, rolling(t, older, pair(announcing{acting(count2)}, silent), scenario.Rollout{}), "violated: it is silent")
	expect(t, rolling(t, older, pair(announcing{acting(count2)}, rises), scenario.Rollout{}), "holds")
}

// answering returns a node that asks once, and another that answers if it is willing.
func answering(isWilling bool, migrations ...model.Migration) model.System {
	var asker, answerer durable[bool, any]
	asker.actions = []model.Action[bool, any]{{Name: "ask", Kind: model.Input, Do: func(hasAsked bool) (bool, []model.Message[any], bool) {
		return true, []model.Message[any]{{To: 2, Body: hello{}}}, !hasAsked
	}}}
	answerer.receive = func(bool, model.Message[any]) (bool, []model.Message[any]) {
		if !isWilling {
			return false, nil
		}
		return true, []model.Message[any]{{To: 1, Body: plain{}}}
	}
	answerer.fresh = func(model.ID) (bool, []model.Message[any]) {
		return false, []model.Message[any]{{To: 1, Body: longer{}}}
	}
	asker.upgrade.Migrations, answerer.upgrade.Migrations = migrations, migrations
	return model.System{
		Agents: []model.Node{model.Of(asker), model.Of(answerer)}, Values: []any{hello{}, plain{}, longer{}},
		Properties: []model.Property{model.Sometimes("it answers", func(v model.View) bool { return model.StateOf[bool](v, 2) })},
	}
}

func TestNotesSayWhatWasNotChecked(t *testing.T) {
	longtest.Require(t)
	same := answering(true)
	strict := answering(true)
	strict.Properties = append(strict.Properties, anything)
	unrolled := answering(true, model.Migration{})
	unrolled.Budgets = map[model.Budget]int{model.Rollbacks: 0}
	mute := answering(true)
	mute.Agents[0] = model.Of(durable[bool, any]{})
	guarded := answering(true, model.Migration{Convert: func(b bool) (bool, error) { return !b, nil }})
	guarded.Agents[0] = same.Agents[0]
	guarded.Assumptions = []model.Assumption{{Name: "it has not changed sides", Holds: func(v model.View) bool {
		return !model.StateOf[bool](v, 2) && !model.StateOf[bool](v, 1)
	}}}
	if r := expect(t, rolling(t, same, guarded, scenario.Rollout{}), "holds"); len(r.Notes) > 0 {
		t.Errorf("agent 2 is never upgraded, but the notes are %q", r.Notes)
	}
	replaced := rolling(t, strict, strict, scenario.Rollout{})
	replaced.Properties = same.Properties
	if r := expect(t, replaced, "holds"); len(r.Notes) > 0 {
		t.Errorf("both systems have the same properties, but the notes are %q", r.Notes)
	}
	for name, c := range map[string]struct {
		older, newer model.System
		want         string
	}{
		"nothing changes":         {same, same, ""},
		"a property is new":       {same, strict, ""},
		"a property is left out":  {strict, same, `only the older system has the property "anything"`},
		"a migration":             {same, answering(true, model.Migration{}), "no agent is rolled back"},
		"no rollback is allowed":  {same, unrolled, ""},
		"only old agents answer":  {same, answering(false), "only in the older version: the message plain of agent 2"},
		"only new agents answer":  {answering(false), same, ""},
		"only old agents can ask": {same, mute, `only in the older version: the action "ask" of agent 1; the message hello of agent 1`},
	} {
		r := expect(t, rolling(t, c.older, c.newer, scenario.Rollout{}), "holds")
		isRight := len(r.Notes) == 0
		if c.want != "" {
			isRight = len(r.Notes) == 1 && strings.Contains(r.Notes[0], c.want)
		}
		if !isRight || len(r.Caveats) > 0 {
			t.Errorf("%s: the notes are %q, and the caveats %v; want only %q", name, r.Notes, r.Caveats, c.want)
		}
	}
}

// With these counters, no search can list the states.
func TestNotesAfterAProof(t *testing.T) {
	longtest.Require(t)
	large := func(isWilling bool, migrations ...model.Migration) model.System {
		sys := answering(isWilling, migrations...)
		sys.Properties = append(sys.Properties, model.EachAgent("it is small", func(_ model.ID, n int) error { return failIf(n > 9) }))
		var counter durable[int, any]
		counter.upgrade.Migrations = migrations
		counter.actions = []model.Action[int, any]{{Name: "count", Do: func(n int) (int, []model.Message[any], bool) { return n + 1, nil, n < 9 }}}
		sys.Agents = append(sys.Agents, slices.Repeat([]model.Node{model.Of(counter)}, 7)...)
		return sys
	}
	for want, newer := range map[string]model.System{
		"": large(true),
		"only in the older version: the message plain of agent 2": large(false),
		"no agent is rolled back":                                 large(true, model.Migration{}),
	} {
		r, err := explorer.Explore(t.Context(), rolling(t, large(true), newer, scenario.Rollout{}), explorer.Options{Effort: 1})
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(r.Notes, "\n")
		if r.Verdict != explorer.Holds || !r.Effort.IsSymbolic || !strings.Contains(notes, want) || (want == "") != (notes == "") {
			t.Errorf("got %s with the notes %q, want a symbolic proof with %q", r.Verdict, notes, want)
		}
	}
}

func TestNoNoteSaysNeverAfterAPartOfASearch(t *testing.T) {
	sys := rolling(t, answering(true), answering(true), scenario.Rollout{})
	for depth := 1; depth <= 3; depth++ {
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Depth: &depth})
		if err != nil {
			t.Fatal(err)
		}
		if notes := fmt.Sprint(r.Notes); strings.Contains(notes, "older version") {
			t.Errorf("at the depth %d, the notes are %s", depth, notes)
		}
	}
}

func TestEachSmallerSettingHasAnUpgrade(t *testing.T) {
	sys := rolling(t, answering(true), answering(true), scenario.Rollout{})
	space, err := smaller.New(&sys, nil, smaller.Sizes)
	if err != nil {
		t.Fatal(err)
	}
	axes := space.Axes()
	i := slices.IndexFunc(axes, func(a smaller.Axis) bool { return a.Name == "max-upgrades" })
	if i < 0 || axes[i].Least != 1 {
		t.Errorf("the values that can be lowered are %+v", axes)
	}
}
