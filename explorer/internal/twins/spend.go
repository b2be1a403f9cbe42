package twins

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// This file leads the effort of the fixed twin through its phases. Package schedule has their limits.

// spend runs the effort of the fixed twin. The search for smaller failures is paid by the broken twin, up to an amount of work.
func (c *check) spend(x *effort.Session, forDescent search.Work) (*effort.Answer, error) {
	e := x.Begin(c.question(forDescent))
	c.effort = e
	failure := c.runPhases(e)
	answer, err := e.End()
	c.effort = nil
	if failure != nil || err != nil {
		return nil, cmp.Or(err, failure)
	}
	return answer, nil
}

// question adds the strategies of twins to those of the fixed twin.
func (c *check) question(forDescent search.Work) effort.Question {
	followBug := func(e *effort.Effort, t *effort.Turn) error { return e.Confirm(t, c.failures[0].script) }
	descend := func(e *effort.Effort, t *effort.Turn) error { return c.descend(e, t, forDescent) }

	q := c.fixed.Question
	q.IsFix = true
	hasOthers := slices.ContainsFunc(q.Properties, func(p model.Property) bool { return p.Kind != model.KindSometimes && p.Name != c.property })
	if !hasOthers { // the settings of the fix have all that it would search
		q.Strategies = slices.DeleteFunc(slices.Clone(q.Strategies), func(s effort.Strategy) bool { return s.Kind == schedule.SmallerSearch })
	}
	q.Strategies = slices.Concat([]effort.Strategy{{Kind: schedule.OtherTwin, Run: followBug}}, q.Strategies, []effort.Strategy{
		{Kind: schedule.SmallerFailures, Run: descend},
		{Kind: schedule.SmallerFixes, Run: c.prove},
	})
	q.IsUnfinished = func(e *effort.Effort) bool { return !c.hasProved && !c.hasProof(e) }
	return q
}

// runPhases returns the error of user code that has not returned in a search outside the effort.
func (c *check) runPhases(e *effort.Effort) error {
	if err := c.proveAnySetting(e); err != nil {
		return err
	}
	for phase := range e.Schedule.BetterProofs(func() search.Work { return c.outside.Unpaid }) {
		c.improve(e, phase, nil)
	}
	c.sample(e)
	return c.removeDoubts(e)
}

// sample looks for a violation of the fixed twin in the whole setting. Beyond the least sample, it leaves
// time for the comparison of the twins.
func (c *check) sample(e *effort.Effort) {
	e.Run(e.Schedule.LeastSample(), nil)
	for _, phase := range e.Schedule.SampleOfFix() {
		hasMore := e.Run(phase, func() bool { return e.Decision().IsFinal || !c.fixed.HasTime() })
		if hasMore && !e.HasReached(phase) && !e.Decision().IsFinal {
			e.Note("the sample of the fixed twin has ended early, after a third of the time limit: a higher limit can get further")
		}
	}
}

// proveAnySetting spends the work of the effort, and then its extensions until the fix has a proof.
func (c *check) proveAnySetting(e *effort.Effort) error {
	phases := e.Schedule.Extensions()
	e.Run(phases[0], func() bool {
		c.announceProof(e)
		return false
	})
	for i, extension := range phases[1:] {
		if !e.HasReached(phases[i]) {
			break
		}
		if !c.hasProof(e) && !e.Findings().Fails() {
			if err := c.findBugInProofs(e.Findings().Smaller, *e.Decision()); err != nil {
				return err
			}
		}
		e.Run(extension, func() bool { return c.hasProof(e) })
	}
	c.announceProof(e)
	return nil
}

// improve runs a phase that is for a better proof, until the whole setting has one, or until isDone
// returns true, which can be nil. It leaves time for the rest of the check.
func (c *check) improve(e *effort.Effort, phase schedule.Phase, isDone func() bool) {
	lacksTime := false
	e.Run(phase, func() bool {
		if e.HasReached(phase) || e.Decision().Proves(c.property) || (isDone != nil && isDone()) {
			return true
		}
		lacksTime = !c.fixed.HasTime()
		return lacksTime
	})
	if lacksTime && c.hasAnnounced {
		e.Note("the attempt to prove the whole setting has ended early, after a third of the time limit: a higher limit can get further")
	}
}

