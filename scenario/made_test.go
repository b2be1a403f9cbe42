package scenario

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// sharedBudgets belongs to all systems of stopping.
var sharedBudgets = map[model.Budget]int{model.Timeouts: 3}

// stopping counts to 3 with fixes=0, to 2 with one fix, and to 1 with both. It must stay below 2.
var stopping = &model.Algorithm{
	Name: "stopping", Agents: 2,
	Params: []model.Param{{Name: "fixes", Default: 2, Max: 2}, {Name: "constant"}},
	Make: func(c model.Config) model.System {
		sys := upTo(2).System
		sys.Agents = slices.Repeat([]model.Node{model.Of(stopper{last: 3 - c.Params["fixes"]})}, c.Agents)
		sys.Budgets = sharedBudgets
		return sys
	},
}

func fixes(n int) model.Config { return model.Config{Params: map[string]int{"fixes": n}} }

func TestACaseNamesAnAlgorithm(t *testing.T) {
	oneTimeout := func(sys *model.System) { sys.Budgets[model.Timeouts] = 1 }
	hasSetting := func(r *explorer.Report) error {
		if r.Agents != 3 || r.Params["fixes"] != 2 {
			return errors.New("it has another setting")
		}
		return nil
	}
	Run(t, []Case{
		{Name: "changed", Algorithm: stopping, Config: fixes(0), Change: oneTimeout, Want: Want{Verdict: explorer.Holds}},
		{Algorithm: stopping, Config: fixes(0), Want: Want{Verdict: explorer.Violated, Property: "below"}},
		{Algorithm: stopping, Config: model.Config{Agents: 3}, Want: Want{Verdict: explorer.Holds, Check: hasSetting}},
		{Name: "smaller", Algorithm: stopping, Options: explorer.Options{Effort: 1}, Want: Want{Proved: map[string]int{"agents": 1}}},
		{Name: "finished", System: upTo(2).System, Change: oneTimeout, Want: Want{Verdict: explorer.Holds}},
	})
}

func TestSmallerSettingsRepeatTheChangeOfACase(t *testing.T) {
	c, _, err := Case{Algorithm: stopping, Change: func(sys *model.System) {
		sys.Network, sys.Crash, sys.TimersLast = model.Fifo, sys.Population(), true
		sys.Budgets[model.Crashes] = 1
	}}.made()
	if err != nil {
		t.Fatal(err)
	}
	space, err := smaller.New(&c.System, c.Options.Algorithm, smaller.Sizes)
	if err != nil {
		t.Fatal(err)
	}
	small, err := space.System(smaller.Setting{"agents": 1})
	hasFaults := slices.Equal(small.Crash, model.IDs(1)) && maps.Equal(small.Budgets, c.System.Budgets)
	if err != nil || small.Network != model.Fifo || !small.TimersLast || !hasFaults {
		t.Errorf("the smaller system is %+v, with the error %v", small, err)
	}
}

func TestTwinsNameAnAlgorithm(t *testing.T) {
	pairs := []Twins{
		{Algorithm: stopping, Fix: "fixes", Property: "below", MustProve: true, Strict: true},
		{Name: "one fix is not enough", Algorithm: stopping, Fix: "fixes", Config: fixes(1), MustProve: true},
	}
	for broken, pair := range pairs {
		made, err := pair.made()
		if err != nil || made.Broken.System.Params["fixes"] != broken || made.Fixed.System.Params["fixes"] != 2 || made.Fixed.Algorithm != stopping {
			t.Errorf("the twins are %+v, with the error %v", made, err)
		}
	}
	RunTwins(t, pairs)
}

func TestMistakesBesideAnAlgorithm(t *testing.T) {
	ofCase := func(c Case) error {
		_, _, err := c.made()
		return err
	}
	ofTwins := func(pair Twins) error {
		_, err := pair.made()
		return err
	}
	for _, c := range []struct {
		err  error
		says string
	}{
		{ofCase(Case{Algorithm: stopping, System: model.System{Lossy: true}}), "both a System and an Algorithm"},
		{ofCase(Case{System: upTo(2).System, Config: fixes(1)}), "a Config but no Algorithm"},
		{ofCase(Case{Algorithm: stopping, Config: fixes(3)}), "must be 0 to 2, not 3"},
		{ofTwins(Twins{Algorithm: stopping, Fix: "fixes", Broken: upTo(2)}), "both systems and an Algorithm"},
		{ofTwins(Twins{Broken: upTo(2), Fixed: upTo(9), Fix: "fixes"}), "no Algorithm"},
		{ofTwins(Twins{Algorithm: stopping}), `no parameter "": set Twins.Fix`},
		{ofTwins(Twins{Algorithm: stopping, Fix: "constant"}), "both twins would have constant=0"},
		{ofTwins(Twins{Algorithm: stopping, Fix: "fixes", Config: fixes(2)}), "both twins would have fixes=2"},
		{ofTwins(Twins{Algorithm: stopping, Fix: "fixes", Config: fixes(-1)}), "must be 0 to 2, not -1"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.says) {
			t.Errorf("the error is %v, want one with %q", c.err, c.says)
		}
	}
}
