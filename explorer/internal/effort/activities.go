package effort

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// OverApproximations returns the over-approximations of a system that keep its budget of restarts
// and its clocks, the most relaxed first.
func OverApproximations(sys *model.System) (all []*model.System) {
	for _, with := range refinements(sys, true) {
		if !with.anyRestarts && !with.anyTime {
			all = append(all, relax(*sys, with, noticed{}))
		}
	}
	return all
}

// PathsTo searches a system for at most some work, and returns a path to each goal that it reaches.
// A goal is reached by a move with an activity for which it returns true. The search is symbolic
// for a plain system. Others are often endless, where only a search breadth first finds what is near.
func (t *Turn) PathsTo(sys *model.System, goals []func(search.Activity) bool, work search.Work) (paths []hunt.Script, err error) {
	r := symbolic.Result{Ending: symbolic.Uncovered}
	s, err := t.Search(Task{System: sys, Work: work, Explore: func(s *search.Search) (err error) {
		_, err = s.Begin()
		if err != nil || !symbolic.IsPlain(s) {
			return s.Finish(err)
		}
		r, err = symbolic.Explore(s, symbolic.Options{Goals: goalsIn(s, goals)})
		return err
	}})
	if err != nil {
		return nil, err
	}
	for _, moves := range r.Hints {
		paths = append(paths, hunt.ScriptOfPath(s, global.Path{Moves: moves}))
	}
	if r.Ending != symbolic.Uncovered {
		return paths, nil
	}
	s, err = t.Search(Task{System: sys, Work: work})
	if err != nil || s.Found == nil {
		return nil, err
	}
	for _, isMet := range goalsIn(s, reachedBy(s, goals)) {
		path, isFound := storedPathTo(s, isMet)
		if isFound {
			paths = append(paths, hunt.ScriptOfPath(s, path))
		}
	}
	return paths, nil
}

// goalsIn returns, for each goal, a function that recognizes the moves of a search which reach it.
func goalsIn(s *search.Search, goals []func(search.Activity) bool) (ofMoves []func(global.Move) bool) {
	type step struct {
		agent  int
		effect *local.Effect
	}
	known := map[step][]search.Activity{} // most moves share their effects, whose messages must be decoded
	activitiesOf := func(m global.Move) []search.Activity {
		key := step{m.Agent, m.Effect}
		activities, isKnown := known[key]
		if !isKnown {
			activities = s.ActivitiesOfMove(m)
			for _, a := range activities {
				if a.Agent == 0 { // a set forgets the sender of an anonymous message, and a queue does not
					a.Agent = model.ID(m.Agent + 1)
					activities = append(activities, a)
				}
			}
			known[key] = activities
		}
		return activities
	}
	for _, isGoal := range goals {
		ofMoves = append(ofMoves, func(m global.Move) bool { return slices.ContainsFunc(activitiesOf(m), isGoal) })
	}
	return ofMoves
}

// reachedBy returns those goals that a search can have reached, so that no pass looks for others.
func reachedBy(s *search.Search, goals []func(search.Activity) bool) []func(search.Activity) bool {
	seen := slices.Collect(maps.Keys(s.Activities())) //tidy:unordered any one suffices
	for _, a := range seen {
		if a.Agent == 0 { // any agent can have sent an anonymous message
			for i := range s.Sys.Agents {
				a.Agent = model.ID(i + 1)
				seen = append(seen, a)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(goals), func(isGoal func(search.Activity) bool) bool { return !slices.ContainsFunc(seen, isGoal) })
}

// storedPathTo returns a shortest path through the stored states of a search whose last move meets
// a goal. The order within a level is not defined, so it takes the smallest state with such a move.
func storedPathTo(s *search.Search, isMet func(global.Move) bool) (path global.Path, isFound bool) {
	var before global.State
	var last global.Move
	var level int
	var moves []global.Move
	visit := func(f *global.State, depth int, _ bool) {
		if isFound && depth > level {
			s.Abandon()
			return
		}
		moves, _ = s.Sys.MovesOfSteps(moves, *f) // an error means that the search ended before this state
		s.SpendOnMoves(f, len(moves))
		i := slices.IndexFunc(moves, isMet)
		if i < 0 {
			return
		}
		if !isFound || s.Sys.Compare(*f, before) < 0 {
			before, last, level = f.Clone(), moves[i], depth
			isFound = true
		}
	}
	s.Pass(0, func() { s.Found.Expanded(visit) })
	if isFound {
		path = s.Sys.Before(s.Found.PathTo(before, level), last)
		path.Moves = append(path.Moves, last)
	}
	return path, isFound
}
