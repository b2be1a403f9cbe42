package figure

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
)

type idler[S any] struct{}

func (idler[S]) Fresh(model.ID, []model.ID, int) (s S, _ []model.Message[int]) { return s, nil }
func (idler[S]) Receive(s S, _ model.Message[int]) (S, []model.Message[int])   { return s, nil }

// checkPhases checks the source and the boxes of an agent that passes through some states.
func checkPhases[S any](t *testing.T, states []S, want ...string) {
	t.Helper()
	var moves []Transition
	for i := range len(states) - 1 {
		moves = append(moves, Transition{From: i, To: i + 1, Trigger: "next"})
	}
	agent := Agent{
		Starts: []Transition{{}},
		Local: func(state int) story.Local {
			return walk.LocalOf(model.Of(idler[S]{}), model.Local{State: states[state]})
		},
		Transitions: slices.Values(moves),
	}
	f := OfRoles("", []Agent{agent})
	got := f.Boxes[0].Cells[0].Lines
	for _, b := range f.Boxes[1:] {
		got = append(got, b.Title)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the phases of %v are %q, want %q", states, got, want)
	}
}

type account struct {
	Term, Holder int
	Waits        bool
	Value        string
	Light        colour
	Cases        any
	Timer        reading
	Step         int
	Retry        model.Countdown
}

type colour string

// reading is printed like the name of a constant, but is none.
type reading struct{ n int }

func (r reading) String() string { return []string{"low", "high"}[r.n] }

type (
	idle struct{}
	busy struct{ Jobs int }
)

type phased struct{ Role string }

func (phased) Phase() string { return "own" }

func TestPhases(t *testing.T) {
	const field = "phases guessed from the field "
	checkPhases(t, []account{{}, {}}, "phases not found: no field has few values", "running")
	checkPhases(t, []account{{Term: 1}, {Term: 2}}, field+"Term", "Term = 1", "Term = 2")
	checkPhases(t, []account{{}, {Term: 1, Holder: 3}, {Term: 2, Holder: 4}, {Term: 2}}, field+"Holder", "Holder = 0", "Holder ≠ 0")
	checkPhases(t, []account{{Value: "x"}, {Holder: 1, Value: "y", Waits: true}}, field+"Waits", "Waits", "not Waits")
	checkPhases(t, []account{{Light: "red"}, {Light: "green", Waits: true}}, field+"Light", "green", "red")
	checkPhases(t, []account{{Light: "red"}, {Light: "green", Step: 1}}, field+"Step", "Step = 0", "Step = 1")
	checkPhases(t, []account{{Value: "apple"}, {Value: "pear", Timer: reading{1}, Waits: true}}, field+"Waits", "Waits", "not Waits")
	checkPhases(t, []account{{Cases: idle{}}, {Cases: busy{1}, Waits: true}, {Cases: &busy{2}}}, field+"Cases", "busy", "idle")
	checkPhases(t, []phased{{"follower"}, {"leader"}}, "phases from the method Phase", "own")

	waiting := account{Waits: true}
	waiting.Retry.Start()
	checkPhases(t, []account{{}, waiting}, field+"Waits", "Waits", "not Waits")
	checkPhases(t, []account{{Waits: true}, waiting}, field+"Retry", "running", "stopped")

	var many []account
	for step := range maxPhases + 1 {
		many = append(many, account{Step: step})
	}
	checkPhases(t, many, field+"Step", "Step = 0", "Step ≠ 0")
}
