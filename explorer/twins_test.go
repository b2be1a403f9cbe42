package explorer_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// climbers returns a twin whose agents each climb a floor at every timeout, without end. The building falls if enough of them are
// on a floor above the first at once. 0 is never enough.
func climbers(t *testing.T, enough func(agents int) int) explorer.Twin {
	algorithm := &model.Algorithm{Name: "climbers", Agents: 6, MinAgents: 1, Make: func(c model.Config) model.System {
		climb := countTo[int](1 << 30)
		climb[0].Kind = model.Timer
		sys := systemOf(slices.Repeat([]model.Node{model.Of(scripted[int, int]{actions: climb})}, c.Agents)...)
		sys.Properties = []model.Property{model.Always("stands", func(v model.View) error {
			high := 0
			for _, floor := range model.StatesOf[int](v) {
				high += min(1, floor/2)
			}
			return errorIf(high > 0 && high == enough(c.Agents))
		})}
		return sys
	}}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

func exploreTwins(t *testing.T, broken, fixed explorer.Twin) *explorer.TwinsReport {
	t.Helper()
	return exploreTwinsWith(t, broken, fixed, 4*littleWork)
}

func exploreTwinsWith(t *testing.T, broken, fixed explorer.Twin, work int64) *explorer.TwinsReport {
	t.Helper()
	r, err := explorer.ExploreTwinsWithWork(t.Context(), broken, fixed, work)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func three(int) int { return 3 }
func none(int) int  { return 0 }

func TestAFixIsProvedWhereTheBugWas(t *testing.T) {
	longtest.Require(t)
	r := exploreTwinsWith(t, climbers(t, three), climbers(t, none), 8*littleWork)
	if r.Fixed.Verdict != explorer.Incomplete || r.Proof == nil {
		t.Fatalf("the fixed twin is %s, with the proof %+v", r.Fixed.Verdict, r.Proof)
	}
	if want := map[string]int{"agents": 4, "max-timeouts": 6}; !maps.Equal(r.Proof.Lowered, want) || r.Proof.BrokenMoves != 6 {
		t.Errorf("the proof is %+v, want one with %v", r.Proof, want)
	}
	for _, s := range r.Fixed.Effort.Smaller {
		isLowest := maps.Equal(s.Lowered, map[string]int{"agents": 3, "max-timeouts": 6})
		isTooSmall := s.Lowered["agents"] == 2
		if (isLowest || isTooSmall) && *s.HasBug != isLowest {
			t.Errorf("with %v, HasBug is %t", s.Lowered, *s.HasBug)
		}
	}
}

func TestAFixIsProvedInTheLargestSettingThatWasSearched(t *testing.T) {
	longtest.Require(t)
	twin := func(falls bool) explorer.Twin {
		floors := model.Param{Name: "floors", Default: 1 << 30, Min: 1, Max: 1 << 30, IsSize: true}
		algorithm := &model.Algorithm{Name: "tower", Params: []model.Param{floors}, Make: func(c model.Config) model.System {
			sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](c.Params["floors"])}))
			sys.Properties = []model.Property{model.Always("stands", func(v model.View) error { return errorIf(floorOf(v) == 3 && falls) })}
			return sys
		}}
		sys, err := algorithm.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		return explorer.Twin{System: sys, Algorithm: algorithm}
	}
	r, err := explorer.ExploreTwinsWithWork(t.Context(), twin(true), twin(false), 30*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	most := 0
	for _, s := range r.Fixed.Effort.Smaller {
		most = max(most, s.Lowered["floors"])
	}
	// The broken twin is lowered to 3 floors, and the effort on the whole fixed twin proves more.
	if r.Proof == nil || r.Proof.Lowered["floors"] != most || most <= 3 || r.Proof.BrokenMoves != 3 {
		t.Errorf("the proof is %+v, want one with %d floors", r.Proof, most)
	}
}

// With three agents, the algorithm itself fails. That setting says nothing about the bug.
func TestAFixIsNotProvedWhereBothTwinsFail(t *testing.T) {
	longtest.Require(t)
	r := exploreTwinsWith(t, climbers(t, three), climbers(t, func(agents int) int { return map[int]int{3: 3}[agents] }), 8*littleWork)
	if r.Fixed.Verdict != explorer.Incomplete || r.Proof == nil || r.Proof.Lowered["agents"] != 5 {
		t.Errorf("the fixed twin is %s, with the proof %+v", r.Fixed.Verdict, r.Proof)
	}
}

