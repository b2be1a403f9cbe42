package explorer_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

// withWheels adds agents that only multiply the states, each by four.
func withWheels(sys model.System, n int) model.System {
	wheel := model.Of(scripted[uint8, int]{actions: action("turn", func(at uint8) (uint8, []model.Message[int], bool) { return (at + 1) % 4, nil, true })})
	sys.Agents = slices.Concat(sys.Agents, slices.Repeat([]model.Node{wheel}, n))
	return sys
}

// combinationLock is an agent that sends 1 to agent 2 after some right turns in a row. A wrong turn resets it, so no walk opens it.
func combinationLock() model.Node {
	const turns = 24
	right := action("right", func(n int) (int, []model.Message[int], bool) {
		if n+1 == turns {
			return turns, send(2, 1), true
		}
		return n + 1, nil, n < turns
	})
	wrong := action("wrong", func(n int) (int, []model.Message[int], bool) { return 0, nil, n > 0 && n < turns })
	first := func(model.ID, int) (int, []model.Message[int]) { return 0, send(3, 1) }
	return model.Of(scripted[int, int]{fresh: first, actions: slices.Concat(right, wrong)})
}

// locked returns a system whose agent 2 receives a message only deep in the system, where only a symbolic search gets.
func locked(second model.Node, properties ...model.Property) model.System {
	return withWheels(model.System{Agents: []model.Node{combinationLock(), second, remembering()}, Properties: properties}, 12)
}

func TestALargerEffortContinuesASmallerOne(t *testing.T) {
	rare := withWheels(systemOf(producer(30), remembering()), 8)
	rare.Properties = []model.Property{model.AtEnd("at the end", func(model.View) error { return nil }), neverAt(2, 25)}
	for name, sys := range map[string]model.System{"a proof": locked(remembering(), fine), "a violation": rare} {
		small := spend(t, sys, explorer.Options{Effort: 1}, 8*littleWork, nil)
		large := spend(t, sys, explorer.Options{Effort: 8}, 8*littleWork, nil)
		if small.Verdict == explorer.Incomplete || math.Abs(8*large.Effort.Spent-small.Effort.Spent) > 0.08 {
			t.Errorf("%s: %s after %v of an effort of 1, and %s after %v of 8", name, small.Verdict, small.Effort.Spent, large.Verdict, large.Effort.Spent)
		}
		large.Effort.Amount, large.Effort.Spent = small.Effort.Amount, small.Effort.Spent
		if diff := cmp.Diff(render(t, small), render(t, large)); diff != "" {
			t.Errorf("%s (-an effort of 1 +of 8):\n%s", name, diff)
		}
	}
}

func TestWhatAnAimSpends(t *testing.T) {
	longtest.RequireOrRace(t)
	sys := endless(systemOf(producer(3), remembering()))
	sys.Properties = []model.Property{model.AtEnd("never", func(model.View) error { return nil })}
	moves := map[explorer.Aim]int64{}
	for aim, spent := range map[explorer.Aim]float64{explorer.NoAim: 1, explorer.AimAtHolds: 3, explorer.AimAtViolated: 3, explorer.AimAtNoViolation: 1} {
		e := spend(t, sys, explorer.Options{Aim: aim}, littleWork, nil).Effort
		if e.Spent < spent || e.Spent > spent+0.4 {
			t.Errorf("with the aim %s, the effort has spent %v", aim, e.Spent)
		}
		moves[aim] = e.SampledMoves
	}
	if moves[explorer.AimAtNoViolation] <= moves[explorer.NoAim] || moves[explorer.AimAtHolds] >= moves[explorer.AimAtViolated]/2 {
		t.Errorf("the sampled moves are %v", moves)
	}
}

func TestWalksGrowLonger(t *testing.T) {
	longtest.RequireOrRace(t)
	const far = 1000
	sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](1 << 30)}))
	sys.Properties = []model.Property{neverAt(1, far)}
	if r := spend(t, sys, explorer.Options{}, littleWork, only(schedule.Hunting)); r.Violation != nil {
		t.Fatal("an ordinary hunt gets that far")
	}
	if r := spend(t, sys, explorer.Options{}, littleWork, only(schedule.LongWalks)); r.Violation == nil || r.Violation.Moves != far {
		t.Errorf("%s, to a depth of %d", r.Verdict, r.Effort.SampledDepth)
	}
}

