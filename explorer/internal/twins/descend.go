package twins

import (
	"math"

	"github.com/caulk-go/caulk/explorer/internal/effort"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// descend is the strategy that finds ever smaller settings in which the broken twin fails. It lowers one
// value at a time. It first varies the known path, which costs almost nothing, and then makes rounds of
// searches. Most of them find nothing, so each round has four times the work for one, and the rounds end
// when the fix has a proof.
func (c *check) descend(e *effort.Effort, t *effort.Turn, most search.Work) error {
	defer func() { c.isLowest = true }()
	d := &descent{check: c, effort: e}
	d.turn, d.terms = t, schedule.ForStrategy(schedule.AtViolation, t.Unit)
	d.terms.WalksLead = c.bug.FoundBy == schedule.DirectWalks.String()
	d.isWanted = func() bool {
		t.Unpaid = t.Work
		return t.Work < most && !c.hasBestProof(e) && !e.Findings().Fails()
	}
	err := d.shrink()
	for d.work = effort.FirstDescent.Of(t.Unit); err == nil && d.isWanted(); d.work *= 4 {
		d.canGoOn = false
		err = d.round()
		// A proof with a new budget of timeouts is only a fallback, but not worth long searches for a better one.
		hasFallback := d.work >= effort.LastDescent.Of(t.Unit) && c.hasProof(e)
		if !d.canGoOn || hasFallback {
			break
		}
	}
	t.Unpaid = t.Work
	return err
}

// descent is the state of that strategy.
type descent struct {
	*check
	attempt // of this round
	effort  *effort.Effort
	canGoOn bool // this round has left a setting open
}

// shrink lowers each value as far as the known paths and their variations allow. A path that has become
// shorter on the way can need less of the earlier values, too.
func (d *descent) shrink() error {
	for moves := math.MaxInt; d.floor.script.Len() < moves; {
		moves = d.floor.script.Len()
		for _, axis := range d.broken.Space.Axes() {
			if err := d.shrinkOn(axis); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *descent) shrinkOn(axis smaller.Axis) error {
	for from := d.floor; d.isWanted(); {
		next, isLower, err := d.lower(from, axis)
		if err != nil || !isLower {
			return err
		}
		d.begin(next)
		from = next
	}
	return nil
}

// lower returns a failure with a lower value on an axis, without a search.
func (d *descent) lower(from failure, axis smaller.Axis) (_ failure, isLower bool, err error) {
	if moves := from.script.Len(); axis.In(from.lowered) > moves+1 { // the path cannot spend more of a budget, and hardly needs more of anything else
		for value := axis.Least; value <= moves; value++ {
			setting, isValid := d.with(from, axis, value)
			if !isValid {
				continue
			}
			next, fails, err := d.replay(d.turn, setting, from.script)
			if fails || err != nil {
				return next, fails, err
			}
		}
	}
	setting, exists := d.below(from, axis)
	if !exists {
		return failure{}, false, nil
	}
	return d.byPaths(d.turn, setting)
}

// below returns the next valid setting below a failure on an axis. An algorithm can refuse some values,
// such as even ones. A budget far above the length of the path has none.
func (d *descent) below(from failure, axis smaller.Axis) (_ smaller.Setting, exists bool) {
	current := axis.In(from.lowered)
	if axis.IsBudget && current > from.script.Len()+1 {
		return nil, false
	}
	for value := current - 1; value >= axis.Least; value-- {
		if setting, isValid := d.with(from, axis, value); isValid {
			return setting, true
		}
	}
	return nil, false
}

// with returns the setting of a failure with another value on an axis. That is not valid if the value makes no difference.
func (d *descent) with(from failure, axis smaller.Axis, value int) (_ smaller.Setting, isValid bool) {
	setting := d.broken.Space.Plain(from.lowered.With(axis.Name, value))
	return setting, axis.In(setting) == value && d.isValid(setting)
}

// round searches the next lower setting on each axis. It first tries the settings in which the fix is
// proved: the descent is greedy, and the bug can be in a cheap setting that it has passed by.
func (d *descent) round() error {
	for _, s := range d.largestProofs(d.effort.Findings().Smaller) {
		if _, err := d.try(s.Lowered, d.inProof); err != nil {
			return err
		}
	}
	for _, axis := range d.broken.Space.Axes() {
		for isLower := true; isLower; {
			setting, exists := d.toSearch(axis)
			if !exists {
				break
			}
			var err error
			if isLower, err = d.try(setting, d.bySearch); err != nil {
				return err
			}
		}
	}
	return nil
}

// toSearch returns the setting in which to search for a lower value on an axis. A lower size gets all
// faults back, because a fault can do what an agent or a round has done.
func (d *descent) toSearch(axis smaller.Axis) (_ smaller.Setting, exists bool) {
	from := d.floor
	if d.fallback != nil && d.addsBudget(smaller.Setting{axis.Name: 0}) {
		from = *d.fallback
	}
	setting, exists := d.below(from, axis)
	if exists && !axis.IsBudget {
		setting = setting.WithAll(model.AllBudgets())
	}
	return setting, exists
}

// try looks for a failure with the work of this round, and shrinks it.
func (d *descent) try(setting smaller.Setting, find func(smaller.Setting, attempt) (failure, bool, error)) (fails bool, err error) {
	if !d.isWanted() {
		return false, nil
	}
	found, fails, err := find(setting, d.attempt)
	if !fails || err != nil {
		d.canGoOn = d.canGoOn || !d.trialOf(setting).isDecided
		return false, err
	}
	d.begin(found)
	return true, d.shrink()
}
