package explorer_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// corridor has one agent that remembers each door that it takes, so its 40 rooms are beyond any proof.
// A broken one fails in the third room.
type corridor struct {
	isBroken   bool
	wipedDoors int // only a wiped agent has these, which makes that fault costly; 0: no wipe
	restsFrom  int // the first room with the action "rest"
}

type corridorState struct {
	Rooms, Doors                int
	IsWiped, IsAwake, HasFallen bool
}

func (c corridor) system(config model.Config) model.System {
	type state = corridorState
	actions := action("rest", func(s state) (state, []model.Message[int], bool) {
		isEnabled := s.IsAwake && s.Rooms >= c.restsFrom
		s.IsAwake = false
		return s, nil, isEnabled
	})
	for door := range 2 + c.wipedDoors {
		actions = append(actions, action(fmt.Sprint("door ", door), func(s state) (state, []model.Message[int], bool) {
			isEnabled := s.Rooms < config.Params["rooms"] && (door < 2 || s.IsWiped)
			s.Rooms++
			s.HasFallen = c.isBroken && s.Rooms == 3
			s.Doors = 31*s.Doors + door
			return s, nil, isEnabled
		})...)
	}
	fresh := func(_ model.ID, incarnation int) (state, []model.Message[int]) {
		return state{IsWiped: incarnation > 0, IsAwake: true}, nil
	}
	sys := systemOf(model.Of(incarnated[state, int]{scripted[state, int]{fresh: fresh, actions: actions}}))
	if c.wipedDoors > 0 {
		sys.Wipe = []model.ID{1}
		sys.Budgets = map[model.Budget]int{model.Wipes: 1}
	}
	sys.Properties = []model.Property{model.EachAgent("safe", func(_ model.ID, s state) error { return errorIf(s.HasFallen) })}
	return sys
}

func (c corridor) twin(t *testing.T) explorer.Twin {
	t.Helper()
	rooms := model.Param{Name: "rooms", Default: 40, Min: 1, Max: 40, IsSize: true}
	algorithm := &model.Algorithm{Name: "corridor", Params: []model.Param{rooms}, Make: c.system}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

const corridorWork = 6 * littleWork

// mustProve returns the report of twins whose fix has a proof.
func (c corridor) mustProve(t *testing.T) *explorer.TwinsReport {
	t.Helper()
	broken := corridor{isBroken: true, wipedDoors: c.wipedDoors}
	o := explorer.Options{Effort: 1, Workers: 1, Aim: explorer.AimAtHolds}
	r, err := explorer.ExploreTwinsWith(t.Context(), broken.twin(t), c.twin(t), o, corridorWork)
	if err != nil {
		t.Fatal(err)
	}
	if r.Proof == nil {
		t.Fatalf("the fix has no proof: %+v", r.Fixed)
	}
	return r
}

func TestAProofWithTheFaultsIsPreferredToALargerOne(t *testing.T) {
	longtest.RequireOrRace(t)
	r := corridor{wipedDoors: 14}.mustProve(t)
	if _, lacksWipe := r.Proof.Lowered["max-wipes"]; lacksWipe {
		t.Errorf("the proof is %+v, want one with the wipe", r.Proof)
	}
	isLarger := func(s explorer.SmallerSetting) bool { return s.Lowered["rooms"] > r.Proof.Lowered["rooms"] }
	if !slices.ContainsFunc(r.Fixed.Effort.Smaller, isLarger) {
		t.Errorf("no proof has more rooms than %v, so there was no choice", r.Proof.Lowered)
	}
}

func TestAHopelessWholeProofIsGivenUpButTheFixIsSampled(t *testing.T) {
	longtest.RequireOrRace(t)
	e := corridor{}.mustProve(t).Fixed.Effort
	if e.Spent >= 3 {
		t.Errorf("the fixed twin has spent %.2f efforts, which is the whole allowance of its proofs", e.Spent)
	}
	alone := corridor{}.twin(t)
	o := explorer.Options{Aim: explorer.AimAtNoViolation, Algorithm: alone.Algorithm}
	ordinary := spend(t, alone.System, o, corridorWork, nil).Effort.SampledMoves
	// The hunts of the two efforts take other paths, whose moves differ a little in their work.
	if ordinary == 0 || e.SampledMoves < ordinary*9/10 {
		t.Errorf("the fixed twin has %d sampled moves, and an ordinary effort %d", e.SampledMoves, ordinary)
	}
}

func TestALostActivityIsNoProductOfTheShrinking(t *testing.T) {
	longtest.RequireOrRace(t)
	isLoss := func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatLostActivity }
	for restsFrom, want := range map[int]bool{4: false, 41: true} {
		r := corridor{restsFrom: restsFrom}.mustProve(t)
		if got := slices.ContainsFunc(r.Fixed.Caveats, isLoss); got != want {
			t.Errorf("a fix that rests from room %d is proved with %v, and has the caveats %v", restsFrom, r.Proof.Lowered, r.Fixed.Caveats)
		}
	}
}

