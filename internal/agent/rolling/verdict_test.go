package rolling_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// reborn is an agent whose restarts are counted.
type reborn struct{ durable[counter2, int] }

func (reborn) AsksIncarnation() {}

func TestAnUpgradeThatChangesNothingIsNoStep(t *testing.T) {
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
	answerer.fresh = func(model.ID) (bool, []model.Message[any]) { return false, []model.Message[any]{{To: 1, Body: longer{}}} }
	asker.upgrade.Migrations, answerer.upgrade.Migrations = migrations, migrations
	return model.System{
		Agents: []model.Node{model.Of(asker), model.Of(answerer)}, Values: []any{hello{}, plain{}, longer{}},
		Properties: []model.Property{model.Sometimes("it answers", func(v model.View) bool { return model.StateOf[bool](v, 2) })},
	}
}

func TestNotesSayWhatWasNotChecked(t *testing.T) {
	same := answering(true)
	strict := answering(true)
	strict.Properties = append(strict.Properties, anything)
	unrolled := answering(true, model.Migration{})
	unrolled.Budgets = map[model.Budget]int{model.Rollbacks: 0}
	mute := answering(true)
	mute.Agents[0] = model.Of(durable[bool, any]{})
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
