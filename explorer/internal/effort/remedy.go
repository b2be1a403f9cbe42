package effort

import (
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// Remedy says what would tell more than an effort that has ended without a proof. The
// verdict of that effort does not depend on it.
type Remedy struct {
	Growing string // a value that seems to grow without end, or ""
	PilesUp bool   // the number of copies of a message does

	// Lowered is a setting in which that ends. If nothing grows, it is the one of the forecast. It is
	// nil for the system itself.
	Lowered smaller.Setting

	Forecast *Forecast // nil if none is within reach

	// See explorer.Remedy.
	Lower             string
	HasNothingToLower bool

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
	a := advisor{effort: e, lead: e.lead(), space: space, open: open}
	switch {
	case r.isEndless():
		r = e.withLimits(r, space)
		tellsMore := a.raise(r.Lowered)
		if !tellsMore {
			r.Lowered = nil // the system itself must change
		}
	case a.lead != nil:
		a.addStep(&r)
		a.addLower(&r)
	}
	return &r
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
		if axis.Top == math.MaxInt && space.Check(smaller.Setting{axis.Name: axis.Least + 1}) == nil {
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
