package explorer_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// tallTwin has one agent that climbs some floors. A broken one falls on the third.
func tallTwin(t *testing.T, floors int, isBroken bool) explorer.Twin {
	size := model.Param{Name: "floors", Default: floors, Min: 1, Max: floors, IsSize: true}
	algorithm := &model.Algorithm{Name: "tower", Params: []model.Param{size}, Make: func(c model.Config) model.System {
		sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](c.Params["floors"])}))
		sys.Properties = []model.Property{model.Always("stands", func(v model.View) error { return errorIf(floorOf(v) == 3 && isBroken) })}
		return sys
	}}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

func TestTheAllowanceOfAFixGoesToTheWholeProof(t *testing.T) {
	longtest.Require(t)
	const floors = 18_000
	var announced []string
	o := explorer.Options{Effort: 1, Aim: explorer.AimAtHolds, Progress: func(p explorer.Progress) {
		if p.Proved != "" {
			announced = append(announced, p.Proved)
		}
	}}
	r, err := explorer.ExploreTwinsWith(t.Context(), tallTwin(t, floors, true), tallTwin(t, floors, false), o, 8*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	if r.Proof == nil || len(r.Proof.Lowered) > 0 || r.Fixed.Effort.Spent <= 1 {
		t.Errorf("after %v efforts, the proof is %+v", r.Fixed.Effort.Spent, r.Proof)
	}
	if len(announced) != 1 || !strings.Contains(announced[0], "floors=") {
		t.Errorf("the progress has announced %q", announced)
	}
}

// mazeTwin fails after 9 steps through the first door. With all its 10 doors, no search finds them,
// but any 20 steps fail, too.
func mazeTwin(t *testing.T, isBroken bool) explorer.Twin {
	type walk struct{ Steps, Doors int }
	size := model.Param{Name: "wide", Default: 1, Max: 1, IsSize: true}
	algorithm := &model.Algorithm{Name: "maze", Params: []model.Param{size}, Make: func(c model.Config) model.System {
		wide := c.Params["wide"]
		var actions []model.Action[walk, int]
		for door := range 1 + 9*wide {
			actions = append(actions, model.Action[walk, int]{Name: fmt.Sprint("door ", door), Do: func(s walk) (walk, []model.Message[int], bool) {
				return walk{s.Steps + 1, 10*s.Doors + door + 1}, nil, s.Steps < 19+wide
			}})
		}
		sys := systemOf(model.Of(scripted[walk, int]{actions: actions}))
		sys.Properties = []model.Property{model.EachAgent("inside", func(_ model.ID, s walk) error {
			isOutside := s == walk{9, 111_111_111} || s.Steps == 20
			return errorIf(isOutside && isBroken)
		})}
		return sys
	}}
	sys, err := algorithm.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return explorer.Twin{System: sys, Algorithm: algorithm}
}

func TestTwinsShowTheShortestPathThatTheyKnow(t *testing.T) {
	longtest.RequireOrRace(t)
	first := 0
	o := explorer.Options{Effort: 1, Progress: func(p explorer.Progress) {
		if p.Broken != nil {
			first = p.Broken.Violation.Moves
		}
	}}
	r, err := explorer.ExploreTwinsWith(t.Context(), mazeTwin(t, true), mazeTwin(t, false), o, 8*littleWork)
	if err != nil {
		t.Fatal(err)
	}
	if v := r.Broken.Violation; first != 20 || v.Moves != 9 || len(v.Path) != 9 {
		t.Errorf("the first path has %d moves, and the reported one %d", first, v.Moves)
	}
}

func TestTheWholeProofOfAFixLeavesTimeForTheSmallerOne(t *testing.T) {
	longtest.Require(t)
	const floors = 18_000
	o := explorer.Options{Effort: 1, Aim: explorer.AimAtHolds, MaxTime: time.Hour, Progress: func(p explorer.Progress) {
		if p.Proved != "" {
			<-time.After(21 * time.Minute)
		}
	}}
	synctest.Test(t, func(t *testing.T) {
		r, err := explorer.ExploreTwinsWith(t.Context(), tallTwin(t, floors, true), tallTwin(t, floors, false), o, 8*littleWork)
		if err != nil {
			t.Fatal(err)
		}
		hasNote := strings.Contains(strings.Join(r.Fixed.Notes, "\n"), "after a third of the time limit")
		if r.Proof == nil || len(r.Proof.Lowered) == 0 || !hasNote {
			t.Errorf("the proof is %+v, with the notes %q", r.Proof, r.Fixed.Notes)
		}
	})
}
