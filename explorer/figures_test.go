package explorer_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/model"
)

// dozer wakes up at its first timeout, and gives up at its second.
type dozer struct{}

type doze struct{ Mode string }

func (dozer) Fresh(model.ID, []model.ID, int) (doze, []model.Message[int]) {
	return doze{"asleep"}, nil
}
func (dozer) Receive(d doze, _ model.Message[int]) (doze, []model.Message[int]) { return d, nil }

func (dozer) Actions() []model.Action[doze, int] {
	next := map[string]string{"asleep": "awake", "awake": "gone"}
	return []model.Action[doze, int]{{Name: "timeout", Kind: model.Timer, Do: func(d doze) (doze, []model.Message[int], bool) {
		return doze{next[d.Mode]}, nil, d.Mode != "gone"
	}}}
}

// The search computes the second timeout, but the budget never permits it.
func TestRolesHaveOnlyMovesThatWereMade(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(dozer{})}, Budgets: map[model.Budget]int{model.Timeouts: 1}}
	for name, o := range map[string]explorer.Options{
		"breadth first": {},
		"depth first":   {Search: explorer.DFS, MaxStates: 2},
		"random":        {Search: explorer.Random, MaxStates: 20},
	} {
		o.Graph = explorer.RoleGraph
		r, err := explorer.Explore(t.Context(), sys, o)
		if err != nil {
			t.Fatal(err)
		}
		roles := r.Diagram.Figures[0]
		var got []string
		for _, a := range roles.Arrows {
			got = append(got, a.Lines[0]+" → "+roles.Boxes[a.To].Title)
		}
		if want := []string{"start → asleep", "timeout → awake"}; !slices.Equal(got, want) || len(roles.Boxes) != 3 {
			t.Errorf("%s: the arrows are %q between %d boxes, want %q between 3", name, got, len(roles.Boxes), want)
		}
	}
}

// mountaineer climbs to a top, and can wave just below it.
type mountaineer struct{ top int }

type ascent struct {
	Height int
	Waves  bool
}

func (mountaineer) Fresh(model.ID, []model.ID, int) (a ascent, _ []model.Message[int]) { return a, nil }
func (mountaineer) Receive(a ascent, _ model.Message[int]) (ascent, []model.Message[int]) {
	return a, nil
}

func (m mountaineer) Actions() []model.Action[ascent, int] {
	return []model.Action[ascent, int]{
		{Name: "climb", Do: func(a ascent) (ascent, []model.Message[int], bool) {
			return ascent{Height: a.Height + 1}, nil, a.Height < m.top && !a.Waves
		}},
		{Name: "wave", Do: func(a ascent) (ascent, []model.Message[int], bool) {
			return ascent{a.Height, true}, nil, a.Height > 10 && a.Height == m.top-2
		}},
	}
}

// There are too many states for the pass that collects moves, and the path to the violation has no wave.
func TestRolesHaveMovesFarFromTheStart(t *testing.T) {
	longtest.Require(t)
	const top = 600
	low := model.Of(mountaineer{9})
	sys := model.System{
		Agents: []model.Node{model.Of(mountaineer{top}), low, low, low},
		Properties: []model.Property{model.Always("below", func(v model.View) error {
			if model.StateOf[ascent](v, 1).Height == top {
				return errors.New("at the top")
			}
			return nil
		})},
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{Graph: explorer.DefaultGraph, CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	arrows := r.Diagram.Figures[1].Arrows
	if !slices.ContainsFunc(arrows, func(a figure.Arrow) bool { return a.Lines[0] == "wave" }) {
		t.Errorf("the arrows lack the wave: %v", arrows)
	}
}
