package scenario

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// stairClimber takes some steps. Without its fix, it falls from the second. Only then does it have the
// action "stumble", so the fix has the caveat lost-activity.
type stairClimber struct {
	steps   int
	isFixed bool
}

const fallen = -1

func (stairClimber) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (stairClimber) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (c stairClimber) Actions() []model.Action[int, int] {
	climb := func(n int) (int, []model.Message[int], bool) { return n + 1, nil, n != fallen && n < c.steps }
	stumble := func(n int) (int, []model.Message[int], bool) { return fallen, nil, n == 2 && !c.isFixed }
	return []model.Action[int, int]{{Name: "climb", Do: climb}, {Name: "stumble", Do: stumble}}
}

// stairs returns an algorithm whose systems have a change, which can be nil.
func stairs(change func(*model.System)) *model.Algorithm {
	params := []model.Param{
		{Name: "steps", Default: 4, Min: 1, Max: 1 << 20, IsSize: true},
		{Name: "rails", Default: 1, Min: 1, Max: 9, IsSize: true},
		{Name: "colour", Max: 9},
		{Name: "fix", Max: 2},
	}
	stands := model.EachAgent("stands", func(_ model.ID, n int) error {
		if n == fallen {
			return errors.New("it has fallen down the stairs")
		}
		return nil
	})
	return &model.Algorithm{Name: "stairs", Agents: 3, MinAgents: 1, Params: params, Make: func(c model.Config) model.System {
		agent := model.Of(stairClimber{steps: c.Params["steps"], isFixed: c.Params["fix"] == 2})
		sys := model.System{Agents: slices.Repeat([]model.Node{agent}, c.Agents), Properties: []model.Property{stands}}
		if change != nil {
			change(&sys)
		}
		return sys
	}}
}

// onStairs returns the twins that RunTwins would check.
func onStairs(t *testing.T, config model.Config, change func(*model.System)) Twins {
	t.Helper()
	pair, err := Twins{Algorithm: stairs(change), Config: config, Fix: "fix"}.made()
	if err != nil {
		t.Fatal(err)
	}
	return pair
}

func TestTheConfigOfTheSmallestSetting(t *testing.T) {
	type values = map[string]int
	plain := onStairs(t, model.Config{}, nil)
	ofUser := onStairs(t, model.Config{Agents: 5, Params: values{"steps": 9, "rails": 2, "colour": 7, "fix": 1}}, nil)
	for name, c := range map[string]struct {
		pair    Twins
		lowered values
		want    string // empty: no Config
	}{
		"a size":             {plain, values{"steps": 2, "max-drops": 0}, `Params: map[string]int{"steps": 2}`},
		"agents":             {plain, values{"agents": 1}, `Agents: 1`},
		"both":               {plain, values{"agents": 1, "steps": 2}, `Agents: 1, Params: map[string]int{"steps": 2}`},
		"only a budget":      {plain, values{"max-drops": 0}, ""},
		"the user's config":  {ofUser, values{"steps": 2}, `Agents: 5, Params: map[string]int{"colour": 7, "fix": 1, "rails": 2, "steps": 2}`},
		"finished systems":   {Twins{Broken: ofUser.Broken, Fixed: ofUser.Fixed}, values{"steps": 2}, `Agents: 5, Params: map[string]int{"rails": 2, "steps": 2}`},
		"without algorithms": {Twins{Broken: upTo(2), Fixed: upTo(9)}, values{"max-timeouts": 2}, ""},
	} {
		text := c.pair.smallestText(&explorer.TwinsReport{Smallest: &explorer.SmallestSetting{Lowered: c.lowered}})
		want := ""
		if c.want != "" {
			want = "model.Config{" + c.want + "}\n"
		}
		if c.want != "" && c.pair.Algorithm != nil { // only these twins have the field
			want = "Config: model.Config{" + c.want + "},\n"
		}
		_, got, _ := strings.Cut(text, "\n    ")
		if got != want || !strings.HasPrefix(text, "The smallest known setting with the bug has ") {
			t.Errorf("%s: want the config %q, got:\n%s", name, want, text)
		}
	}
	if steps := ofUser.Config.Params["steps"]; steps != 9 {
		t.Errorf("the user's config now has steps=%d", steps)
	}
	if text := plain.smallestText(&explorer.TwinsReport{}); text != "" {
		t.Errorf("without a smaller setting, the text is %q", text)
	}
}

// upToStep returns a change that ends the searches at a step. The whole setting then has no proof, and
// its effort is over at once.
func upToStep(last int) func(*model.System) {
	return func(sys *model.System) {
		sys.Boundary = func(v model.View) bool { return model.StateOf[int](v, 1) <= last }
	}
}

// wantOneStep checks that a failure has one next step, and no other advice about the effort.
func wantOneStep(t *testing.T, failure string) {
	t.Helper()
	steps := 0
	for line := range strings.Lines(failure) {
		switch {
		case strings.HasPrefix(line, "next: "):
			steps++
		case strings.Contains(line, "Options.Effort"), strings.Contains(line, "more effort"):
			t.Errorf("advice outside the next step: %s", line)
		}
	}
	if steps != 1 {
		t.Errorf("%d next steps, want 1:\n%s", steps, failure)
	}
}

func TestFailingTwinsShowWhatTheyKnow(t *testing.T) {
	withDetails(t)
	ofUser := model.Config{Agents: 2, Params: map[string]int{"colour": 7}}
	forCaveat := onStairs(t, model.Config{}, upToStep(2))
	forCaveat.Strict = true
	unproved := onStairs(t, ofUser, upToStep(2))
	unproved.Fixed = onStairs(t, ofUser, upToStep(1)).Fixed // every setting with the bug exceeds this boundary
	unproved.MustProve = true
	for name, c := range map[string]struct {
		pair           Twins
		reason, params string
	}{
		"a caveat":         {forCaveat, "fails on 1 caveat", `"steps": 2`},
		"no proof":         {unproved, "MustProve asks for a proof of the fix.", `"colour": 7, "steps": 2`},
		"finished systems": {Twins{Broken: unproved.Broken, Fixed: unproved.Fixed, MustProve: true}, "MustProve asks for a proof of the fix.", `"steps": 2`},
	} {
		t.Run(name, func(t *testing.T) {
			failure := checkTwins(t.Context(), t, c.pair, time.Minute)
			for _, says := range []string{
				c.reason,
				"The broken twin: violated: stands, after 3 moves: it has fallen down the stairs",
				"stumble  2 → -1",
				" model.Config{Agents: 1, Params: map[string]int{" + c.params + "}}",
				caulkLine("serve", nameOf(t)+brokenVariant) + "\n",
				caulkLine("explore", nameOf(t), "--svg", "states.svg"),
			} {
				wantFailure(t, name, failure, says)
			}
			wantOneStep(t, failure)
		})
	}
}

func TestTheAdviceForAMissingBugKeepsTheFaults(t *testing.T) {
	pair := onStairs(t, model.Config{Params: map[string]int{"steps": 1}}, func(sys *model.System) { // the bug needs two
		upToStep(0)(sys)
		sys.Crash = sys.Population()
		sys.Budgets = map[model.Budget]int{model.Crashes: 1}
	})
	failure := checkTwins(t.Context(), t, pair, time.Minute)
	wantFailure(t, "the goal", failure, "\nnext: to find the bug, ")
	wantFailure(t, "the faults", failure, "that the setting allows the faults")
	wantOneStep(t, failure)
}
