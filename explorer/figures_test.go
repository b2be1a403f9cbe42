package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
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
