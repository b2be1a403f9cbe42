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

// candidates has those of a node before its next step.
type candidates struct {
	present []candidate

	// past has the moves of those that are gone, up to their last state. One that differed or has
	// merged with another can still be the node's, if it was beyond the boundary.
	past [][]model.Move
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
func (t *table) resultsFrom(present []candidate, s step) (all []*result, isPossible bool) {
	for _, from := range present {
		results := t.transitionOf(from, s).results
		if results == nil {
			return nil, false
		}
		all = append(all, results...)
	}
	return all, true
}

// advance updates the candidates by a step, in which the node has matched some results.
func (t *table) advance(all *candidates, s step, matching []*result) {
	var after []candidate
	for _, from := range all.present {
		count := len(after)
		for _, r := range t.transitionOf(from, s).results {
			isKnown := slices.ContainsFunc(after, func(c candidate) bool { return c.state == r.to })
			if !isKnown && slices.Contains(matching, r) {
				after = append(after, from.after(s, r))
			}
		}
		if len(after) == count {
			all.past = append(all.past, from.moves[:s.end-1])
		}
	}
	all.present = after
}

// after returns the candidate that a result of a step gives.
func (c candidate) after(s step, r *result) candidate {
	c.state = r.to
	if s.taken != nil && r.move.Choice != s.taken.move.Choice {
		c.moves = slices.Clone(c.moves)
		c.moves[s.end-1].Choice = r.move.Choice
	}
	return c
}

// mayHaveLeftBoundary reports whether a hidden choice can have taken the node beyond the system's
// boundary before the last step of a sequence. The model says nothing about what happens there.
func (r replayer) mayHaveLeftBoundary(s sequence, all candidates) bool {
	hasOnlyTheRun := len(all.present) == 1 && len(all.past) == 0
	if r.System().Boundary == nil || hasOnlyTheRun {
		return false
	}
	runs := slices.Clone(all.past)
	for _, c := range all.present {
		runs = append(runs, c.moves[:s.last().end-1])
	}
	return slices.ContainsFunc(runs, func(moves []model.Move) bool {
		p, err := r.repeat(run{s.start, moves}) // it stops at the boundary
		if err != nil || p.end().IsZero() {
			return false
		}
		isWithin, err := r.Within(p.end())
		return err == nil && !isWithin
	})
}
