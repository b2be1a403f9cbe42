package twins

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/hunt"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
)

// failure is a setting in which the broken twin violates the property.
type failure struct {
	lowered    smaller.Setting
	script     hunt.Script
	activities map[search.Activity]bool // on that path
}

// descend is the strategy that finds ever smaller settings in which the broken twin fails. It lowers one value at a time. Most attempts
// end with a search that finds nothing. So it goes through the values in rounds, each with four times the work for a search, and only
// until the fix has a proof.
func (c *check) descend(e *effort.Effort, t *effort.Turn, most search.Work) error {
	defer func() { c.isLowest = true }()
	d := &descent{check: c, turn: t, isSafe: map[string]bool{}}
	d.isWanted = func() bool {
		t.Unpaid = t.Work
		return t.Work < most && !c.hasBestProof(e) && !e.Findings().Fails()
	}
	for d.limit = effort.FirstDescent.Of(t.Unit); d.isWanted(); d.limit *= 4 {
		d.hasLackedWork = false
		if err := d.round(); err != nil {
			return err
		}
		// A proof with a new budget of timeouts is only a fallback, but not worth long searches for a better one.
		hasFallback := d.limit >= effort.LastDescent.Of(t.Unit) && c.hasProof(e)
		if !d.hasLackedWork || hasFallback {
			break
		}
	}
	t.Unpaid = t.Work
	return nil
}

// descent is the state of that strategy.
type descent struct {
	*check
	turn     *effort.Turn
	isWanted func() bool
	isSafe   map[string]bool // the settings that more work would not turn into failures

	limit         search.Work // of a search in this round
	hasLackedWork bool        // a search of this round has
}

// round lowers each value as far as it can.
func (d *descent) round() error {
	for _, axis := range d.broken.Space.Axes() {
		from := d.lowest()
		for d.isWanted() {
			next, isLower, err := d.lower(from, axis)
			if err != nil {
				return err
			}
			if !isLower {
				break
			}
			from = next
			if indexOf(d.failures, next.lowered) < 0 {
				d.failures = append(d.failures, next)
			}
		}
	}
	return nil
}

// lower returns a failure with a lower value on an axis. It first tries the lowest values that the known path fits, which costs almost
// nothing, and then searches the next lower one.
func (d *descent) lower(from failure, axis smaller.Axis) (_ failure, isLower bool, err error) {
	with := func(value int) smaller.Setting {
		setting := smaller.Setting{}
		maps.Copy(setting, from.lowered)
		setting[axis.Name] = value
		return setting
	}
	current, isLowered := from.lowered[axis.Name]
	if !isLowered {
		current = axis.Top
	}
	if moves := from.script.Len(); current > moves+1 { // the path cannot spend more of a budget, and hardly needs more of anything else
		for value := axis.Least; value <= moves; value++ {
			next, fails, err := d.try(d.turn, with(value), from.script, nil)
			if fails || err != nil {
				return next, fails, err
			}
		}
		if axis.IsBudget {
			return failure{}, false, nil
		}
	}
	for value := current - 1; value >= axis.Least; value-- {
		if d.isValid(with(value)) { // an algorithm can refuse some values, such as even ones
			return d.search(with(value), from.script)
		}
	}
	return failure{}, false, nil
}

// search is try with the work of this round. It searches no setting again that an earlier round has decided.
func (d *descent) search(setting smaller.Setting, script hunt.Script) (_ failure, fails bool, err error) {
	if i := indexOf(d.failures, setting); i >= 0 {
		return d.failures[i], true, nil
	}
	if d.isSafe[setting.String()] {
		return failure{}, false, nil
	}
	hasLackedWork := false
	found, fails, err := d.try(d.turn, setting, script, func(spent search.Work) bool {
		hasLackedWork = spent >= d.limit
		return !hasLackedWork && d.isWanted()
	})
	d.isSafe[setting.String()] = !fails && !hasLackedWork
	d.hasLackedWork = d.hasLackedWork || (hasLackedWork && !fails)
	return found, fails, err
}

func (c *check) isValid(setting smaller.Setting) bool {
	for _, space := range []*smaller.Space{c.broken.Space, c.fixed.Space} {
		if _, err := space.System(setting); err != nil || space.Check(setting) != nil {
			return false
		}
	}
	return true
}

// try reports whether the broken twin fails in a setting: by the moves of a script or, unless wants is nil, in an effort; see effort.Turn.Ask.
// A path on which the fixed twin fails, too, is a violation of that twin, or shows that the
// setting is too small for the algorithm.
func (c *check) try(t *effort.Turn, setting smaller.Setting, script hunt.Script, wants func(search.Work) bool) (_ failure, fails bool, err error) {
	if !c.isValid(setting) {
		return failure{}, false, nil
	}
	sys, _ := c.broken.Space.System(setting)
	s, err := t.Follow(&sys, c.checkedIn(c.broken), script)
	found, fails := c.failureIn(s, setting)
	if !fails && wants != nil && err == nil {
		var a *effort.Answer
		a, err = t.Ask(&sys, c.checkedIn(c.broken), schedule.AtViolation, wants)
		if err == nil {
			found, fails = c.failureIn(a.Shown, setting)
		}
		if err == nil && !fails && a.Spent > 0 {
			c.passed = append(c.passed, setting)
		}
	}
	if err != nil || !fails {
		return failure{}, false, fatal(err)
	}
	other, _ := c.fixed.Space.System(setting)
	s, err = t.Follow(&other, c.checkedIn(c.fixed), found.script)
	if err == nil && s.Violated() != "" && c.effort != nil {
		return found, false, c.effort.Enlarge(t, s, setting, found.script)
	}
	return found, err == nil && s.Violated() == "", fatal(err)
}

// tryAll is try with the scripts of some failures, from the last to the first, and then with a search of some work.
func (c *check) tryAll(t *effort.Turn, setting smaller.Setting, failures []failure, work search.Work) (_ failure, fails bool, err error) {
	for _, f := range slices.Backward(failures[1:]) {
		found, fails, err := c.try(t, setting, f.script, nil)
		if fails || err != nil {
			return found, fails, err
		}
	}
	return c.try(t, setting, failures[0].script, func(spent search.Work) bool { return spent < work })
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
