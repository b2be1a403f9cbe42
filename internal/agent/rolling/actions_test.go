package rolling_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type lease struct {
	Other, Lease model.Countdown
}

// leases returns a grantor and a holder, whose lease must end first. A restart begins that of the
// grantor again, and ends that of the holder.
func leases(grantorTicks, holderTicks int, hasOther bool) model.System {
	party := func(ticks int, persist func(lease) lease) model.Node {
		d := durable[lease, int]{persist: persist}
		d.fresh = func(model.ID) (s lease, _ []model.Message[int]) {
			s.Lease.Start()
			return s, nil
		}
		if hasOther { // it moves the number of the lease
			d.actions = append(d.actions, model.Expiry[lease, int]("other", 9, func(s *lease) *model.Countdown { return &s.Other }, nil))
		}
		d.actions = append(d.actions, model.Expiry[lease, int]("ends", ticks, func(s *lease) *model.Countdown { return &s.Lease }, nil))
		return model.Of(d)
	}
	runs := func(v model.View, id model.ID) bool { return model.StateOf[lease](v, id).Lease.Running() }
	return model.System{
		Agents: []model.Node{party(grantorTicks, nil), party(holderTicks, func(lease) lease { return lease{} })},
		Properties: []model.Property{
			model.Always("the holder is first", func(v model.View) error { return failIf(runs(v, 2) && !runs(v, 1)) }),
			model.Eventually("it ends", func(v model.View) bool { return !runs(v, 1) }),
		},
	}
}

func TestCountdownsOfOtherDurations(t *testing.T) {
	expect(t, leases(2, 1, true), "holds")
	expect(t, rolling(t, leases(4, 3, false), leases(2, 1, true), scenario.Rollout{}), "violated: the holder is first")
	expect(t, rolling(t, leases(4, 3, false), leases(4, 1, true), scenario.Rollout{}), "holds")
	expect(t, rolling(t, leases(2, 1, true), leases(4, 3, false), scenario.Rollout{}), "holds")
}

func TestEachVersionHasItsOwnFairness(t *testing.T) {
	counts := model.Eventually("it counts", func(v model.View) bool { return model.StateOf[counter2](v, 1).N == 2 })
	lazy, otherName := acting(count1), acting(count1)
	lazy.actions[0].Fair = false
	otherName.actions[0].Name = "count"
	newer := pair(acting(count2), counts)
	expect(t, rolling(t, pair(otherName), newer, scenario.Rollout{}), "holds")
	expect(t, rolling(t, pair(lazy), newer, scenario.Rollout{}), "violated: it counts")

	newer.Fairness = []model.Fairness{{Class: func(m model.Move) string {
		if m.Action == "step" && m.To == 1 {
			return "steps"
		}
		return ""
	}}}
	expect(t, rolling(t, pair(lazy), newer, scenario.Rollout{}), "holds")
}

func TestChoicesOfEitherVersion(t *testing.T) {
	choosing := func(from int, to ...int) model.System {
		node := model.Choosing(func(c model.Chooser) model.Node {
			return model.Of(acting(func(s *counter2) {
				if s.N == from {
					s.N = model.Choose(c, to...)
				}
			}))
		})
		return model.System{Agents: []model.Node{node}, Properties: []model.Property{neverFalls}}
	}
	expect(t, rolling(t, choosing(0, 1, 2), choosing(2, 3, 4), scenario.Rollout{}), "holds")
	expect(t, rolling(t, choosing(0, 1, 2), choosing(2, 3, 1), scenario.Rollout{}), "violated: it never falls")
}

func isStep(m model.Move) bool { return m.Action == "step" }

var stepCounter = model.Observe(0, func(steps int, e model.Event) int {
	if isStep(e.Move) {
		steps++
	}
	return steps
}, 1)

var twoSteps = model.Always("two steps", func(v model.View) error { return failIf(model.ObserverOf[int](v) > 2) })

// naming gives all older actions the same newer name.
func naming(newer string) scenario.Rollout {
	return scenario.Rollout{Action: func(model.ID, string) string { return newer }}
}

func TestARenamedAction(t *testing.T) {
	older := acting(count1)
	older.actions[0].Name, older.actions[0].Fair = "count", false
	isFull := func(v model.View) bool { return model.StateOf[counter2](v, 1).N == 2 }

	observed := pair(acting(count2, renaming("N", "_")), twoSteps)
	observed.Observer = stepCounter
	fair := pair(acting(count2), model.Eventually("it counts", isFull))
	fair.Fairness = []model.Fairness{{Class: func(m model.Move) string {
		if isStep(m) {
			return m.Label()
		}
		return ""
	}}}
	stopping := pair(acting(count2), model.Eventually("it counts", isFull).AssumingStop("steps stop", isStep))

	for want, newer := range map[string]model.System{
		"violated: two steps": observed,
		"violated: it counts": stopping,
		`holds: the older action "count" means the same as the newer "step"`: fair,
	} {
		expect(t, rolling(t, pair(older), newer, naming("step")), want)

		undeclared := rolling(t, pair(older), pair(acting(count2)), scenario.Rollout{})
		undeclared.Properties, undeclared.Observer, undeclared.Fairness = newer.Properties, newer.Observer, newer.Fairness
		expect(t, undeclared, `error: only the older version of agent 1 has the action "count"`)
	}
	expect(t, rolling(t, pair(acting(count1)), fair, naming("step")), "holds: actions of the same name")
	expect(t, rolling(t, pair(older), fair, naming("")), "violated: it counts")
	expect(t, rolling(t, pair(older), observed, naming("")), `holds: for the action "count (removed)"`)
	expect(t, rolling(t, pair(acting(count1)), observed, naming("")), `holds: for the action "step (removed)"`)
}

func TestMergedActionsAllStayPossible(t *testing.T) {
	var older durable[counter1, int]
	for from, name := range []string{"first", "step", "last"} {
		do := func(s counter1) (counter1, []model.Message[int], bool) { return counter1{from + 1}, nil, s.N == from }
		older.actions = append(older.actions, model.Action[counter1, int]{Name: name, Fair: true, Do: do})
	}
	newer := pair(acting(func(*counter2) {}), twoSteps)
	newer.Observer = stepCounter
	expect(t, rolling(t, pair(older), newer, naming("step")), "violated: two steps")
}

func TestEachAgentNeedsTheNewerAction(t *testing.T) {
	other := acting(count2)
	other.actions[0].Name = "count"
	newer := pair(acting(count2))
	newer.Agents[0] = model.Of(other)
	_, err := scenario.Rolling(pair(acting(count1)), newer, naming("count"))
	if want := `renames "step" of agent 2 to "count"`; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestARefinementNeedsNoNames(t *testing.T) {
	older := acting(count1)
	older.actions[0].Name = "count"
	next := func(n int, step func(string, int)) {
		if n < 2 {
			step("add", n+1)
		}
	}
	spec := model.Spec[int]{Starts: []int{0}, Next: next, Fair: []string{"add"}}
	refines := model.Refines("a counter", spec, func(v model.View) int { return model.StateOf[counter2](v, 1).N })
	expect(t, rolling(t, pair(older), pair(acting(count2), refines), scenario.Rollout{}), "holds")
}
