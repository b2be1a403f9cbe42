package property

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// tooLarge is a graph with more states than package fair supports. All its other methods panic.
type tooLarge struct{ Graph }

func (tooLarge) States() int { return fair.MaxStates + 1 }

// Properties of infinite runs stay undecided if there are too many states, and a note says why.
func TestRunsOfTooManyStates(t *testing.T) {
	sys := &model.System{
		Agents:     []model.Node{model.Of(idler{})},
		Properties: []model.Property{model.Eventually("done", func(model.View) bool { return true })},
	}
	caller, err := call.New(sys, call.DefaultLimit)
	if err != nil {
		t.Fatal(err)
	}
	c, err := NewChecker(global.System{Table: local.NewTable(sys, caller)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	note, err := c.CheckRuns(t.Context(), func(*global.Fairness) Graph { return tooLarge{} })
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(note, "properties of infinite runs are not evaluated: ") || !c.Properties[0].Undecided {
		t.Errorf("undecided is %t, and the note %q", c.Properties[0].Undecided, note)
	}
}

// idler does nothing.
type idler struct{}

func (idler) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (idler) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }
