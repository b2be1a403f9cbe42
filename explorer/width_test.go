package explorer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/model"
)

const digitsOfSafe = 14

// noisySafe returns a system in which one agent calls open after it has guessed many digits in a row.
// Ten other agents have the same type of state, and keep changing it.
func noisySafe(open func() []model.Message[int], property model.Property) model.System {
	var guesses []model.Action[int, int]
	for digit := range 6 {
		guesses = append(guesses, model.Action[int, int]{Name: fmt.Sprint("guess ", digit), Do: func(right int) (int, []model.Message[int], bool) {
			switch {
			case digit != (5*right+1)%6:
				return 0, nil, true
			case right+1 == digitsOfSafe:
				return 0, open(), true
			}
			return right + 1, nil, true
		}})
	}
	turn := model.Action[int, int]{Name: "turn", Do: func(n int) (int, []model.Message[int], bool) { return (n + 1) % 4, nil, true }}
	noise := slices.Repeat([]model.Node{model.Of(scripted[int, int]{actions: []model.Action[int, int]{turn}})}, 10)
	return model.System{Agents: append([]model.Node{model.Of(scripted[int, int]{actions: guesses})}, noise...), Properties: []model.Property{property}}
}

func TestTheSearchByWidthFindsADeepPanicAmidNoise(t *testing.T) {
	for _, p := range []model.Property{
		always(func(model.View) bool { return true }),
		model.Eventually("it cannot judge this", func(model.View) bool { return true }),
	} {
		sys := noisySafe(func() []model.Message[int] { panic("it is open") }, p)
		r := spend(t, sys, explorer.Options{}, 20*littleWork, only(schedule.WithoutFaults))
		if r.Violation == nil || r.Violation.Moves > digitsOfSafe {
			t.Errorf("with %q, the violation is %+v", p.Name, r.Violation)
		}
	}
}

func TestTheSearchByWidthReturnsAnErrorOfAHandler(t *testing.T) {
	sys := noisySafe(func() []model.Message[int] { return []model.Message[int]{{To: 99}} }, always(func(model.View) bool { return true }))
	_, err := explorer.ExploreWithWork(t.Context(), sys, explorer.Options{}, 20*littleWork, only(schedule.WithoutFaults))
	if err == nil || !strings.Contains(err.Error(), "99") {
		t.Errorf("the error is %v", err)
	}
}
