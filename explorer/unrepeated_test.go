package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/rounds"
)

func TestTwinsWithAViolationWithoutAPathHaveNoProof(t *testing.T) {
	longtest.Require(t)
	broken, fixed := explorer.Twin{System: rounds.System(4, 1)}, explorer.Twin{System: rounds.System(4, 10)}
	r, err := explorer.ExploreTwinsWithWork(t.Context(), broken, fixed, 20*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	wantCaveats(t, r.Fixed, explorer.CaveatUnrepeated)
	if r.Proof != nil || r.Fixed.Effort.Remedy != nil {
		t.Errorf("the proof is %+v, and the remedy %+v", r.Proof, r.Fixed.Effort.Remedy)
	}
}

// As with a path, a lower size counts for the algorithm, and fewer agents are only a doubt.
func TestAViolationWithoutAPathInASmallerSetting(t *testing.T) {
	longtest.Require(t)
	for want, a := range map[explorer.CaveatKind]model.Algorithm{
		explorer.CaveatUnrepeated: {
			Params: []model.Param{{Name: "rounds", Min: 10, Default: 11, Max: 11, IsSize: true}},
			Make:   func(c model.Config) model.System { return rounds.System(4, c.Params["rounds"]) },
		},
		explorer.CaveatSmallerViolation: {
			MinAgents: 8, Agents: 10,
			Make: func(c model.Config) model.System { return rounds.System(c.Agents/2, 10) },
		},
	} {
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		o := explorer.Options{Algorithm: &a, Depth: new(3)}
		wantCaveats(t, spend(t, sys, o, 20*littleWork, only(effort.SmallerSearch)), want)
	}
}

func TestAViolationOfARelaxedSystemIsNoBug(t *testing.T) {
	counts := scripted[int, int]{receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) { return min(n+1, 2), nil }}
	sendsOnce := action("send", func(n int) (int, []model.Message[int], bool) { return 1, model.Send(1, 0), n == 0 })
	sys := systemOf(model.Of(counts), model.Of(scripted[int, int]{actions: sendsOnce}))
	sys.Properties = []model.Property{neverAt(1, 2)} // only a set repeats the message
	r := spend(t, sys, explorer.Options{Depth: new(1)}, 40*littleWork, only(effort.Sweep))
	if hasCaveat(r, explorer.CaveatUnrepeated, "never") || !hasNoteWith(r, "violated in a simpler system") {
		t.Errorf("the caveats are %v, and the notes %q", r.Caveats, r.Notes)
	}
}

func TestAnUnfinishedSettingCallsNothingUnreachable(t *testing.T) {
	longtest.Require(t)
	a := model.Algorithm{Params: []model.Param{{Name: "size", Min: 1, Default: 2, Max: 2, IsSize: true}}}
	a.Make = func(c model.Config) model.System {
		sys := rounds.System(4, 10)
		misses := sys.Properties[0].Check
		hits := func(v model.View) bool { return c.Params["size"] == 2 || misses(v) != nil }
		sys.Properties = []model.Property{neverAt(5, 11), model.Sometimes("hits", hits)}
		return sys
	}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	r := spend(t, sys, explorer.Options{Algorithm: &a, Depth: new(3)}, 20*littleWork, only(effort.SmallerSearch))
	if found := r.Effort.Smaller; len(found) != 1 || found[0].Unreached != nil {
		t.Errorf("the smaller settings are %+v", found)
	}
}
