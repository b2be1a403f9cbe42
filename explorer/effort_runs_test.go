package explorer_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// replication sends each follower six items, one after the other. With retries, a timer of the leader repeats the items that are open.
func replication(followers int, retries bool) model.System {
	const items = 6
	type acked [8]int // by agent
	next := func(s acked) (sent []model.Message[ticket]) {
		for _, id := range model.IDs(followers + 1)[1:] {
			if s[id] < items {
				sent = append(sent, send(id, ticket{s[id] + 1})...)
			}
		}
		return sent
	}
	leader := scripted[acked, ticket]{
		fresh: func(model.ID, int) (acked, []model.Message[ticket]) { return acked{}, next(acked{}) },
		receive: func(s acked, m model.Message[ticket]) (acked, []model.Message[ticket]) {
			if m.Body.N <= s[m.From] {
				return s, nil
			}
			s[m.From] = m.Body.N
			return s, slices.DeleteFunc(next(s), func(n model.Message[ticket]) bool { return n.To != m.From })
		},
	}
	if retries {
		leader.actions = []model.Action[acked, ticket]{{Name: "retry", Kind: model.Timer, Fair: true,
			Do: func(s acked) (acked, []model.Message[ticket], bool) { return s, next(s), len(next(s)) > 0 }}}
	}
	follower := scripted[int, ticket]{receive: func(have int, m model.Message[ticket]) (int, []model.Message[ticket]) {
		return max(have, m.Body.N), send(1, m.Body)
	}}
	sys := systemOf(append([]model.Node{printed(leader)}, slices.Repeat([]model.Node{printed(follower)}, followers)...)...)
	sys.Lossy, sys.TimersLast, sys.Budgets = true, retries, map[model.Budget]int{model.Drops: 1}
	sys.Properties = []model.Property{model.Eventually("all have all", func(v model.View) bool {
		for _, have := range model.StatesOf[int](v) {
			if have < items {
				return false
			}
		}
		return true
	})}
	return sys
}

// printed returns an agent with labels, which the reference explorer needs to follow a path.
func printed[S, M any](a scripted[S, M]) model.Node {
	return model.Of(labelled[S, M]{a, func(s S) string { return fmt.Sprint(s) }})
}

func hunted(t *testing.T, sys model.System, o explorer.Options) *explorer.Report {
	t.Helper()
	return spend(t, sys, o, littleWork, only(schedule.Hunting))
}

func TestAHuntFindsABlockedRun(t *testing.T) {
	sys := replication(6, false)
	r := hunted(t, sys, explorer.Options{})
	if r.Violation == nil || r.Violation.LoopFrom != nil {
		t.Fatalf("%s, with %+v; want an end", r.Verdict, r.Violation)
	}
	comparePaths(t, sys, r)
	if want := 2 + 5*12; r.Violation.Moves != want { // the first answer of one follower is lost, and the others get all
		t.Errorf("the path has %d moves, want %d", r.Violation.Moves, want)
	}
}

func TestAHuntSamplesACorrectSystem(t *testing.T) {
	r := hunted(t, replication(6, true), explorer.Options{})
	if r.Verdict != explorer.Incomplete || r.Effort.Stalls != nil || r.Effort.SampledRuns["all have all"] == 0 {
		t.Errorf("%s, with %+v", r.Verdict, r.Effort)
	}
}

// No fair run has a loss, so only a move that the run has not made closes this loop.
func TestAHuntFindsALoopOfFaults(t *testing.T) {
	sys := replication(3, true)
	sys.Budgets = nil
	r := hunted(t, sys, explorer.Options{})
	if r.Violation == nil || r.Violation.LoopFrom == nil {
		t.Fatalf("%s, with %+v; want a loop", r.Verdict, r.Violation)
	}
	comparePaths(t, sys, r)
}

// countingTo has one agent that counts by fair moves, and must reach a number.
func countingTo(goal int) model.System {
	count := countTo[int](1 << 40)
	count[0].Fair = true
	sys := systemOf(model.Of(scripted[int, int]{actions: count}))
	sys.Properties = []model.Property{model.Eventually("there", func(v model.View) bool { return floorOf(v) == goal })}
	return sys
}

func TestSlowProgressIsNoStall(t *testing.T) {
	r := hunted(t, countingTo(longtest.Scale(5_000, 50_000)), explorer.Options{})
	if r.Verdict != explorer.Incomplete || r.Effort.Stalls != nil {
		t.Errorf("%s, with %+v", r.Verdict, r.Effort.Stalls)
	}
}

// A random run needs 2^24 attempts to make all steps without an abort. Strong fairness demands that one succeeds.
func TestAnUnlikelySequenceIsNoStall(t *testing.T) {
	longtest.Require(t)
	type retry struct{ Attempt, Step int }
	const steps = 24
	actions := []model.Action[retry, int]{{Name: "abort", Fair: true, Do: func(r retry) (retry, []model.Message[int], bool) {
		return retry{r.Attempt + 1, 0}, nil, r.Step < steps
	}}}
	for i := range steps {
		actions = append(actions, model.Action[retry, int]{Name: fmt.Sprint("step ", i), Fair: true, Do: func(r retry) (retry, []model.Message[int], bool) {
			return retry{r.Attempt, i + 1}, nil, r.Step == i
		}})
	}
	sys := systemOf(printed(scripted[retry, int]{actions: actions}))
	sys.Fairness = []model.Fairness{{Strong: true, Class: model.Move.Label}}
	sys.Properties = []model.Property{model.Eventually("done", func(v model.View) bool { return model.StateOf[retry](v, 1).Step == steps })}
	r := hunted(t, sys, explorer.Options{})
	if r.Verdict != explorer.Incomplete || r.Effort.Stalls != nil {
		t.Errorf("%s, with %+v", r.Verdict, r.Effort.Stalls)
	}
}

