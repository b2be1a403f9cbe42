package twins

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
)

// This file finds out whether the broken twin fails in a setting.

// failure is a setting in which the broken twin violates the property.
type failure struct {
	lowered    smaller.Setting
	script     hunt.Script
	activities map[search.Activity]bool // on that path
}

// trial is what was tried in a setting, so that nothing is tried twice.
type trial struct {
	paths     int         // the number of failures whose paths were tried
	work      search.Work // of the longest search
	isDecided bool        // a search has ended before its limit
}

func (c *check) trialOf(setting smaller.Setting) *trial {
	name := setting.String()
	if c.trials[name] == nil {
		c.trials[name] = &trial{}
	}
	return c.trials[name]
}

// byPaths returns the failure in a setting if one is known, or if the known paths or their variations
// lead to one.
func (c *check) byPaths(t *effort.Turn, setting smaller.Setting) (_ failure, fails bool, err error) {
	if i := indexOf(c.failures, setting); i >= 0 {
		return c.failures[i], true, nil
	}
	tried := c.trialOf(setting)
	untried := c.failures[tried.paths:]
	if len(untried) == 0 || tried.isDecided || !c.isValid(setting) {
		return failure{}, false, nil
	}
	tried.paths = len(c.failures)
	for _, f := range slices.Backward(untried) {
		found, fails, err := c.replay(t, setting, f.script)
		if fails || err != nil {
			return found, fails, err
		}
	}
	sys, _ := c.broken.Space.System(setting)
	s, err := t.Vary(&sys, c.checkedIn(c.broken), untried[len(untried)-1].script)
	return c.accept(t, setting, s, err)
}

// attempt describes a search of the broken twin.
type attempt struct {
	turn     *effort.Turn
	terms    schedule.Terms
	work     search.Work
	isWanted func() bool // it can end the search early, or be nil
}

// bySearch is byPaths by an effort, unless the setting has had one with as much work.
func (c *check) bySearch(setting smaller.Setting, a attempt) (_ failure, fails bool, err error) {
	if i := indexOf(c.failures, setting); i >= 0 {
		return c.failures[i], true, nil
	}
	tried := c.trialOf(setting)
	if !c.isValid(setting) {
		tried.isDecided = true
	}
	if tried.isDecided || a.work <= tried.work {
		return failure{}, false, nil
	}
	sys, _ := c.broken.Space.System(setting)
	isCut := false
	answer, err := a.turn.Ask(&sys, c.checkedIn(c.broken), a.terms, func(spent search.Work) bool {
		isCut = spent >= a.work || (a.isWanted != nil && !a.isWanted())
		return !isCut
	})
	tried.isDecided = !isCut && !a.turn.IsStopped()
	if err != nil {
		return failure{}, false, fatal(err)
	}
	tried.work = max(tried.work, answer.Spent)
	return c.accept(a.turn, setting, answer.Shown, nil)
}

// inProof is byPaths and then bySearch, for a setting in which the fix is proved. The searches that
// could end for the fixed twin can end for the broken twin, too, so the provers get most of the work.
func (c *check) inProof(setting smaller.Setting, a attempt) (_ failure, fails bool, err error) {
	found, fails, err := c.byPaths(a.turn, setting)
	if fails || err != nil {
		return found, fails, err
	}
	a.terms = schedule.ForStrategy(schedule.AtSmaller, a.turn.Unit)
	return c.bySearch(setting, a)
}

// replay is byPaths for the moves of one script.
func (c *check) replay(t *effort.Turn, setting smaller.Setting, script hunt.Script) (_ failure, fails bool, err error) {
	if !c.isValid(setting) {
		return failure{}, false, nil
	}
	sys, _ := c.broken.Space.System(setting)
	s, err := t.Follow(&sys, c.checkedIn(c.broken), script)
	return c.accept(t, setting, s, err)
}

// accept records the failure that a search of the broken twin has found, unless the search has returned an
// error. A path on which the fixed twin fails, too, is a violation of that twin, or shows that the setting
// is too small for the algorithm.
func (c *check) accept(t *effort.Turn, setting smaller.Setting, s *search.Search, ofSearch error) (_ failure, fails bool, err error) {
	found, fails := c.failureIn(s, setting)
	if ofSearch != nil || !fails {
		return failure{}, false, fatal(ofSearch)
	}
	fixed, _ := c.fixed.Space.System(setting)
	s, err = t.Follow(&fixed, c.checkedIn(c.fixed), found.script)
	switch {
	case err != nil:
		return failure{}, false, fatal(err)
	case s.Violated() != "" && c.effort != nil:
		return failure{}, false, c.effort.Enlarge(t, s, setting, found.script)
	case s.Violated() != "":
		return failure{}, false, nil
	}
	if indexOf(c.failures, setting) < 0 {
		c.failures = append(c.failures, found)
	}
	return found, true, nil
}

// keepsBug reports whether the broken twin is expected to fail in a setting: it does so there or,
// unless a search there has passed, in a smaller one.
func (c *check) keepsBug(setting smaller.Setting) bool {
	if c.trialOf(setting).work > 0 {
		return indexOf(c.failures, setting) >= 0
	}
	return slices.ContainsFunc(c.failures, func(f failure) bool { return setting.Includes(f.lowered) })
}

func (c *check) isValid(setting smaller.Setting) bool {
	for _, space := range []*smaller.Space{c.broken.Space, c.fixed.Space} {
		if _, err := space.System(setting); err != nil || space.Check(setting) != nil {
			return false
		}
	}
	return true
}

// fatal returns an error that must end the work. Others only make a setting useless; see effort.Effort.Excuse.
func fatal(err error) error {
	if err == effort.ErrStopped {
		return err
	}
	return hang(err)
}

// failureIn returns the violation of the property in a search, which can be nil. One that only a lowered budget of timeouts causes is none.
func (c *check) failureIn(s *search.Search, setting smaller.Setting) (_ failure, ok bool) {
	if s == nil {
		return failure{}, false
	}
	if c.property == search.NoPanic && s.Panic != nil {
		found := failure{lowered: setting, script: hunt.ScriptOfPanic(s)}
		if s.Starts != nil {
			found.activities = s.ActivitiesOf(s.PathToPanic())
		}
		return found, true
	}
	i := slices.IndexFunc(s.Checker.Properties, func(p property.Property) bool { return p.Name == c.property && p.Violated() })
	if i < 0 || effort.IsStarved(s, setting, c.property) {
		return failure{}, false
	}
	return failure{setting, hunt.ScriptOf(s, i), s.ActivitiesOf(s.PathOf(i))}, true
}

// begin lets the ladder begin at a failure, unless it begins below that.
func (c *check) begin(f failure) {
	switch {
	case c.addsBudget(f.lowered) && (c.fallback == nil || !f.lowered.Includes(c.fallback.lowered)):
		c.fallback = &f
	case !c.addsBudget(f.lowered) && !f.lowered.Includes(c.floor.lowered):
		c.floor, c.fallback = f, nil
	}
}
