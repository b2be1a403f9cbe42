package explorer_test

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/google/go-cmp/cmp"
)

// littleWork is about a twentieth of a second.
const littleWork = 50_000_000

func spend(t *testing.T, sys model.System, o explorer.Options, work int64, strategies []schedule.Kind) *explorer.Report {
	t.Helper()
	r, err := explorer.ExploreWithWork(t.Context(), sys, o, work, strategies)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// only returns the strategies that get all work, after a first search that stops soon.
func only(strategies ...schedule.Kind) []schedule.Kind { return strategies }

func TestEffortChangesNoSmallSearch(t *testing.T) {
	for _, sys := range []model.System{wiped(t, "mark2", 3), made(t, "mark3", model.Config{}), made(t, "twophase-blocking", model.Config{})} {
		o := explorer.Options{Graph: explorer.LabelGraph}
		want := render(t, explore(t, sys, o))
		o.Effort = 1
		if got := render(t, explore(t, sys, o)); got != want {
			t.Errorf("%s (-without +with an effort):\n%s", sys.Name, cmp.Diff(want, got))
		}
	}
}

func TestEffortDoesNotDependOnWorkers(t *testing.T) {
	for _, name := range []string{"paxossynod", "raft", "mark7", "election", "abd"}[:longtest.Scale(1, 5)] {
		algorithm, err := model.FindAlgorithm(algos.All(), name)
		if err != nil {
			t.Fatal(err)
		}
		sys := made(t, name, model.Config{Agents: map[string]int{"raft": 5, "election": 5}[name]}).WithFaults()
		work := int64(littleWork)
		if longtest.Enabled() {
			work *= 16
		}
		one := spend(t, sys, explorer.Options{Workers: 1, Algorithm: algorithm}, work, nil)
		three := spend(t, sys, explorer.Options{Workers: 3, Algorithm: algorithm}, work, nil)
		if one.Effort == nil {
			t.Fatalf("%s is too small", name)
		}
		if diff := cmp.Diff(render(t, one), render(t, three)); diff != "" {
			t.Errorf("%s (-one worker +three):\n%s", name, diff)
		}
	}
}

// tower is an algorithm whose agent 1 climbs as many floors as a parameter says, one for each timeout.
func tower(isSize bool, property func(top, agents int) model.Property) *model.Algorithm {
	return &model.Algorithm{
		Name: "tower", Agents: 3, MinAgents: 2,
		Params: []model.Param{{Name: "floors", Default: 4, Min: 1, Max: 9, IsSize: isSize}},
		Make: func(c model.Config) model.System {
			top := c.Params["floors"]
			climb := []model.Action[int, int]{{Name: "climb", Kind: model.Timer, Do: func(s int) (int, []model.Message[int], bool) { return s + 1, nil, s < top }}}
			agents := slices.Repeat([]model.Node{model.Of(scripted[int, int]{})}, c.Agents)
			agents[0] = model.Of(scripted[int, int]{actions: climb})
			return model.System{Agents: agents, Properties: []model.Property{property(top, c.Agents)}}
		},
	}
}

func floorOf(v model.View) int { return model.StateOf[int](v, 1) }

func errorIf(isBad bool) error {
	if isBad {
		return errors.New("it is bad")
	}
	return nil
}

func TestViolationsInSmallerSettings(t *testing.T) {
	neverAt := func(floor func(top, agents int) int) func(top, agents int) model.Property {
		return func(top, agents int) model.Property {
			return model.Always("safe", func(v model.View) error { return errorIf(floorOf(v) == floor(top, agents)) })
		}
	}
	inLowTower := neverAt(func(top, _ int) int { return map[bool]int{true: 2, false: -1}[top == 2] })
	for _, test := range []struct {
		name      string
		algorithm *model.Algorithm
		verdict   explorer.Verdict
		lowered   map[string]int
		onlyThere bool // a smaller setting is violated
	}{
		{"the path replays", tower(true, neverAt(func(int, int) int { return 1 })), explorer.Violated, nil, false},
		{"only a size is lower", tower(true, inLowTower), explorer.Violated, map[string]int{"floors": 2}, false},
		{"other parameters stay", tower(false, inLowTower), explorer.Incomplete, nil, false},
		{"too few agents", tower(true, neverAt(func(_, agents int) int { return map[int]int{2: 1, 3: -1}[agents] })), explorer.Incomplete, nil, true},
		{"an end for lack of timeouts", tower(true, func(top, _ int) model.Property {
			return model.AtEnd("safe", func(v model.View) error { return errorIf(floorOf(v) < top) })
		}), explorer.Incomplete, nil, false},
		{"a run that stops for lack of timeouts", tower(true, func(top, _ int) model.Property {
			return model.Eventually("safe", func(v model.View) bool { return floorOf(v) == top })
		}), explorer.Violated, nil, false}, // climbing is not fair, so the run can stop anyway
		{"a sometimes that is not reached", tower(true, func(int, int) model.Property {
			return model.Sometimes("safe", func(v model.View) bool { return floorOf(v) == 4 })
		}), explorer.Incomplete, nil, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			sys, err := test.algorithm.System(model.Config{})
			if err != nil {
				t.Fatal(err)
			}
			r := spend(t, sys, explorer.Options{Algorithm: test.algorithm}, 10*littleWork, only(schedule.SmallerSearch))
			isViolated := func(s explorer.SmallerSetting) bool { return len(s.Violated) > 0 }
			if r.Verdict != test.verdict || !maps.Equal(r.Effort.Lowered, test.lowered) {
				t.Fatalf("the verdict is %s with %v, want %s with %v", r.Verdict, r.Effort.Lowered, test.verdict, test.lowered)
			}
			if r.Violation == nil {
				if slices.ContainsFunc(r.Effort.Smaller, isViolated) != test.onlyThere {
					t.Errorf("the smaller settings are %+v", r.Effort.Smaller)
				}
				return
			}
			shown, err := r.Setting.System(test.algorithm)
			if err != nil {
				t.Fatal(err)
			}
			o, err := trace.Replay(&shown, trace.Path{Steps: r.Violation.Path, Property: r.Violation.Property, LoopFrom: r.Violation.LoopFrom})
			if err != nil || o.Verdict != trace.StillFails || len(shown.Agents) != 3 || len(shown.Budgets) > 0 {
				t.Errorf("in the report's setting %+v: %s, %v", r.Setting, o, err)
			}
		})
	}
}