// An input makes the agent skip its goal.
func TestAStallIsSuspected(t *testing.T) {
	longtest.Require(t)
	skip := func(n int) (int, []model.Message[int], bool) { return n + 2, nil, n == 2 }
	count := countTo[int](1 << 40)
	count[0].Fair = true
	sys := countingTo(3)
	sys.Agents[0] = model.Of(scripted[int, int]{actions: append(count, action("skip", skip)...)})
	r := hunted(t, sys, explorer.Options{})
	if r.Verdict != explorer.Incomplete || len(r.Effort.Stalls) != 1 {
		t.Fatalf("%s, with %+v", r.Verdict, r.Effort)
	}
	s := r.Effort.Stalls[0]
	if len(s.Path) != 3 || s.Path[2].Move != "skip" || !slices.Equal(s.Repeats, []string{"count of agent 1"}) || !slices.Equal(s.Growing, []string{"the state of agent 1"}) {
		t.Errorf("%+v", s)
	}
}

func TestAHuntNoticesAGoalThatIsPendingAtAHalt(t *testing.T) {
	sys := countingTo(40)
	count := countTo[int](1 << 40)
	count[0].Fair = true
	sys.Agents[0] = model.Of(scripted[int, int]{actions: count, halted: func(n int) bool { return n == 30 }})
	r := hunted(t, sys, explorer.Options{})
	if r.Verdict != explorer.Incomplete || !slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == "halt" }) {
		t.Errorf("%s, with the bounds %v", r.Verdict, r.Bounds)
	}
}

func TestSmallerSettingsOfLiveness(t *testing.T) {
	longtest.Require(t)
	// With a lower budget of timeouts, the leader cannot retry. That is no bug.
	sys := replication(2, true)
	sys.Budgets[model.Drops] = 3
	r := spend(t, sys, explorer.Options{}, 4*littleWork, only(schedule.SmallerSearch))
	hasFaults := false
	for _, s := range r.Effort.Smaller {
		if len(s.Violated) > 0 {
			t.Errorf("%q is violated with %v", s.Violated, s.Lowered)
		}
		hasFaults = hasFaults || s.LacksFaults == nil
	}
	if first := r.Effort.Smaller[0]; !hasFaults || !slices.Equal(first.LacksFaults, []string{"drops"}) {
		t.Errorf("the settings are %+v", r.Effort.Smaller)
	}

	// The blocked run of two agents is no end for seven, but fair moves lead from it to one.
	blocking := &model.Algorithm{Name: "test", Agents: 7, MinAgents: 2, Make: func(c model.Config) model.System { return replication(c.Agents-1, false) }}
	sys, err := blocking.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r = spend(t, sys, explorer.Options{Algorithm: blocking}, 4*littleWork, only(schedule.SmallerSearch))
	if r.Verdict != explorer.Violated || r.Agents != 7 || !strings.Contains(r.Effort.FoundBy, "smaller") {
		t.Errorf("%s with %d agents, found by %q", r.Verdict, r.Agents, r.Effort.FoundBy)
	}
}

// Whatever a hunt says about infinite runs, the reference explorer must say, too.
func TestRandomHuntsOfRuns(t *testing.T) {
	var violated, found atomic.Int64
	n := longtest.Scale[uint64](40, 1000)
	compareMany(t, n, func(t *testing.T, seed uint64) bool {
		sys, ok := drawWithRuns(seed)
		if !ok || !fits(t, sys, 60) {
			return false
		}
		want := runsOf(&sys).verdict(sys.Properties[0])
		r := spend(t, sys, explorer.Options{Seed: seed}, 6_000_000, only(schedule.Hunting))
		comparePaths(t, sys, r)
		if r.Effort == nil {
			return true
		}
		if isAlarmed := r.Verdict == explorer.Violated || r.Effort.Stalls != nil; isAlarmed && want != explorer.Violated {
			t.Errorf("the hunt says %s, with %d stalls; the property is %s", r.Verdict, len(r.Effort.Stalls), want)
		}
		if want == explorer.Violated {
			violated.Add(1)
		}
		if r.Verdict == explorer.Violated {
			found.Add(1)
		}
		return true
	})
	t.Logf("hunts have found %d of %d violations", found.Load(), violated.Load())
	if found.Load() <= violated.Load()/2 {
		t.Error("that is too few to show much")
	}
}

// drawWithRuns draws a system whose only property is about infinite runs.
func drawWithRuns(seed uint64) (sys model.System, ok bool) {
	for try := range uint64(20) {
		sys, _ = drawAny(20*seed + try)
		if seed%4 == 1 {
			sys = drawInEnvironment(20*seed + try)
		}
		if i := slices.IndexFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() }); i >= 0 {
			sys.Properties = sys.Properties[i : i+1]
			return sys, true
		}
	}
	return sys, false
}