// removeDoubts goes on if the test would fail, or if the setting of the proof may be too small for
// the fixed twin to do all its work.
func (c *check) removeDoubts(e *effort.Effort) error {
	if e.Findings().Fails() || e.Decision().Proves(c.property) {
		return nil
	}
	found, err := c.assess(e.Findings(), *e.Decision())
	if err != nil {
		return err
	}
	if found.proof == nil {
		e.Run(e.Schedule.RefundOfProvers(), func() bool { return e.Decision().Proves(c.property) })
		return nil
	}
	if found.hasLosses {
		known := len(e.Findings().Smaller)
		c.improve(e, e.Schedule.LargerProofs(), func() bool {
			if results := len(e.Findings().Smaller); results > known {
				known = results
				found, err = c.assess(e.Findings(), *e.Decision())
			}
			return err != nil || !found.hasLosses || !c.canCompareMore()
		})
	}
	if err == nil && c.wouldFail(e, found) {
		c.improve(e, e.Schedule.LastProof(), nil)
	}
	return err
}

// wouldFail reports whether a test would fail although the fix has a proof.
func (c *check) wouldFail(e *effort.Effort, found *comparison) bool {
	return e.HasDoubts() || slices.ContainsFunc(found.caveats, c.outside.FailsTest)
}

// announceProof tells of a proof in a smaller setting, if there is one, and none of the whole.
func (c *check) announceProof(e *effort.Effort) {
	if c.hasAnnounced || e.Findings().Fails() || e.Decision().Proves(c.property) {
		return
	}
	results := e.Findings().Smaller
	if i := slices.IndexFunc(results, c.provesFix); i >= 0 {
		c.hasAnnounced = true
		c.fixed.Announce(results[i].Lowered)
	}
}

// prove is the strategy that searches the fixed twin from the floor upward. A new budget of
// timeouts is only a fallback.
func (c *check) prove(e *effort.Effort, t *effort.Turn) error {
	defer func() { c.hasProved = true }()
	space := c.fixed.Space
	starts := func() ([]smaller.Start, bool) {
		starts := []smaller.Start{{Setting: c.floor.lowered, Rank: 1, FaultsFirst: true}}
		switch {
		case c.fallback == nil || c.hasBestProof(e):
		case !c.hasProof(e): // any proof is better than none, so the cheaper one goes first
			starts = append(starts, smaller.Start{Setting: c.fallback.lowered, Rank: 1})
		default:
			starts = append(starts, smaller.Start{Setting: c.fallback.lowered, Rank: effort.FallbackRank})
		}
		return append(starts, smaller.Start{Setting: space.WithAllTimeouts().Lowest(), Rank: effort.PilotRank}), !c.isLowest
	}
	return e.ProveFix(t, effort.Goal{
		Properties: c.checkedIn(c.fixed),
		Starts:     starts,
		Needs:      func(next smaller.Setting) schedule.Needs { return c.needs(e, next) },
		Counts:     c.keepsBug,
		IsDone: func() bool {
			failsOtherwise := e.Findings().Fails() && !slices.ContainsFunc(c.checkedIn(c.fixed), e.DeservesWork)
			return failsOtherwise || c.provesWhole(e.Decision())
		},
	})
}

// needs says what a proof would add in a setting that includes the floor.
func (c *check) needs(e *effort.Effort, next smaller.Setting) schedule.Needs {
	space := c.fixed.Space
	saysAsMuch := func(s verdict.Smaller) bool {
		hasFaults := space.LackingFaults(s.Lowered) <= space.LackingFaults(next)
		return hasFaults && s.Decision.Proves(c.property) && s.Lowered.Includes(c.floor.lowered)
	}
	isProof := func(s verdict.Smaller) bool { return s.Decision.Proves(c.property) && c.keepsBug(s.Lowered) }
	results := e.Findings().Smaller
	return schedule.Needs{LacksProof: !slices.ContainsFunc(results, isProof), LacksBasics: !slices.ContainsFunc(results, saysAsMuch)}
}
