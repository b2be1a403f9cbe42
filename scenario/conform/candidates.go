package conform

import "slices"

// candidate is a state in which a node can be. Alternatives can look alike at first, so there can
// be several.
type candidate struct {
	*state
	choices *otherChoice // that lead to it; nil if they are those of the run
}

// otherChoice is an alternative that the run has not taken.
type otherChoice struct {
	move    int // an index into the run
	choice  string
	earlier *otherChoice
}

// detour is the beginning of a run, with other choices.
type detour struct {
	moves   int
	choices *otherChoice
}

// of returns the detour as a run of its own.
func (d detour) of(r run) run {
	r.moves = slices.Clone(r.moves[:d.moves])
	for c := d.choices; c != nil; c = c.earlier {
		if c.move < d.moves { // a node can have made the step after the detour
			r.moves[c.move].Choice = c.choice
		}
	}
	return r
}

// candidates has those of a node before its next step.
type candidates struct {
	present []candidate

	// past leads to the last state of each that is gone. One that differed or has
	// merged with another can still be the node's, if it was beyond the boundary.
	past []detour
}

// transitionOf returns the event of a step in the state of a candidate.
func (t *table) transitionOf(from candidate, s step) *transition {
	if from.state == s.from {
		return s.transition
	}
	return t.transition(from.state, s.event)
}

// resultsFrom returns the right results of a step. It returns false if one of the candidates does
// not take its event. An experiment with timers only drops such a candidate.
func (t *table) resultsFrom(present []candidate, s step) (all []*result, isPossible bool) {
	for _, from := range present {
		results := t.transitionOf(from, s).results
		if results == nil && !s.hasTimers {
			return nil, false
		}
		all = append(all, results...)
	}
	return all, all != nil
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
			all.past = append(all.past, detour{s.end - 1, from.choices})
		}
	}
	all.present = after
}

// after returns the candidate that a result of a step gives.
func (c candidate) after(s step, r *result) candidate {
	c.state = r.to
	if s.taken != nil && r.move.Choice != s.taken.move.Choice {
		c.choices = &otherChoice{s.end - 1, r.move.Choice, c.choices}
	}
	return c
}

// mayHaveLeftBoundary reports whether a hidden choice can have taken the node beyond the system's
// boundary before the last step of a sequence. The model says nothing about what happens there.
func (r replayer) mayHaveLeftBoundary(s sequence, all candidates) bool {
	if r.System().Boundary == nil {
		return false
	}
	detours := slices.Clone(all.past)
	for _, c := range all.present {
		detours = append(detours, detour{s.last().end - 1, c.choices})
	}
	return slices.ContainsFunc(detours, func(d detour) bool {
		if d.choices == nil { // the run itself stays within
			return false
		}
		p, err := r.repeat(d.of(s.run)) // it stops at the boundary
		if err != nil || p.end().IsZero() {
			return false
		}
		isWithin, err := r.Within(p.end())
		return err == nil && !isWithin
	})
}
