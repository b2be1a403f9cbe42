package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// OverApproximations returns the over-approximations of a system that keep its budget of restarts,
// the most relaxed first.
func OverApproximations(sys *model.System) (all []*model.System) {
	for _, with := range refinements(sys, true) {
		if !with.anyRestarts {
			all = append(all, relax(*sys, with, noticed{}))
		}
	}
	return all
}

// PathsTo searches a system symbolically, for at most some work, and returns a path to each goal
// that it reaches. A goal is reached by a move with an activity for which it returns true.
func (t *Turn) PathsTo(sys *model.System, goals []func(search.Activity) bool, work search.Work) (paths []hunt.Script, err error) {
	_, err = t.Search(Task{System: sys, Work: work, Explore: func(s *search.Search) error {
		var o symbolic.Options
		for _, isGoal := range goals {
			o.Goals = append(o.Goals, func(m global.Move) bool { return slices.ContainsFunc(s.ActivitiesOfMove(m), isGoal) })
		}
		r, err := symbolic.Explore(s, o)
		for _, moves := range r.Hints {
			paths = append(paths, hunt.ScriptOfPath(s, global.Path{Moves: moves}))
		}
		return err
	}})
	return paths, err
}
