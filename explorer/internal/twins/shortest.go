package twins

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/model"
)

// The first path of a broken twin is often that of a hunt. A search of a smaller setting can find a
// much shorter one, which is usually possible in the larger settings, too.

// shortenPaths gives a result the shortest known paths: in the setting of the bug, and in that of
// the proof.
func (c *check) shortenPaths(proved failure, r *Result) error {
	t, bug, known := c.outside, c.bug, slices.Clone(c.failures)
	shortest, s, err := c.shortest(t, bug.Shown.Sys.Model, bug.Shown.Checker.Checked(), c.failures[0], known)
	if s != nil {
		r.ShorterBug = new(*bug)
		r.ShorterBug.Shown = s
		r.ShorterBug.Findings = bug.Findings.WithViolationsOf(verdict.Of(s, false))
	}
	if err != nil || r.Proof == nil {
		return err
	}
	sys, _ := c.broken.Space.System(proved.lowered) // the broken twin has failed there
	shortest, _, err = c.shortest(t, &sys, c.checkedIn(c.broken), proved, append(known, shortest))
	r.Proof.BrokenMoves = shortest.script.Len()
	return err
}

// shortest follows the shorter paths of others in the system of a failure. It returns the best
// failure and, unless that is the given one, its search.
func (c *check) shortest(t *effort.Turn, sys *model.System, checked []model.Property, best failure, others []failure) (failure, *search.Search, error) {
	var shown *search.Search
	for _, other := range slices.Backward(others) {
		if other.script.Len() >= best.script.Len() {
			continue
		}
		s, err := t.Follow(sys, checked, other.script)
		if hang(err) != nil {
			return best, nil, err
		}
		found, fails := c.failureIn(s, best.lowered)
		if fails && violatedIn(s) == c.property && found.script.Len() < best.script.Len() {
			best, shown = found, s
		}
	}
	return best, shown, nil
}