// A smaller system would lack the assumption, and could be violated only for that reason.
func TestEffortUsesNoAlgorithmForAChangedSystem(t *testing.T) {
	algorithm := tower(true, func(top, _ int) model.Property {
		return model.Always("safe", func(model.View) error { return errorIf(top == 2) })
	})
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Assumptions = []model.Assumption{{Name: "all is well", Holds: func(model.View) bool { return true }}}
	r := spend(t, sys, explorer.Options{Algorithm: algorithm}, littleWork, only(schedule.SmallerSearch))
	if r.Verdict != explorer.Incomplete || !strings.Contains(strings.Join(r.Notes, "\n"), "the field Assumptions") {
		t.Errorf("the verdict is %s, with the notes %q", r.Verdict, r.Notes)
	}
}

func TestEffortEndsAtTheTimeLimitAndAtAnInterrupt(t *testing.T) {
	sys := made(t, "raft", model.Config{Agents: 5})
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for name, ctx := range map[string]context.Context{"time": t.Context(), "interrupted": cancelled} {
		r, err := explorer.Explore(ctx, sys, explorer.Options{Effort: 1000, MaxTime: 20 * time.Millisecond})
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != explorer.Incomplete || len(r.Bounds) != 1 || r.Bounds[0].Name != name {
			t.Errorf("the verdict is %s with the bounds %+v, want only %s", r.Verdict, r.Bounds, name)
		}
	}
}

func TestEffortRefusesOptionsThatChooseASearch(t *testing.T) {
	for _, o := range []explorer.Options{
		{Effort: -1}, {Effort: 1, Search: explorer.DFS}, {Effort: 1, Depth: new(3)}, {Effort: 1, MaxStates: 9},
		{Effort: 1, KeepGoing: true}, {Effort: 1, Checkpoint: "file"},
	} {
		if err := exploreFails(t, counters(2, 2), o); !strings.Contains(err.Error(), "an effort") {
			t.Errorf("%+v: %s", o, err)
		}
	}
}

