package effort

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// Remedy says what would tell more than an effort that has ended without a proof. No verdict
// depends on it.
type Remedy struct {
	Growing string // a value that seems to grow without end, or ""
	PilesUp bool   // the number of copies of a message does

	// Lowered is a setting in which that ends. If nothing grows, it is the one of the forecast. It is
	// nil for the system itself.
	Lowered smaller.Setting

	Forecast *Forecast // nil if none is within reach

	isOfObserver bool // Growing is in the observer's state
}

// Forecast is the least that a proof is expected to cost; see explorer.Forecast.
type Forecast struct {
	Effort     int
	Memory     int64
	Properties []string
}

func (r Remedy) isEndless() bool { return r.Growing != "" || r.PilesUp }

// keepsGrowing is the text of an obstacle.
const keepsGrowing = "the agents keep reaching new states, as they do if a counter has no limit"

// findRemedy returns nil if the effort lacks no proof, or if no setting can have one.
func (e *Effort) findRemedy() *Remedy {
	open := slices.DeleteFunc(slices.Clone(e.Properties), func(p model.Property) bool {
		return !isProvable(p) || e.decision.Of(p.Name) != verdict.Incomplete || e.isProved(p.Name)
	})
	if len(open) == 0 || e.Space == nil || e.System.Boundary != nil {
		return nil
	}
	space := e.Space
	if slices.ContainsFunc(open, func(p model.Property) bool { return !IsSafety(p) }) { // its runs would starve
		space = space.WithAllTimeouts()
	}
	r := e.pump(nil)
	if r.Growing != "" {
		text := keepsGrowing
		if r.isOfObserver {
			text = "the observer keeps reaching new states, as it does if a counter has no limit"
		}
		e.add(verdict.Findings{Obstacles: []verdict.Obstacle{{Kind: verdict.Unbounded, Text: text, IsOfSystem: true}}})
	}
	if r.isEndless() {
		return new(e.withLimits(r, space))
	}
	if lead := e.lead(); lead != nil {
		lead.addStep(&r, space)
	}
	return &r
}

// addStep adds the best step whose forecast is within reach, and likely to be enough: the system
// itself, or else the largest of the settings that lack least.
func (c *climber) addStep(r *Remedy, space *smaller.Space) {
	e, forecaster := c.effort, c.ladder.Forecaster()
	steps := slices.DeleteFunc(c.ladder.Frontier(), func(r smaller.Rung) bool { return !c.Counts(r.Setting) })
	slices.SortStableFunc(steps, func(a, b smaller.Rung) int {
		return cmp.Or(cmp.Compare(a.Lacks, b.Lacks), cmp.Compare(forecaster.Of(b.Setting).Work, forecaster.Of(a.Setting).Work))
	})
	for _, step := range slices.Insert(steps, 0, smaller.Rung{}) {
		f, isWhole := forecaster.Of(step.Setting), len(step.Setting) == 0
		amount := math.Ceil(f.Work * withOthers / float64(e.session.Unit))
		isInReach := amount > 0 && amount*float64(e.session.Unit) <= reachOfWork*float64(e.Work) && f.Memory <= reachOfMemory
		isLikely := f.Most*withOthers <= AimedLimit*amount*float64(e.session.Unit)
		isRefuted := isWhole && c.hasFailedWhole
		if !isInReach || !isLikely || isRefuted || space.Check(step.Setting) != nil {
			continue
		}
		r.Forecast = &Forecast{Effort: int(amount), Memory: int64(f.Memory)}
		if !isWhole {
			r.Lowered = step.Setting
		} else if e.Limit > e.Work { // this amount has just failed
			r.Forecast.Effort = max(r.Forecast.Effort, int(e.Work/e.session.Unit)+1)
		}
		r.Forecast.Properties = c.propertiesOf(step)
		return
	}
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

// pump looks for what grows in a setting. Its work is not part of the effort.
func (e *Effort) pump(setting smaller.Setting) Remedy {
	sys, err := e.Space.System(setting)
	if err != nil {
		return Remedy{}
	}
	var r Remedy
	x := e.session
	_, err = x.Alone("the next step").Search(Task{System: &sys, Work: pumping.Of(x.Unit), Explore: func(s *search.Search) error {
		found, err := advice.Pump(s, x.Shift)
		r = Remedy{Growing: found.Value, PilesUp: found.PilesUp, isOfObserver: found.IsOfObserver}
		return err
	}})
	if err != nil { // a larger effort will meet it, too
		return Remedy{}
	}
	return r
}

// withLimits adds the fewest new budgets with which nothing grows. If all of them are not enough, it
// returns what still grows then.
func (e *Effort) withLimits(r Remedy, space *smaller.Space) Remedy {
	limits := smaller.Setting{}
	for _, axis := range space.Axes() {
		if axis.Top == math.MaxInt {
			limits[axis.Name] = axis.Least + 1
		}
	}
	if len(limits) == 0 {
		return r
	}
	rest := e.pump(limits)
	if rest.isEndless() {
		return rest
	}
	for _, name := range slices.Sorted(maps.Keys(limits)) {
		if len(limits) == 1 {
			break
		}
		fewer := maps.Clone(limits)
		delete(fewer, name)
		rest = e.pump(fewer)
		if !rest.isEndless() {
			limits = fewer
		}
	}
	r.Lowered = limits
	return r
}
