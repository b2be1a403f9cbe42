package explorer_test

import (
	"sort"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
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
		wantCaveats(t, spend(t, sys, o, 20*littleWork, only(schedule.SmallerSearch)), want)
	}
}

func TestAViolationOfARelaxedSystemIsNoBug(t *testing.T) {
	counts := scripted[int, int]{receive: func(n int, _ model.Message[int]) (int, []model.Message[int]) { return min(n+1, 2), nil }}
	sendsOnce := action("send", func(n int) (int, []model.Message[int], bool) { return 1, model.Send(1, 0), n == 0 })
	sys := systemOf(model.Of(counts), model.Of(scripted[int, int]{actions: sendsOnce}))
	sys.Properties = []model.Property{neverAt(1, 2)} // only a set repeats the message
	r := spend(t, sys, explorer.Options{Depth: new(1)}, 40*littleWork, only(schedule.Sweep))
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
	r := spend(t, sys, explorer.Options{Algorithm: &a, Depth: new(3)}, 20*littleWork, only(schedule.SmallerSearch))
	if found := r.Effort.Smaller; len(found) != 1 || found[0].Unreached != nil {
		t.Errorf("the smaller settings are %+v", found)
	}
}

type secretVote struct{}

func (secretVote) HidesSender() {}

// Without its partitions, the set would merge the two votes.
func TestAPropertyOfTheNetworkGetsNoFalseAlarm(t *testing.T) {
	vote := action("vote", func(n int) (int, []model.Message[secretVote], bool) { return 1, model.Send(3, secretVote{}), n == 0 })
	voter := model.Of(scripted[int, secretVote]{actions: vote})
	sys := systemOf(voter, voter, model.Of(scripted[int, secretVote]{}))
	sys.Network, sys.Budgets = model.Set, map[model.Budget]int{model.Partitions: 1}
	sys.Cuts = []model.Cut{{From: []model.ID{1}, To: []model.ID{2}}}
	sys.Properties = []model.Property{model.Always("two votes", func(v model.View) error {
		haveVoted := model.StateOf[int](v, 1)+model.StateOf[int](v, 2) == 2
		return errorIf(haveVoted && len(v.InFlight()) < 2)
	})}
	r := spend(t, sys, explorer.Options{Depth: new(1)}, littleWork, only(schedule.OnSet))
	if r.Verdict != explorer.Incomplete || hasCaveat(r, explorer.CaveatUnrepeated, "two votes") {
		t.Errorf("%s, with the caveats %v", r.Verdict, r.Caveats)
	}
}

// The bisection ends at the deepest violation that the effort meets, which is in its last slice.
func TestAViolationCountsInTheLastSliceOfASmallerSetting(t *testing.T) {
	const deepest = 1 << 12
	first := sort.Search(deepest, func(depth int) (isMissed bool) {
		hasMet := false
		a := model.Algorithm{Params: []model.Param{{Name: "size", Min: 1, Default: 2, Max: 2, IsSize: true}}}
		a.Make = func(c model.Config) model.System {
			sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](1 << 30)}))
			sys.Properties = []model.Property{model.Always("low", func(v model.View) error {
				isBad := c.Params["size"] == 1 && floorOf(v) == depth
				hasMet = hasMet || isBad
				return errorIf(isBad)
			})}
			return sys
		}
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		r := spend(t, sys, explorer.Options{Algorithm: &a, Depth: new(1)}, littleWork/5, only(schedule.SmallerSearch))
		if hasMet && r.Violation == nil {
			t.Errorf("the violation at a depth of %d was met, but the verdict is %s", depth, r.Verdict)
		}
		return !hasMet
	})
	if first == 0 || first == deepest {
		t.Errorf("the first depth that is missed is %d, so no violation was in the last slice", first)
	}
}
