package explorer_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

func inHunts(t *testing.T, sys model.System, hunts, workers int) *explorer.Report {
	t.Helper()
	r, err := explorer.ExploreInHunts(t.Context(), sys, explorer.Options{Workers: workers}, hunts, littleWork/10)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestHuntsOverlapOnlyIfAllCodeIsPermitted(t *testing.T) {
	longtest.RequireOrRace(t)
	always := func(model.View) bool { return true }
	for added, add := range map[string]func(sys *model.System){
		"nothing":       func(*model.System) {},
		"an agent":      func(sys *model.System) { sys.Agents[0] = scorers(ignore, ignore).Agents[0] },
		"a property":    func(sys *model.System) { sys.Properties[0] = model.Sometimes("true", always) },
		"a boundary":    func(sys *model.System) { sys.Boundary = always },
		"an assumption": func(sys *model.System) { sys.Assumptions = []model.Assumption{{Name: "true", Holds: always}} },
		"fairness":      func(sys *model.System) { sys.Fairness = []model.Fairness{{Class: model.Move.Label}} },
		"an observer":   func(sys *model.System) { sys.Observer = model.Observe(0, func(int, model.Event) int { return 0 }) },
	} {
		var handlers overlaps
		sys := scorers(func(score) {
			if handlers.running.Add(1) > 1 {
				handlers.found.Store(true)
			}
			<-time.After(time.Nanosecond) // in a bubble, all calls that can begin do so first
			handlers.running.Add(-1)
		}, ignore)
		sys.Properties = sys.Properties[:1]
		sys = permitted(sys)
		add(&sys)
		synctest.Test(t, func(t *testing.T) { inHunts(t, sys, 4, 4) })
		if got := handlers.found.Load(); got != (added == "nothing") {
			t.Errorf("%s is added, and the handlers overlap: %t", added, got)
		}
	}
}

func TestHuntsInTheBackgroundChangeNoReport(t *testing.T) {
	longtest.RequireOrRace(t)
	correct := scorers(ignore, ignore)
	correct.Properties = correct.Properties[:1]

	broken := correct
	broken.Properties = []model.Property{model.EachAgent("rare", func(_ model.ID, s score) error { return errorIf(s.From[1]%401 == 200) })}

	stalling := countingTo(3)
	count := countTo[int](1 << 40)
	count[0].Fair = true
	skip := action("skip", func(n int) (int, []model.Message[int], bool) { return n + 2, nil, n == 2 })
	stalling.Agents[0] = model.Of(scripted[int, int]{actions: slices.Concat(count, skip)})

	if r := inHunts(t, broken, 1, 1); r.Violation != nil {
		t.Fatal("the first hunt, which is never in the background, finds the violation")
	}
	for name, c := range map[string]struct {
		sys     model.System
		hunts   int
		verdict explorer.Verdict
		stalls  int
	}{
		"correct":  {correct, 4, explorer.Incomplete, 0},
		"broken":   {broken, 12, explorer.Violated, 0},
		"stalling": {stalling, 3, explorer.Incomplete, 1},
	} {
		alone := inHunts(t, c.sys, c.hunts, 1)
		if alone.Verdict != c.verdict || len(alone.Effort.Stalls) != c.stalls {
			t.Errorf("%s: %s, with %d stalls", name, alone.Verdict, len(alone.Effort.Stalls))
		}
		if d := cmp.Diff(render(t, alone), render(t, inHunts(t, permitted(c.sys), c.hunts, c.hunts))); d != "" {
			t.Errorf("%s (-in turn +at once):\n%s", name, d)
		}
	}
}