// stepping returns an agent with one fair action.
func stepping(do func(s int) (int, []model.Message[int], bool)) model.Node {
	return model.Of(scripted[int, int]{actions: []model.Action[int, int]{{Name: "step", Fair: true, Do: do}}})
}

// remembering is an agent whose state is the last message.
func remembering() model.Node {
	return model.Of(scripted[int, int]{receive: func(_ int, m model.Message[int]) (int, []model.Message[int]) { return m.Body, nil }})
}

// producer sends the numbers from 1 to last to agent 2.
func producer(last int) model.Node {
	return stepping(func(s int) (int, []model.Message[int], bool) {
		return s + 1, []model.Message[int]{{To: 2, Body: s + 1}}, s < last
	})
}

var fine = model.Always("fine", func(v model.View) error { return errorIf(floorOf(v) < 0) })

func TestProofWithASometimesThatNoSetReaches(t *testing.T) {
	isQuiet := model.Sometimes("quiet", func(v model.View) bool { return floorOf(v) > 0 && len(v.InFlight()) == 0 })
	sys := model.System{Agents: []model.Node{producer(3), remembering()}, Properties: []model.Property{fine, isQuiet}}
	r := spend(t, sys, explorer.Options{Depth: new(2)}, littleWork, only(schedule.OnSet))
	if r.Verdict != explorer.Holds || len(r.Effort.OnSet) != 1 {
		t.Errorf("the verdict is %s, with %q proved on a set", r.Verdict, r.Effort.OnSet)
	}
}

func TestEffortFindsALoopInAnEndlessSystem(t *testing.T) {
	longtest.Require(t)
	flip := stepping(func(s int) (int, []model.Message[int], bool) { return 1 - s, nil, true })
	mayCount := model.Action[int, int]{Name: "count", Do: func(s int) (int, []model.Message[int], bool) { return s + 1, nil, true }}
	sys := model.System{
		Agents:     []model.Node{flip, model.Of(scripted[int, int]{actions: []model.Action[int, int]{mayCount}})},
		Properties: []model.Property{model.Eventually("two", func(v model.View) bool { return floorOf(v) == 2 })},
	}
	if r := spend(t, sys, explorer.Options{}, littleWork, only(schedule.BreadthFirst)); r.Verdict != explorer.Violated {
		t.Errorf("the verdict is %s", r.Verdict)
	}
}

func TestEffortWithoutMemoryEndsEarly(t *testing.T) {
	longtest.Require(t)
	r := explore(t, made(t, "raft", model.Config{Agents: 5}), explorer.Options{Effort: 1, MaxMemory: 1 << 20})
	if len(r.Bounds) != 1 || r.Bounds[0].Name != "memory" {
		t.Errorf("the bounds are %+v", r.Bounds)
	}
	checkText(t, "the limit is the user's, not the machine's", strings.Join(r.Notes, "\n"), "so a higher limit can get further", true)
}

// In each of these systems, something other than the number of states or handlers' calls grows. Unless that is counted
// as work, the search gets much further than the limits here.
func TestEffortCountsAllWork(t *testing.T) {
	t.Run("contents of queues", func(t *testing.T) {
		deaf := model.Of(refusing{})
		sys := model.System{Network: model.Fifo, Agents: []model.Node{producer(math.MaxInt), deaf}, Properties: []model.Property{fine}}
		if r := spend(t, sys, explorer.Options{}, littleWork, only(schedule.BreadthFirst)); r.States > 600 {
			t.Errorf("the queue has got %d messages", r.States)
		}
	})
	t.Run("histories of objects", func(t *testing.T) {
		inputs := 0
		nodes := live.New(live.Adapter[int, int]{
			New:     func(model.ID, []model.ID) *int { return new(0) },
			Receive: func(*int, model.Message[int], live.Send[int]) {},
			Actions: []live.Action[int, int]{{Name: "count", Do: func(n *int, _ live.Send[int]) {
				*n++
				inputs++
			}}},
		})
		spend(t, model.System{Agents: nodes.Agents(1)}, explorer.Options{}, littleWork, only(schedule.BreadthFirst))
		if inputs > 100_000 {
			t.Errorf("the objects have got %d inputs", inputs)
		}
	})
}

// refusing is an agent that accepts no message.
type refusing struct{ scripted[int, int] }

func (refusing) Accepts(int, model.Message[int]) bool { return false }
