package conform

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

// candidate is a state in which a node can be. Alternatives can look alike at first, so there can
// be several.
type candidate struct {
	*state
	moves []model.Move // those of the sequence, with the choices that lead to this state
}

// transitionOf returns the event of a step in the state of a candidate.
func (t *table) transitionOf(from candidate, s step) *transition {
	if from.state == s.from {
		return s.transition
	}
	return t.transition(from.state, s.event)
}

// resultsFrom returns the right results of a step. It returns false if one of the candidates does
// not take its event.
func (t *table) resultsFrom(candidates []candidate, s step) (all []*result, isPossible bool) {
	for _, from := range candidates {
		results := t.transitionOf(from, s).results
		if results == nil {
			return nil, false
		}
		all = append(all, results...)
	}
	return all, true
}

// advance returns the candidates after a step, in which the node has matched some results.
func (t *table) advance(candidates []candidate, s step, matching []*result) (after []candidate) {
	for _, from := range candidates {
		for _, r := range t.transitionOf(from, s).results {
			isKnown := slices.ContainsFunc(after, func(c candidate) bool { return c.state == r.to })
			if isKnown || !slices.Contains(matching, r) {
				continue
			}
			next := candidate{r.to, from.moves}
			if s.taken != nil && r.move.Choice != s.taken.move.Choice {
				next.moves = slices.Clone(from.moves)
				next.moves[s.end-1].Choice = r.move.Choice
			}
			after = append(after, next)
		}
	}
	return after
}

// mayHaveLeftBoundary reports whether a hidden choice can have taken the node beyond the system's
// boundary before the last step of a sequence. The model says nothing about what happens there.
func (r replayer) mayHaveLeftBoundary(s sequence, candidates []candidate) bool {
	if r.System().Boundary == nil || len(candidates) == 1 { // a single one is that of the run
		return false
	}
	return slices.ContainsFunc(candidates, func(c candidate) bool {
		p, err := r.repeat(run{s.start, c.moves[:s.last().end-1]})
		if err != nil || p.end().IsZero() {
			return false
		}
		isWithin, err := r.Within(p.end())
		return err == nil && !isWithin
	})
}
