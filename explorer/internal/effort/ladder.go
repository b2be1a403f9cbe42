package effort

import (
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/model"
)

// Goal says what a ladder of smaller settings is for.
type Goal struct {
	Properties []model.Property

	// Starts returns the lowest settings that are of use, the best first, and whether others can
	// follow.
	Starts func() (starts []smaller.Start, canChange bool)

	// Needs says what a proof in the next setting of the first start would add. It can be nil.
	Needs func(next smaller.Setting) schedule.Needs

	Counts func(smaller.Setting) bool // a proof there would be worth a user's next step
	IsDone func() bool                // no smaller setting can add anything
}

// climber searches the settings that a ladder chooses. A search that takes longer than forecast
// pauses, and goes on when its setting is the cheapest again.
type climber struct {
	Goal
	effort *Effort
	turn   *Turn
	ladder *smaller.Ladder
	isFix  bool // it is that of ProveFix

	start  smaller.Setting // the first, when the current rung was chosen
	open   []*rung         // that have begun, and not ended
	last   *method         // that has won on the last rung, however small; or nil
	winner *method         // of the costliest rung, or nil
	most   search.Work     // its work there

	hasFailedWhole bool // it has given up in the system itself, or memory has run out

	price   float64 // of the current rung; see smaller.Ladder.Next
	ofWhole float64 // the forecast for the system itself

	// See schedule.Ladder.
	needs   schedule.Needs
	hasStep bool
	ofStep  float64
}

// searchSmaller is the strategy that searches smaller settings, from the smallest upward.
func (e *Effort) searchSmaller(t *Turn) error {
	if e.Space == nil {
		return nil
	}
	// A new budget of timeouts can add states, because each state must remember what is left. So it
	// is the fallback. A lower budget removes states. But when the timeouts are used up, most
	// systems stop, so a property of infinite runs then often holds only without faults.
	first, fallback := e.Space.WithAllTimeouts().Lowest(), e.Space.Lowest()
	if _, isLimited := e.System.Budgets[model.Timeouts]; isLimited {
		first, fallback = fallback, first
	}
	lacksProof := func(p model.Property) bool { return isProvable(p) && !e.holdsWithAllFaults(p) }
	starts := func() ([]smaller.Start, bool) {
		starts := []smaller.Start{{Setting: first, Rank: 1}}
		if len(first) != len(fallback) && slices.ContainsFunc(e.Properties, lacksProof) {
			starts = append(starts, smaller.Start{Setting: fallback, Rank: FallbackRank})
		}
		if atOnce, exists := e.Space.AtOnce(); exists {
			starts = append(starts, smaller.Start{Setting: atOnce, Rank: FallbackRank})
		}
		return starts, false
	}
	goal := Goal{
		Properties: e.Properties,
		Starts:     starts,
		Counts:     func(smaller.Setting) bool { return true },
		IsDone:     func() bool { return false },
	}
	return e.climb(&climber{Goal: goal, turn: t})
}

// ProveFix is the strategy that proves a fixed twin in ever larger settings, until its goal is
// done.
func (e *Effort) ProveFix(t *Turn, goal Goal) error {
	return e.climb(&climber{Goal: goal, turn: t, isFix: true})
}

func isProvable(p model.Property) bool { return p.Kind != model.KindSometimes }

// holdsWithAllFaults reports whether a property is proved in a setting that lacks no kind of fault.
func (e *Effort) holdsWithAllFaults(p model.Property) bool {
	isProof := func(s verdict.Smaller) bool { return slices.Contains(s.Holds, p.Name) && s.LacksFaults == nil }
	return e.decision.Of(p.Name) == verdict.Holds || slices.ContainsFunc(e.found.Smaller, isProof)
}

func (e *Effort) climb(c *climber) (err error) {
	c.effort = e
	rank := float64(rankForProofs)
	if c.seeksBugs() {
		rank = rankForBugs
	}
	c.ladder = e.Space.Ladder(rank)
	e.climbers = append(e.climbers, c)
	for hasMore := true; hasMore && err == nil && !c.IsDone(); {
		starts, canChange := c.Starts()
		c.start = starts[0].Setting
		c.addWhole()
		next, price := c.ladder.Next(starts...)
		forecaster := c.ladder.Forecaster()
		c.price, c.ofWhole = price, forecaster.Of(smaller.Whole()).Work
		c.noteStep(forecaster)
		switch {
		case next != nil:
			forecast := min(forecaster.Of(next.Setting).Work, float64(search.Unlimited))
			err = c.search(next, search.Work(forecast))
		case canChange:
			err = c.turn.Wait()
		default:
			hasMore = false
		}
	}
	for _, r := range c.open {
		c.close(r)
	}
	return err
}

// hasNewStart reports whether the current rung was chosen for a start that has since been replaced.
func (c *climber) hasNewStart() bool {
	if !c.isFix {
		return false
	}
	starts, _ := c.Starts()
	return !maps.Equal(starts[0].Setting, c.start)
}

// noteStep updates what the schedule knows of the first chain.
func (c *climber) noteStep(f *smaller.Forecaster) {
	next := c.ladder.First(f)
	c.ofStep = f.Of(next).Work
	c.hasStep = !next.IsWhole() && !math.IsInf(c.ofStep, 1)
	if c.Needs != nil {
		c.needs = c.Needs(next)
	}
}

// seeksBugs reports whether the smaller settings are searched for more than a proof.
func (c *climber) seeksBugs() bool { return c.effort.Aim != schedule.AtProof && !c.isFix }

// addWhole tells the ladder how far the system itself was searched.
func (c *climber) addWhole() {
	e := c.effort
	c.setCost(c.ladder.Rung(smaller.Whole()), e.furthest(c.winner, c.last))
	hasGivenUp := c.winner != nil && e.favourite(c.winner) == nil
	c.hasFailedWhole = hasGivenUp || e.session.hasDropped
}
