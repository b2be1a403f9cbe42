package effort

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// advisorOfQueue returns one for the first property, after some results in which it has a verdict.
func advisorOfQueue(t *testing.T, v verdict.Verdict, results ...verdict.Smaller) advisor {
	sys, err := queue.Algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	space, err := smaller.New(&sys, &queue.Algorithm, smaller.Sizes)
	if err != nil {
		t.Fatal(err)
	}
	e, open := &Effort{}, sys.Properties[:1]
	lead := &climber{effort: e, ladder: space.Ladder(2), Goal: Goal{Properties: open, Counts: func(smaller.Setting) bool { return true }}}
	for _, s := range results {
		s.Decision.Properties = make([]verdict.Result, 1)
		s.Decision.Properties[0].Name, s.Decision.Properties[0].Verdict = open[0].Name, v
		s.Covered = []string{open[0].Name}
		e.found.Smaller = append(e.found.Smaller, s)
		r := lead.ladder.Rung(s.Lowered)
		r.Status, r.Work = smaller.Measured, 1
	}
	return advisor{effort: e, lead: lead, space: space, open: open}
}

func TestAdviceAddsToWhatIsDecided(t *testing.T) {
	result := verdict.Smaller{Lowered: smaller.Setting{"max-timeouts": 2, "max-restarts": 0}, Unlimited: []model.Budget{model.Restarts}}
	for _, v := range []verdict.Verdict{verdict.Holds, verdict.Untested} {
		a := advisorOfQueue(t, v, result)
		steps := a.steps(a.lead.ladder.Forecaster())
		if len(steps) != 1 || steps[0].Setting["max-timeouts"] != 3 {
			t.Errorf("%s: the steps are %v", v, steps)
		}
		budgets := smaller.Setting{"max-timeouts": 1}
		if tellsMore := a.raise(budgets); !tellsMore || budgets["max-timeouts"] != 3 {
			t.Errorf("%s: the budgets are raised to %v", v, budgets)
		}
		if names := a.valuesToLower(); slices.Contains(names, "max-restarts") {
			t.Errorf("%s: it would lower %q", v, names)
		}
	}
}

func TestAdviceLowersFaultsBeforeFeatures(t *testing.T) {
	a := advisorOfQueue(t, verdict.Holds, verdict.Smaller{Lowered: smaller.Setting{"changes": 0, "requests": 1}})
	var got []string
	for _, step := range a.steps(a.lead.ladder.Forecaster()) {
		got = append(got, step.Setting.String())
	}
	if want := []string{"requests=1", "max-disconnects=0 max-restarts=0"}; !slices.Equal(got, want) {
		t.Errorf("the steps are %q, want %q", got, want)
	}
	if names := a.valuesToLower(); slices.Index(names, "changes") != len(names)-1 {
		t.Errorf("it would lower %q", names)
	}
}

func TestAdviceKeepsTheBugOfATwin(t *testing.T) {
	a := advisorOfQueue(t, verdict.Holds, verdict.Smaller{Lowered: smaller.Setting{"requests": 1}})
	a.lead.Counts = func(s smaller.Setting) bool { return s.Includes(smaller.Setting{"requests": 1}) }
	var r Remedy
	a.addLower(&r)
	if !r.HasNothingToLower || r.Lower != "" {
		t.Errorf("the remedy is %+v", r)
	}
}
