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

	// Lowered is a setting in which that ends. If nothing grows, it is one that the smaller settings
	// have had too little work for. It can be nil.
	Lowered smaller.Setting

	isOfObserver bool // Growing is in the observer's state
}

func (r Remedy) isEndless() bool { return r.Growing != "" || r.PilesUp }

// unfinished is a smaller setting for which a climb has lacked work.
type unfinished struct {
	setting smaller.Setting
	lacks   int // see smaller.Result
}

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
	candidates := slices.DeleteFunc(slices.Clone(e.unfinished), func(u unfinished) bool {
		return space.Check(u.setting) != nil || e.hasProofIncluding(u.setting, open)
	})
	if len(candidates) > 0 {
		r.Lowered = slices.MinFunc(candidates, func(a, b unfinished) int { return cmp.Compare(a.lacks, b.lacks) }).setting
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
	_, err = x.Alone("the next step").Search(Task{System: &sys, Work: max(1, x.Unit/64), Explore: func(s *search.Search) error {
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

// hasProofIncluding reports whether some properties hold in a setting that is at least as large as
// another.
func (e *Effort) hasProofIncluding(setting smaller.Setting, properties []model.Property) bool {
	return slices.ContainsFunc(e.found.Smaller, func(s verdict.Smaller) bool {
		return s.Lowered.Includes(setting) && all(properties, func(p model.Property) bool { return slices.Contains(s.Holds, p.Name) })
	})
}
