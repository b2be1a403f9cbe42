package twins

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
)

// This file chooses the proof that a report names. The effort asks before it ends, so each search is
// made only once.

// assess returns the comparison of the twins in the best setting that has a proof and the bug. Its
// proof is nil if there is none. The error is that of a hang.
func (c *check) assess(whole *verdict.Findings, decision verdict.Decision) (*comparison, error) {
	if err := c.findBugInProofs(whole.Smaller, decision); err != nil {
		return nil, err
	}
	found := &comparison{decision: decision}
	if c.provesWhole(&decision) {
		found.choose(nil, c.failures[indexOf(c.failures, smaller.Whole())])
		return found, c.compare(found, whole)
	}
	// A loss can be due to a setting that is too small. But only a setting that includes it can show
	// that: in another, the broken twin may not do the lost work either.
	isUseless := func(s verdict.Smaller) bool {
		return !c.provesFix(s) || (c.lossy != nil && !s.Lowered.Includes(c.lossy))
	}
	if proofs := c.proofsByUse(slices.DeleteFunc(slices.Clone(whole.Smaller), isUseless)); len(proofs) > 0 {
		found.choose(&proofs[0], c.failures[indexOf(c.failures, proofs[0].Lowered)])
	}
	err := c.compare(found, whole)
	if found.hasLosses {
		c.lossy = found.proved.lowered
	}
	return found, err
}

// canCompareMore reports whether the twins have been compared for less than an effort.
func (c *check) canCompareMore() bool { return c.outside.Work-c.checked < c.fixed.Work }

// choose gives a comparison the proof in the setting of a failure. s is nil for the whole setting.
func (found *comparison) choose(s *verdict.Smaller, proved failure) {
	found.proof, found.proved = &Proof{Smaller: s, BrokenMoves: proved.script.Len()}, proved
}

// compare adds the caveats of a comparison.
func (c *check) compare(found *comparison, whole *verdict.Findings) error {
	err := c.compareSettings(c.outside, found, found.proved)
	if err == nil && found.proof != nil {
		err = c.compareProof(c.outside, found.proved, whole, found, c.bug.Findings.Evidence.Loops[c.property])
	}
	if err == errUnfinished {
		found.addUnfinished()
		return nil
	}
	return err
}

// findBugInProofs tries the broken twin in the settings in which the fix is proved, the best first,
// until it fails in one. The searches of one call get a third of an effort.
func (c *check) findBugInProofs(results []verdict.Smaller, decision verdict.Decision) error {
	before := c.outside.Work
	defer func() { c.checked += c.outside.Work - before }()
	hadProof := slices.ContainsFunc(results, c.provesFix)
	fails := func(setting smaller.Setting) (bool, error) {
		left := effort.BugChecks.Of(c.broken.Work) - (c.outside.Work - before)
		found, fails, err := c.inProof(setting, attempt{turn: c.outside, work: left / 2})
		if fails && !hadProof {
			c.begin(found)
		}
		return fails, hang(err)
	}
	if decision.Proves(c.property) { // the bug can have been found in a smaller size
		if found, err := fails(smaller.Whole()); found || err != nil {
			return err
		}
	}
	for _, s := range c.proofsByUse(results) {
		if found, err := fails(s.Lowered); found || err != nil {
			return err
		}
	}
	return nil
}

// markSettings notes in which proved settings the broken twin fails. A report names the largest, so it
// tries the known paths there.
func (c *check) markSettings(results []verdict.Smaller) error {
	for _, s := range c.largestProofs(results) {
		if _, _, err := c.byPaths(c.outside, s.Lowered); hang(err) != nil {
			return err
		}
	}
	for i, s := range results {
		results[i].ShowsBug = c.provesFix(s)
	}
	return nil
}

// proofsByUse returns the results that prove the fix, the best first. Of equally useful ones,
// each precedes those that it includes.
func (c *check) proofsByUse(results []verdict.Smaller) []verdict.Smaller {
	proofs := slices.DeleteFunc(slices.Clone(results), func(s verdict.Smaller) bool { return !s.Decision.Proves(c.property) })
	below := func(s verdict.Smaller) (n int) {
		for _, other := range results {
			if s.Lowered.Includes(other.Lowered) {
				n++
			}
		}
		return n
	}
	slices.SortStableFunc(proofs, func(a, b verdict.Smaller) int {
		return cmp.Or(c.byUse(a, b), cmp.Compare(below(b), below(a)), cmp.Compare(b.States, a.States))
	})
	return proofs
}

// largestProofs is proofsByUse without the settings that another includes.
func (c *check) largestProofs(results []verdict.Smaller) []verdict.Smaller {
	return smaller.Largest(c.proofsByUse(results), func(s verdict.Smaller) smaller.Setting { return s.Lowered })
}

// byUse orders proofs: those without a new budget of timeouts first, and then those that lack the fewest
// kinds of fault.
func (c *check) byUse(a, b verdict.Smaller) int {
	if x, y := c.addsBudget(a.Lowered), c.addsBudget(b.Lowered); x != y {
		if y {
			return -1
		}
		return 1
	}
	return cmp.Compare(len(a.LacksFaults), len(b.LacksFaults))
}
