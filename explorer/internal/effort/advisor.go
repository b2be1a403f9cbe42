package effort

import (
	"cmp"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// advisor chooses the setting of a Remedy.
type advisor struct {
	effort *Effort
	lead   *climber // or nil
	space  *smaller.Space
	open   []model.Property // that lack a proof
}

// tellsMore reports whether a proof in a setting would add to what the effort knows.
func (a advisor) tellsMore(setting smaller.Setting) bool {
	isUndecided := func(p model.Property) bool {
		isWanted := a.lead == nil || slices.ContainsFunc(a.lead.Properties, func(q model.Property) bool { return q.Name == p.Name })
		isAnswer := func(s verdict.Smaller) bool { return decides(s, p.Name, setting) }
		return isWanted && !slices.ContainsFunc(a.effort.found.Smaller, isAnswer)
	}
	counts := a.lead == nil || a.lead.Counts(setting)
	return counts && a.space.Check(setting) == nil && slices.ContainsFunc(a.open, isUndecided)
}

// decides reports whether the result of one setting leaves nothing to learn about a property in
// another. A search that has found nothing to check there would find nothing again.
func decides(s verdict.Smaller, property string, setting smaller.Setting) bool {
	covered := s.Lowered
	if slices.Contains(s.Covered, property) {
		covered = covered.WithAll(s.Unlimited)
	}
	isDecided := slices.Contains(s.Violated, property) || slices.ContainsFunc(s.Decision.Properties, func(r verdict.Result) bool {
		return r.Name == property && r.Verdict != verdict.Incomplete
	})
	return isDecided && covered.Includes(setting)
}

// raise raises all budgets of a setting until it tells more, and reports whether it then does.
func (a advisor) raise(budgets smaller.Setting) bool {
	const most = 16 // twice the highest budget that a ladder tries
	for range most {
		if a.tellsMore(budgets) {
			return true
		}
		for name := range budgets { //tidy:unordered each rises by itself
			budgets[name]++
		}
	}
	return false
}

// steps returns the smaller settings that would tell more: first the largest of those that lack
// least. None sets a size to 0, because a proof without a feature says nothing about its bugs. It
// gives up the faults instead.
func (a advisor) steps(f *smaller.Forecaster) []smaller.Rung {
	if a.lead.needs.LacksProof { // of a fix, and its smallest setting with the bug is the easiest
		return []smaller.Rung{{Setting: a.lead.start}}
	}
	steps := a.lead.ladder.Frontier()
	for i, step := range steps {
		if a.space.LacksFeature(step.Setting) {
			steps[i] = smaller.Rung{Setting: a.space.WithoutFaults(a.space.WithFeatures(step.Setting)), Lacks: step.Lacks + 1}
		}
	}
	for i := range steps {
		steps[i].Setting = a.space.Plain(steps[i].Setting)
	}
	steps = slices.DeleteFunc(steps, func(step smaller.Rung) bool {
		_, err := a.space.System(step.Setting)
		return err != nil || !a.tellsMore(step.Setting)
	})
	slices.SortStableFunc(steps, func(x, y smaller.Rung) int {
		return cmp.Or(cmp.Compare(x.Lacks, y.Lacks), cmp.Compare(f.Of(y.Setting).Work, f.Of(x.Setting).Work))
	})
	return steps
}

// addStep adds the best step whose forecast is within reach, and likely to be enough. The system
// itself comes first.
func (a advisor) addStep(r *Remedy) {
	e, forecaster := a.effort, a.lead.ladder.Forecaster()
	unit := float64(e.session.Unit)
	for _, step := range slices.Insert(a.steps(forecaster), 0, smaller.Rung{Setting: smaller.Whole()}) {
		f, isWhole := forecaster.Of(step.Setting), step.Setting.IsWhole()
		amount, memory := math.Ceil(f.Work*withOthers/unit), a.memoryOf(f)
		isInReach := amount > 0 && amount*unit <= reachOfWork*float64(e.Work) && memory <= reachOfMemory
		isLikely := f.Most*withOthers <= schedule.AimedLimit*amount*unit
		isRefuted := isWhole && a.lead.hasFailedWhole
		if !isInReach || !isLikely || isRefuted {
			continue
		}
		r.Forecast = &Forecast{Effort: int(amount), Memory: int64(memory), Properties: a.lead.propertiesOf(step)}
		if !isWhole {
			r.Lowered = step.Setting
		} else if e.Limit > e.Work && e.Spent() >= e.Limit { // this amount has just failed
			r.Forecast.Effort = max(r.Forecast.Effort, int(e.Work/e.session.Unit)+1)
		}
		return
	}
}

// memoryOf returns that of the whole process in a proof: the program, the winning search, and the
// others, which are taken to hold as much for their work as all have done in this effort. The
// resident memory would be more exact, but a report must be the same in each run.
func (a advisor) memoryOf(f smaller.Forecast) float64 {
	e := a.effort
	var held int64
	for _, t := range e.turns {
		if t.Kind != schedule.Hunting { // each hunt has its own table, so their memory does not grow with the work
			held += t.memory
		}
	}
	ofOthers := float64(e.HeadStart) + (withOthers-1)*f.Work
	return ofProgram + f.Memory + withGarbage*float64(held)*ofOthers/float64(max(1, e.Spent()))
}

// addLower adds the value to lower, once smaller settings have shown what that can give.
func (a advisor) addLower(r *Remedy) {
	if len(a.effort.found.Smaller) == 0 {
		return
	}
	names := a.valuesToLower()
	r.HasNothingToLower = len(names) == 0
	if len(names) > 0 {
		r.Lower = names[0]
	}
}

// valuesToLower returns the names of those that are worth lowering. The costliest come first, but a
// size that would become 0 comes last.
func (a advisor) valuesToLower() []string {
	if a.lead.needs.LacksProof { // twins have lowered all that they can
		return nil
	}
	costs := map[string]float64{}
	for _, f := range a.lead.ladder.Forecaster().Factors(0) {
		costs[f.Name] = f.Work
	}
	axes := a.space.Axes()
	slices.SortStableFunc(axes, func(x, y smaller.Axis) int { return cmp.Compare(costs[y.Name], costs[x.Name]) })
	var names, last []string
	for _, axis := range axes {
		lower, exists := a.below(axis)
		switch {
		case !exists || !a.tellsMore(lower) || a.isFree(lower):
		case a.space.LacksFeature(lower):
			last = append(last, axis.Name)
		default:
			names = append(names, axis.Name)
		}
	}
	return append(names, last...)
}

// below returns the largest valid setting that lowers only one value. An algorithm can refuse some,
// such as even ones. A budget that the system does not have cannot be lowered.
func (a advisor) below(axis smaller.Axis) (_ smaller.Setting, exists bool) {
	const tries = 8
	for value := axis.Top - 1; axis.Top != math.MaxInt && value >= max(axis.Least, axis.Top-tries); value-- {
		lower := smaller.Setting{axis.Name: value}
		if _, err := a.space.System(lower); err == nil {
			return lower, true
		}
	}
	return smaller.Whole(), false
}

// isFree reports whether a setting lowers only faults that the costliest proof covers in any number.
func (a advisor) isFree(setting smaller.Setting) bool {
	results := a.effort.found.Smaller
	if len(results) == 0 {
		return false
	}
	costliest := slices.MaxFunc(results, func(x, y verdict.Smaller) int { return cmp.Compare(x.Work, y.Work) })
	return setting.WithAll(costliest.Unlimited).IsWhole()
}

// propertiesOf returns Forecast.Properties. A sometimes property is left out if the setting may not
// reach it, because that would be a violation.
func (c *climber) propertiesOf(step smaller.Rung) (names []string) {
	e := c.effort
	for _, p := range c.Properties {
		isReached := step.Lacks == 0 && e.found.Properties[p.Name].IsReached
		if isProvable(p) || isReached || len(step.Setting) == 0 {
			names = append(names, p.Name)
		}
	}
	if len(names) == len(e.Properties) {
		return nil
	}
	return names
}