func TestAFixThatOnlyMovesTheBug(t *testing.T) {
	r := exploreTwins(t, climbers(t, three), climbers(t, func(int) int { return 4 }))
	if r.Fixed.Verdict != explorer.Violated || r.Proof != nil {
		t.Errorf("the fixed twin is %s, with the proof %+v", r.Fixed.Verdict, r.Proof)
	}
}

func TestTwinsWithoutABug(t *testing.T) {
	longtest.Require(t)
	if r := exploreTwins(t, climbers(t, none), climbers(t, none)); r.Broken.Violation != nil || r.Fixed != nil || r.Proof != nil {
		t.Errorf("%+v", r)
	}
}

func TestTwinsWithDifferentProperties(t *testing.T) {
	fixed := climbers(t, none)
	fixed.System.Properties = []model.Property{always(func(model.View) bool { return true })}
	_, err := explorer.ExploreTwinsWithWork(t.Context(), climbers(t, three), fixed, littleWork)
	if err == nil || !strings.Contains(err.Error(), `has no property "stands"`) {
		t.Errorf("the error is %v", err)
	}
}

// With too few timeouts, the fixed twin cannot retry either.
func TestAFixOfLivenessIsNotProvedWithoutTimeouts(t *testing.T) {
	longtest.Require(t)
	broken, fixed := replication(2, true), replication(2, true)
	broken.Agents[1] = printed(scripted[int, ticket]{receive: func(have int, m model.Message[ticket]) (int, []model.Message[ticket]) {
		if m.Body.N <= have { // it does not answer a retry
			return have, nil
		}
		return m.Body.N, send(1, m.Body)
	}})
	broken.Budgets[model.Drops], fixed.Budgets[model.Drops] = 400, 400 // too many for a proof of the whole setting
	r := exploreTwins(t, explorer.Twin{System: broken}, explorer.Twin{System: fixed})
	if r.Proof == nil {
		t.Fatalf("the fixed twin is %s, without a proof", r.Fixed.Verdict)
	}
	if _, isLowered := r.Proof.Lowered["max-timeouts"]; isLowered || r.Proof.Lowered["max-drops"] < 1 {
		t.Errorf("the proof is %+v", r.Proof)
	}
}

// towerTwin returns a twin with a size of 3, whose agent counts up to a top. It fails on the floor 2
// if it has the size failsWith.
func towerTwin(t *testing.T, failsWith int, topBySize map[int]int) explorer.Twin {
	size := model.Param{Name: "size", Default: 3, Min: 1, Max: 3, IsSize: true}
	algorithm := &model.Algorithm{Name: "tower", Params: []model.Param{size}, Make: func(c model.Config) model.System {
		sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](topBySize[c.Params["size"]])}))
		sys.Properties = []model.Property{always(func(v model.View) bool { return floorOf(v) != 2 || c.Params["size"] != failsWith })}
		return sys
	}}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

func TestAProofCountsOnlyWhereTheBrokenTwinFails(t *testing.T) {
	longtest.RequireOrRace(t)
	low, endless := map[int]int{1: 3, 2: 3, 3: 3}, map[int]int{1: 3, 2: 3, 3: 1 << 30}
	r := exploreTwins(t, towerTwin(t, 1, endless), towerTwin(t, 0, low))
	if r.Fixed.Verdict != explorer.Holds || r.Proof == nil || r.Proof.Lowered["size"] != 1 {
		t.Errorf("with a bug in a smaller size, the fixed twin is %s, with the proof %+v", r.Fixed.Verdict, r.Proof)
	}
	r = exploreTwinsWith(t, towerTwin(t, 3, endless), towerTwin(t, 0, endless), 6*littleWork)
	if len(r.Fixed.Effort.Smaller) == 0 || r.Proof != nil {
		t.Errorf("with a bug in the whole size, the smaller settings are %+v, and the proof is %+v", r.Fixed.Effort.Smaller, r.Proof)
	}
}
