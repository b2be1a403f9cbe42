package explorer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

// fairly is an agent with one fair action.
func fairly(do func(int) (int, []model.Message[int], bool)) model.Node {
	return model.Of(scripted[int, int]{actions: []model.Action[int, int]{{Name: "go", Fair: true, Do: do}}})
}

func isAtNumber(id model.ID, n int) func(model.View) bool {
	return func(v model.View) bool { return model.StateOf[int](v, id) == n }
}

// oneToFour returns a large system in which agent 2 gets the numbers from 1 to 4 on fifo.
func oneToFour(p model.Property) model.System {
	sender := fairly(func(n int) (int, []model.Message[int], bool) { return n + 1, send(2, n+1), n < 4 })
	sys := withWheels(systemOf(sender, remembering()), 12)
	sys.Network, sys.Properties = model.Fifo, []model.Property{p}
	return sys
}

func TestSymbolicProofsOnQueues(t *testing.T) {
	longtest.RequireOrRace(t)
	rises := model.EachChange("rises", func(_ model.ID, before, after int) error { return errorIf(after < before) })
	byOne := model.EachChange("by one", func(_ model.ID, before, after int) error { return errorIf(after != before+1) })
	for _, c := range []struct {
		property     model.Property
		strategies   []schedule.Kind
		coversLosses bool
		fairness     string
	}{
		{rises, only(schedule.Hunting, schedule.Skipping), true, ""},
		{byOne, nil, false, ""},
		{model.Eventually("all arrive", isAtNumber(2, 4)), nil, false, `weak for each queue and "go"`},
	} {
		r := spend(t, oneToFour(c.property), explorer.Options{Aim: explorer.AimAtHolds}, 10*littleWork, c.strategies)
		e := r.Effort
		if r.Verdict != explorer.Holds || slices.Contains(e.AnyNumberOf, "drops") != c.coversLosses || e.Fairness != c.fairness {
			t.Errorf("%s: %s, with %+v", c.property.Name, r.Verdict, *e)
		}
	}
}

func TestSymbolicViolationsOfLiveness(t *testing.T) {
	panics := oneToFour(model.Eventually("panics on no cycle", func(v model.View) bool {
		return 2/(model.StateOf[int](v, 2)-2) == 1
	}))

	// Its heartbeats change nothing that is stored, but they serve the class of agent 3.
	heart := model.Of(scripted[int, int]{actions: []model.Action[int, int]{{
		Name: "beat", Kind: model.Timer, Do: func(n int) (int, []model.Message[int], bool) { return n, send(2, 1), true },
	}}})
	beating := systemOf(heart, remembering(), fairly(func(n int) (int, []model.Message[int], bool) { return 1, nil, n == 0 }))
	beating.TimersLast, beating.Crash = true, []model.ID{2}
	beating.Fairness = []model.Fairness{{Class: func(model.Move) string { return "all" }}}
	beating.Properties = []model.Property{model.LeadsTo("beats for the dead", func(v model.View) bool { return v.Crashed(2) }, isAtNumber(3, 1))}

	// Only 40 right turns in a row keep away from the goal, so no random run finds the cycle.
	narrow := systemOf(model.Of(scripted[int, int]{actions: slices.Concat(
		action("right", func(n int) (int, []model.Message[int], bool) { return (n + 1) % 40, nil, n >= 0 }),
		action("wrong", func(n int) (int, []model.Message[int], bool) { return -1, nil, n >= 0 }),
	)}))
	narrow = withWheels(narrow, 12)
	narrow.Fairness = []model.Fairness{{Class: func(m model.Move) string { return fmt.Sprint(m.To) }}}
	narrow.Properties = []model.Property{model.Eventually("a narrow cycle", isAtNumber(1, -1))}

	for _, sys := range []model.System{panics, beating, narrow} {
		r := spend(t, sys, explorer.Options{}, 10*littleWork, only(schedule.InOrder))
		if r.Verdict != explorer.Violated || r.Effort.FoundBy != schedule.InOrder.String() {
			t.Errorf("%s: %s, with %+v", sys.Properties[0].Name, r.Verdict, *r.Effort)
		}
	}
}

// A set lets the numbers fall. The search of its states would never end.
func TestNoProverGoesOnAfterASpuriousCounterexample(t *testing.T) {
	sys := withWheels(systemOf(producer(12), remembering()), 12)
	sys.Network = model.Fifo
	sys.Properties = []model.Property{model.EachChange("rises", func(_ model.ID, before, _ int) error { return errorIf(before == 12) })}
	r := spend(t, sys, explorer.Options{}, 100*littleWork, only(schedule.SymbolicSearch, schedule.OnSet))
	why := r.Properties[0].WhyOpen
	if r.Effort.Spent > 0.5 || !strings.Contains(why, "a message can arrive again") || strings.Contains(why, "too large") {
		t.Errorf("it has spent %v, and says: %s", r.Effort.Spent, why)
	}
}

func TestTheRemedyFollowsFromWhatGrows(t *testing.T) {
	longtest.RequireOrRace(t)
	timer := func(do func(int) (int, []model.Message[int], bool)) model.Node {
		return model.Of(scripted[int, int]{actions: []model.Action[int, int]{{Name: "timeout", Kind: model.Timer, Do: do}}})
	}
	count := func(n int) (int, []model.Message[int], bool) { return n + 1, nil, true }
	retry := func(n int) (int, []model.Message[int], bool) { return n, send(2, 1), true }
	timeouts := map[string]int{"max-timeouts": 2}
	for name, c := range map[string]struct {
		agent model.Node
		want  explorer.Remedy
	}{
		"finite":    {producer(20), explorer.Remedy{}},
		"a counter": {fairly(count), explorer.Remedy{Growing: "the state of agent 1"}},
		"terms":     {timer(count), explorer.Remedy{Growing: "the state of agent 1", Lowered: timeouts}},
		"retries":   {timer(retry), explorer.Remedy{PilesUp: true, Lowered: timeouts}},
	} {
		sys := systemOf(c.agent, remembering())
		sys.Network, sys.Lossy, sys.Properties = model.Fifo, true, []model.Property{neverAt(2, -1)}
		got := spend(t, sys, explorer.Options{}, 100*littleWork, []schedule.Kind{}).Effort.Remedy
		got.Flags = nil
		if diff := cmp.Diff(c.want, *got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
