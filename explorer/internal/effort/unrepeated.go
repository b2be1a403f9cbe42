package effort

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/model"
)

// A prover can meet a real violation and have no path to it. No proof can change that result, so
// the rest of the effort looks for the path: the sweeps end, the other provers and the smaller
// settings keep only the failing properties, and no strategy gives its slices away.

// showsRealViolations reports whether each violation in the search of an attempt is one of the
// system. Fewer faults only remove paths. But the messages in flight can then look different:
// without partitions, a set merges equal anonymous messages.
func (a *attempt) showsRealViolations(s *search.Search) bool {
	readsNetwork := s.Checker.AssumptionReadsNetwork || s.Checker.Any(func(p *property.Property) bool {
		return p.ReadsNetwork && p.Kind != model.KindSometimes
	})
	return !a.with.addsPaths() && !readsNetwork
}

// addUnrepeated records such a violation.
func (e *Effort) addUnrepeated(u verdict.Unrepeated) {
	if !e.found.IsUnrepeated(u.Property) {
		e.add(verdict.Findings{Unrepeated: []verdict.Unrepeated{u}})
	}
}

// DeservesWork reports whether provers should still work on a property. The search for any
// property can meet a panic.
func (e *Effort) DeservesWork(p model.Property) bool {
	return len(e.found.Unrepeated) == 0 || e.found.IsUnrepeated(p.Name) || e.found.IsUnrepeated(search.NoPanic)
}

// liftUnrepeated learns from the violations without a path that the effort of a rung has met.
//
// For the agents, a lower budget only disables moves, so a violation of safety stays one with all
// budgets restored. A lower size is declared to be correct, too. Any other violation needs its
// path; see Enlarge.
func (c *climber) liftUnrepeated(r *rung) {
	e := c.effort
	for _, u := range r.inner.found.Unrepeated {
		isOfRuns := slices.ContainsFunc(r.properties, func(p model.Property) bool { return p.Name == u.Property && !IsSafety(p) })
		u.Lowered = e.Space.SizesOf(r.Setting)
		lowersOnlySizes := len(u.Lowered) == len(r.Setting)
		keepsItsPath := !isOfRuns && !r.Setting.LowersAgents()
		mayBeStarved := isOfRuns && r.Setting.LowersTimeouts()
		switch {
		case lowersOnlySizes || keepsItsPath:
			e.addUnrepeated(u)
		case !mayBeStarved:
			r.addViolated(u.Property)
		}
	}
}