type door struct{ IsOpen, IsShut bool }

func TestAProofHasItsOwnEvidence(t *testing.T) {
	shut := action("shut", func(d door) (door, []model.Message[int], bool) { return door{true, true}, nil, d == door{IsOpen: true} })
	shut[0].Kind = model.Timer
	opening := model.Of(scripted[door, int]{actions: shut, receive: func(d door, _ model.Message[int]) (door, []model.Message[int]) {
		d.IsOpen = true
		return d, nil
	}})
	staysOpen := model.EachChange("stays open", func(_ model.ID, before, after door) error { return errorIf(before.IsOpen && !after.IsOpen) })
	mistaken := model.Always("mistaken", func(v model.View) error {
		if model.StateOf[door](v, 2).IsOpen {
			for range model.StatesOf[*door](v) {
				return errorIf(true)
			}
		}
		return nil
	})
	for _, c := range []struct {
		property model.Property
		want     explorer.Verdict
	}{{staysOpen, explorer.Holds}, {mistaken, explorer.Untested}} {
		r := spend(t, locked(opening, c.property), explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch))
		if r.Verdict != c.want || r.Caveats != nil || r.Unhandled == nil || len(*r.Unhandled) > 0 {
			t.Errorf("%s: %s, with the caveats %v and the unhandled messages %v", c.property.Name, r.Verdict, r.Caveats, r.Unhandled)
		}
	}
}

func TestAViolationThatAProofMeetsGetsItsPath(t *testing.T) {
	counting := model.Of(scripted[int, int]{receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) { return min(n+1, 3), nil }})
	duplicating := locked(counting, neverAt(2, 2))
	duplicating.Budgets = map[model.Budget]int{model.Duplicates: 1}

	observed := locked(remembering(), fine)
	observed.Observer = model.Observe(0, func(_ int, e model.Event) int {
		if e.Move.Kind == model.Deliver && e.Move.To == 2 {
			panic("no rule for this message")
		}
		return 1
	}, 1, 2)
	for name, sys := range map[string]model.System{"a duplicate": duplicating, "a panic of the observer": observed} {
		r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch))
		if r.Violation == nil || r.Effort.FoundBy != schedule.SymbolicSearch.String() {
			t.Errorf("%s: %s, with the notes %q", name, r.Verdict, r.Notes)
		}
	}
}

func TestASpuriousCounterexampleIsNamed(t *testing.T) {
	counting := model.Of(scripted[int, int]{receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) { return min(n+1, 3), nil }})
	sys := locked(counting, neverAt(2, 2))
	sys.Network = model.Fifo // so only the set can be searched symbolically
	r := spend(t, sys, explorer.Options{Depth: new(2)}, 2*littleWork, only(schedule.SymbolicSearch))
	why := r.Properties[0].WhyOpen
	if r.Verdict != explorer.Incomplete || !strings.Contains(why, "a message can arrive again") || !strings.Contains(why, "right 1") {
		t.Errorf("%s: %s", r.Verdict, why)
	}
}

// No search breadth first of any setting ends within that work.
func TestSmallerSettingsAreProvedInSimplerSystems(t *testing.T) {
	longtest.Require(t)
	algorithm := &model.Algorithm{Name: "relay", Params: []model.Param{{Name: "numbers", Default: 1 << 30, Min: 1, Max: 1 << 30, IsSize: true}}}
	algorithm.Make = func(c model.Config) model.System {
		return withWheels(model.System{Agents: []model.Node{producer(c.Params["numbers"]), remembering()}, Properties: []model.Property{fine}}, 12)
	}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r := spend(t, sys, explorer.Options{Algorithm: algorithm}, 20*littleWork, only(schedule.SmallerSearch))
	if !slices.ContainsFunc(r.Effort.Smaller, func(s explorer.SmallerSetting) bool { return len(s.Holds) == 1 && s.States > 1<<24 }) {
		t.Errorf("the smaller settings are %+v", r.Effort.Smaller)
	}
}
