package search

import (
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/trace"
)

// Directly calls a function with the rules without any shortcut, and again whenever the service shows a new
// feature. An error means that the test cannot be checked.
func (t *Test) Directly(f func(r *rules.Rules)) error {
	for restarts := 0; ; restarts++ {
		r := t.directRules()
		f(r)
		if err := r.Table.Err(); !errors.Is(err, history.ErrStale) || restarts == maxRestarts {
			return err
		}
	}
}

// BoundedMoves returns the function that lists the moves of the complete search.
func (t *Test) BoundedMoves(r *rules.Rules) func(*rules.State) []rules.Move {
	b := t.Bounds.On(r, bounds.FineClock)
	return func(s *rules.State) []rules.Move { return b.Moves(nil, s) }
}

// Follow returns the moves of a path of the test's system. If one is not possible, it stops there, and also
// returns the names of the possible ones.
func (t *Test) Follow(r *rules.Rules, path []trace.Step) (made []rules.Move, possible []string) {
	s := r.Start()
	for _, step := range path {
		name := servicetest.MoveName(step.Label)
		moves, names := t.namedMoves(r, s, name)
		i := slices.Index(names, name)
		if i < 0 {
			return made, names
		}
		made = append(made, moves[i])
		s = r.Apply(s, moves[i])
	}
	return made, nil
}

// namedMoves returns the moves of a state with their names. If a name has a span, that is among them.
func (t *Test) namedMoves(r *rules.Rules, s *rules.State, wanted string) (moves []rules.Move, names []string) {
	for m, next := range t.Bounds.On(r, bounds.FineClock).Every(s, story.TimeMoves(s, wanted)) {
		moves = append(moves, m)
		names = appendName(names, r, s, m, next)
	}
	return moves, names
}

// appendName appends the name of a move to those of the earlier moves of its state.
func appendName(names []string, r *rules.Rules, s *rules.State, m rules.Move, next *rules.State) []string {
	name, suffix := story.Name(r, s, m, next), ""
	if s.Pause.Over {
		suffix = story.AfterTheEnd
	}
	unique := name + suffix
	for k := 2; slices.Contains(names, unique); k++ {
		unique = fmt.Sprintf("%s (case %d)%s", name, k, suffix)
	}
	return append(names, unique)
}

// Judge executes moves directly, and returns their violation of one of some properties, or nil. Without
// names, any property counts.
func (t *Test) Judge(moves []rules.Move, properties []string) (*explorer.Violation, error) {
	return t.verdictOf(t.directMonitor(t.directRules(), properties, 0).Follow(moves), properties)
}

// verdictOf returns the violation of a stored path, or nil.
func (t *Test) verdictOf(e *judge.Execution, properties []string) (*explorer.Violation, error) {
	all := t.newJudge(0)
	for _, name := range properties {
		if !all.Has(name) {
			return nil, fmt.Errorf(`the test no longer has the property %q: if it was renamed, change "property" in the path, or Options.Properties`, name)
		}
	}
	err := t.refusalOf(e)
	if err != nil || e.Violated() == "" {
		return nil, err
	}
	return violationOf(e), nil
}