func TestTwinsNameTheSmallestSettingWithTheBug(t *testing.T) {
	longtest.RequireOrRace(t)
	got := corridor{wipedDoors: 14}.mustProve(t).Smallest
	if want := map[string]int{"rooms": 3, "max-wipes": 0}; got == nil || !maps.Equal(got.Lowered, want) || len(got.Flags) == 0 {
		t.Errorf("the smallest setting is %+v, want %v", got, want)
	}
	if r := exploreTwins(t, tallTwin(t, 3, true), tallTwin(t, 3, false)); r.Smallest != nil {
		t.Errorf("the bug needs the whole setting, but the smallest is %+v", r.Smallest)
	}
}

// twoSizes returns a twin with the sizes a and b, which are 1 or 2. Its first agent counts to a number that
// depends on them, and the broken one can fall on the way. The second agent serves if it is told to.
func twoSizes(t *testing.T, isBroken bool, top func(a, b int) int, serves func(a int) bool) explorer.Twin {
	params := []model.Param{{Name: "a", Default: 2, Min: 1, Max: 2, IsSize: true}, {Name: "b", Default: 2, Min: 1, Max: 2, IsSize: true}}
	algorithm := &model.Algorithm{Name: "two", Params: params, Make: func(c model.Config) model.System {
		a, b := c.Params["a"], c.Params["b"]
		serve := model.Action[int, int]{Name: "serve", Do: func(n int) (int, []model.Message[int], bool) { return 1, nil, n == 0 && serves(a) }}
		count := model.Action[int, int]{Name: "count", Do: func(n int) (int, []model.Message[int], bool) {
			if isBroken && n == 2 {
				return -1, nil, true
			}
			return n + 1, nil, n >= 0 && n < top(a, b)
		}}
		agent := func(action model.Action[int, int]) model.Node {
			return model.Of(scripted[int, int]{actions: []model.Action[int, int]{action}})
		}
		sys := systemOf(agent(count), agent(serve))
		sys.Properties = []model.Property{model.Always("stands", func(v model.View) error { return errorIf(floorOf(v) < 0) })}
		return sys
	}}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

func proveTwins(t *testing.T, broken, fixed explorer.Twin) *explorer.TwinsReport {
	t.Helper()
	r, err := explorer.ExploreTwinsWith(t.Context(), broken, fixed, explorer.Options{Effort: 1, Aim: explorer.AimAtHolds}, 200_000_000)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// With a=1, neither twin serves, so a proof there must not replace the one that has shown the loss.
func TestAKnownLossIsNotHiddenByAnotherSetting(t *testing.T) {
	longtest.RequireOrRace(t)
	top := func(a, b int) int {
		if a == 2 && b == 2 {
			return 1 << 30
		}
		return 10*a + b
	}
	r := proveTwins(t, twoSizes(t, true, top, func(a int) bool { return a == 2 }), twoSizes(t, false, top, func(int) bool { return false }))
	if !slices.ContainsFunc(r.Fixed.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatLostActivity }) {
		t.Errorf("the proof is %+v, with the caveats %v", r.Proof, r.Fixed.Caveats)
	}
}

func TestAFloorThatIsHarderThanTheWholeCostsNoProof(t *testing.T) {
	longtest.RequireOrRace(t)
	top := func(a, b int) int {
		if a == 2 && b == 2 {
			return 3000
		}
		return 1 << 30
	}
	never := func(int) bool { return false }
	if r := proveTwins(t, twoSizes(t, true, top, never), twoSizes(t, false, top, never)); r.Proof == nil {
		t.Errorf("after %v efforts, the fixed twin is %s", r.Fixed.Effort.Spent, r.Fixed.Verdict)
	}
}
