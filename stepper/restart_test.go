package stepper_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// sleeper is a caller whose countdown is on its disk.
type sleeper struct{ caller }

func (sleeper) Persist(wait model.Countdown) model.Countdown { return wait }

func (sleeper) Restart(_ model.ID, _ []model.ID, _ int, wait model.Countdown) (model.Countdown, []model.Message[string]) {
	return wait, nil
}

func TestSlowRestart(t *testing.T) {
	sys := model.System{
		Agents:  []model.Node{model.Of(sleeper{caller{calls: true}}), model.Of(sleeper{})},
		Restart: []model.ID{1, 2}, Budgets: map[model.Budget]int{model.Restarts: 2}, SlowRestarts: true, TimersLast: true,
	}
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	st, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ moves, next string }{
		{"{string;1->2}, Restart 1, Restart 2", "Restart 2"},
		{"Restart 1, Recover 2, Miss {string;1->2}", "Miss {string;1->2}"},
		{"Restart 1, Tick, Recover 2", "Restart 1"},
		{"Recover 1, Recover 2", "Recover 1"}, // the countdown does not run meanwhile
		{"Tick, Recover 2", "Tick"},
	} {
		choices, err := s.Moves(st)
		var labels []string
		for _, c := range choices {
			labels = append(labels, c.Label)
		}
		if got := strings.Join(labels, ", "); err != nil || got != step.moves {
			t.Fatalf("the moves are %q, %v; want %q", got, err, step.moves)
		}
		choice, err := stepper.Find(choices, step.next, "")
		if err != nil {
			t.Fatal(err)
		}
		st = choice.Next
	}
}
