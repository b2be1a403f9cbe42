package walk_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// keyed is an agent whose state is the number of a page.
type keyed struct{ pages []page }

type page struct{ Title string }

func (keyed) Fresh(model.ID, []model.ID, int) (int, []model.Message[string]) {
	return 0, []model.Message[string]{{To: 1, Body: "turn"}}
}

func (keyed) Receive(key int, _ model.Message[string]) (int, []model.Message[string]) {
	return key + 1, nil
}

// Present panics beyond the last page.
func (k keyed) Present(key int) any { return k.pages[key] }

func TestPresentStandsForTheState(t *testing.T) {
	for _, c := range []struct {
		pages []page
		want  string
	}{
		{[]page{{"one"}, {"two"}}, `Title: "one" → "two"`},
		{[]page{{"one"}}, `page{Title: "one"} → 1`},
	} {
		sys := model.System{Agents: []model.Node{model.Of(keyed{c.pages})}}
		s, err := stepper.New(&sys, 0)
		if err != nil {
			t.Fatal(err)
		}
		start, err := s.Start()
		if err != nil {
			t.Fatal(err)
		}
		moves, err := s.Moves(start)
		if err != nil || len(moves) != 1 {
			t.Fatalf("%d moves, %v", len(moves), err)
		}
		changes := walk.OfReplay(&sys, trace.Outcome{Stepper: s, Start: start, Made: moves}, nil).Steps[0].Details
		if !slices.Equal(changes, []string{`message: "turn"`, c.want}) {
			t.Errorf("the move is shown as %v, want %s", changes, c.want)
		}
	}
}

// A message is not called ignored if it changes what Present leaves out.
func TestChangeThatIsNotShown(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(keyed{[]page{{"same"}, {"same"}}})}}
	path := []trace.Step{{Label: model.Move{From: 1, To: 1, Body: "turn"}.Label()}}
	if got := along(&sys, path, "").Steps[0].Changes; !slices.Equal(got, []string{"changes fields that are not shown"}) {
		t.Errorf("the move is described as %q", got)
	}
}
