package smaller

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
)

// Ladder chooses the next setting to search, from the results of earlier ones. It searches nothing
// itself, and its costs can have any unit.
//
// It follows chains of ever larger settings, in which each step raises one value. A chain takes the
// step with the lowest forecast, because one expensive step, such as one more agent, would use up
// what several others need together. So it can end with one value still low. Each later chain
// begins at a smallest setting that no result includes, and gets less.
type Ladder struct {
	space *Space
	rank  float64 // the factor by which each later chain gets less than the one before it

	rungs   []*Rung
	ofLater []*Rung // those that a later chain has chosen
	chains  []*chain
	isValid map[string]bool // by setting
}

// Rung is a setting with the result of its searches so far.
type Rung struct {
	Setting Setting
	Status  Status
	Spent   int64 // by all searches
	Lacks   int   // if it is Measured, the number of things that happen in the system, but not here

	// The cost of the search that has won or, while the rung is Open, of the one that has got
	// furthest. They are 0 before any search.
	Work, Memory int64
}

// Status says how the searches of a rung stand. Only Open can change.
type Status int

// The statuses.
const (
	Open     Status = iota // more work can decide more
	Measured               // a search has ended, and its cost is that of the setting
	Violated               // violations have left nothing to prove or to measure
	Refused                // its search has returned an error, as if the algorithm refused the setting
	Lost                   // no search can end, so no larger setting is tried
)

// HasEnded reports whether the ladder can go on above the rung.
func (r *Rung) HasEnded() bool { return r.Status != Open && r.Status != Lost }

// hasCost reports whether Work and Memory say something about the size of the setting.
func (r *Rung) hasCost() bool { return r.Work > 0 && r.Status != Violated && r.Status != Refused }

// lacksLess reports whether more is known to happen on a rung than on another. Both can be nil.
func (r *Rung) lacksLess(other *Rung) bool {
	if r == nil || other == nil || !r.HasEnded() || r.Status == Refused {
		return false
	}
	return other.Status == Refused || r.Lacks < other.Lacks
}

// Start is the lowest setting of a chain.
type Start struct {
	Setting Setting
	Rank    float64 // the factor by which it gets less than a chain with the rank 1

	FaultsFirst bool // the chain raises no other value until it has each kind of fault
}

// chain is a sequence of ever larger settings. Its tip only rises, and is its start or a setting
// that needs no search.
type chain struct {
	root, start Setting // root is the start that Next was given, on which this one builds
	tip         Setting
	rank        float64
	faultsFirst bool
	rungs       []*Rung // that it has chosen
}

// Ladder returns one that knows no result. rank must be more than 1.
func (s *Space) Ladder(rank float64) *Ladder {
	return &Ladder{space: s, rank: rank, isValid: map[string]bool{}}
}

// Lowest returns the smallest setting with all late ends. Without a fault, they cost nothing; see AtOnce.
func (s *Space) Lowest() Setting {
	lowest := Setting{}
	for _, a := range s.Axes() {
		lowest[a.Name] = a.Least
	}
	delete(lowest, behindName)
	return lowest
}

// AtOnce returns the setting in which only the limit on late ends is lower than in the system, if the system has late ends.
func (s *Space) AtOnce() (_ Setting, exists bool) {
	return Setting{behindName: 0}, call.HasLateEnds(s.sys)
}

// Rung returns the one of a setting, which it adds if necessary. The caller fills in its results.
func (l *Ladder) Rung(setting Setting) *Rung {
	r := l.find(setting)
	if r == nil {
		r = &Rung{Setting: setting}
		l.rungs = append(l.rungs, r)
	}
	return r
}

func (l *Ladder) find(setting Setting) *Rung {
	i := slices.IndexFunc(l.rungs, func(r *Rung) bool { return maps.Equal(r.Setting, setting) })
	if i < 0 {
		return nil
	}
	return l.rungs[i]
}

// Next returns the rung to search and its price, among the settings that include one of some
// starts, of which the first matters most. It is never the system itself, and nil if no other is
// left.
//
// The cheapest goes first. Its price is its forecast, or what it has had if that is more. A chain
// other than the first pays for all its rungs, times its rank. The later chains also pay for each
// other, because there is always another cheap one.
func (l *Ladder) Next(starts ...Start) (next *Rung, price float64) {
	f := l.Forecaster()
	l.arrange(starts, f)
	chosen, price := l.cheapestOf(l.chains[:len(starts)], f)
	later, ofLater := l.cheapestOf(l.chains[len(starts):], f)
	ofLater = max(ofLater, l.rank*float64(spentOn(l.ofLater)))
	if ofLater < price {
		chosen, price = later, ofLater
	}
	if chosen == nil {
		return nil, price
	}
	next = l.Rung(l.advance(chosen, f))
	if !slices.Contains(chosen.rungs, next) {
		chosen.rungs = append(chosen.rungs, next)
	}
	if chosen == later && !slices.Contains(l.ofLater, next) {
		l.ofLater = append(l.ofLater, next)
	}
	return next, price
}

// First returns the setting that the chain of the first start needs next, which can be the system
// itself. Next must have been called.
func (l *Ladder) First(f *Forecaster) Setting { return l.advance(l.chains[0], f) }

// cheapestOf returns the chain with the lowest price. Without one, the price is infinite.
func (l *Ladder) cheapestOf(chains []*chain, f *Forecaster) (best *chain, price float64) {
	price = math.Inf(1)
	for _, c := range chains {
		to, paid := l.advance(c, f), c.rungs
		if c == l.chains[0] {
			paid = slices.DeleteFunc(slices.Clone(paid), func(r *Rung) bool { return !maps.Equal(r.Setting, to) })
		}
		own := c.rank * max(f.Of(to).Work, float64(spentOn(paid)))
		if !to.IsWhole() && own < price {
			best, price = c, own
		}
	}
	return best, price
}

func spentOn(rungs []*Rung) (spent int64) {
	for _, r := range rungs {
		spent += r.Spent
	}
	return spent
}

// arrange keeps a chain for each start, then the others that are still of use, and then a new one.
func (l *Ladder) arrange(starts []Start, f *Forecaster) {
	var kept []*chain
	for _, s := range starts {
		c := &chain{root: s.Setting, start: s.Setting, tip: s.Setting}
		i := slices.IndexFunc(l.chains, func(old *chain) bool { return maps.Equal(old.root, c.root) && maps.Equal(old.start, c.start) })
		if i >= 0 {
			c = l.chains[i]
		}
		c.rank, c.faultsFirst = s.Rank, s.FaultsFirst
		kept = append(kept, c)
	}
	root := starts[0].Setting
	for _, c := range l.chains {
		isOvertaken := slices.ContainsFunc(kept, func(earlier *chain) bool { return earlier.tip.Includes(c.tip) })
		if maps.Equal(c.root, root) && len(c.rungs) > 0 && !isOvertaken {
			kept = append(kept, c)
		}
	}
	var targets []Setting
	for _, c := range kept {
		targets = append(targets, l.advance(c, f))
	}
	unbegun := slices.DeleteFunc(l.lowestOpen(root, f), func(low Setting) bool {
		return low.IsWhole() || slices.ContainsFunc(targets, low.Includes)
	})
	if len(unbegun) > 0 {
		best := slices.MinFunc(unbegun, func(a, b Setting) int { return cmp.Compare(f.Of(a).Work, f.Of(b).Work) })
		kept = append(kept, &chain{root: root, start: best, tip: best})
	}
	for i, c := range kept[len(starts):] {
		c.rank = math.Pow(l.rank, float64(i+1))
	}
	l.chains = kept
}

// lowestOpen returns the smallest settings from a root upward that no ended search includes.
func (l *Ladder) lowestOpen(root Setting, f *Forecaster) []Setting {
	for !root.IsWhole() && !l.canMake(root) {
		root = l.step(root, l.space.axes, f)
	}
	lowest := []Setting{root}
	for _, r := range l.largestEnded() {
		var raised []Setting
		for _, low := range lowest {
			for _, a := range l.space.axes {
				if !r.Setting.Includes(low) {
					break
				}
				if next, exists := l.above(a.with(low, a.in(r.Setting)), a); exists {
					raised = append(raised, next)
				}
			}
		}
		lowest = slices.DeleteFunc(lowest, r.Setting.Includes)
		for _, next := range raised {
			if !next.IsWhole() && !slices.ContainsFunc(lowest, next.Includes) {
				lowest = slices.DeleteFunc(lowest, func(other Setting) bool { return other.Includes(next) })
				lowest = append(lowest, next)
			}
		}
	}
	return lowest
}

func (l *Ladder) largestEnded() []*Rung {
	ended := slices.DeleteFunc(slices.Clone(l.rungs), func(r *Rung) bool { return !r.HasEnded() })
	return Largest(ended, func(r *Rung) Setting { return r.Setting })
}

// advance moves the tip of a chain through the settings that need no search, and returns the next
// that does. That can be the system itself.
func (l *Ladder) advance(c *chain, f *Forecaster) Setting {
	if !l.isPassed(c.tip) {
		return c.tip
	}
	for !c.tip.IsWhole() {
		to := l.step(c.tip, l.axesOf(c), f)
		if !l.isPassed(to) {
			return to
		}
		c.tip = to
	}
	return c.tip
}

// axesOf returns the values that the next step of a chain may raise.
func (l *Ladder) axesOf(c *chain) []axis {
	lacking := slices.DeleteFunc(l.space.lackingIn(c.tip), func(a axis) bool {
		_, canRise := l.above(c.tip, a)
		return !canRise
	})
	if c.faultsFirst && len(lacking) > 0 {
		return lacking
	}
	return l.space.axes
}

// isPassed reports whether a setting is invalid, or included in one whose search has ended.
func (l *Ladder) isPassed(setting Setting) bool {
	covers := func(r *Rung) bool { return r.HasEnded() && r.Setting.Includes(setting) }
	return !l.canMake(setting) || slices.ContainsFunc(l.rungs, covers)
}

// step returns the setting that follows another in a chain. It takes cheap steps together, because
// a search for each would add up. If only the first is cheap, a value whose cost is unknown seems
// free, and so is tried next.
func (l *Ladder) step(from Setting, axes []axis, f *Forecaster) Setting {
	to, exists := l.cheapest(from, axes, f, func(Forecast) bool { return true })
	if !exists { // several values must rise together
		i := slices.IndexFunc(l.space.axes, func(a axis) bool { return a.in(from) < a.top })
		if i < 0 { // it lowers a value that only another twin can lower
			return Whole()
		}
		return l.space.axes[i].with(from, l.space.axes[i].top)
	}
	most := cheapSteps * f.Of(from).Work
	isCheap := func(cost Forecast) bool { return cost.IsMeasured && cost.Work <= most }
	for isCheap(f.Of(to)) && !l.isPassed(to) {
		further, exists := l.cheapest(to, axes, f, isCheap)
		if !exists || further.IsWhole() { // the system itself is known to be large
			break
		}
		to = further
	}
	return to
}

// cheapSteps is the factor up to which a chain takes several steps at once.
const cheapSteps = 3

// cheapest returns the best setting that is one step above another, and has an acceptable forecast.
// One that is known to lack less comes first, because a proof without crashes says little
// about a system with them.
func (l *Ladder) cheapest(from Setting, axes []axis, f *Forecaster, accepts func(Forecast) bool) (best Setting, exists bool) {
	for _, a := range axes {
		to, canRise := l.above(from, a)
		if !canRise || !accepts(f.Of(to)) {
			continue
		}
		if l.find(to).lacksLess(l.find(from)) {
			return to, true
		}
		if !exists || f.Of(to).Work < f.Of(best).Work {
			best, exists = to, true
		}
	}
	return best, exists
}

// above returns the next valid setting on an axis. Rollbacks wait for all upgrades: with
// fewer, they seem to cost almost nothing.
func (l *Ladder) above(from Setting, a axis) (_ Setting, exists bool) {
	if _, lacksUpgrades := from[upgradesName]; lacksUpgrades && a.name == rollbacksName {
		return from, false
	}
	for _, value := range append(slices.Clone(a.values), a.top) {
		to := a.with(from, value)
		if value > a.in(from) && l.canMake(to) {
			return to, true
		}
	}
	return from, false
}

func (l *Ladder) canMake(setting Setting) bool {
	name := setting.String()
	if _, isKnown := l.isValid[name]; !isKnown {
		_, err := l.space.System(setting)
		l.isValid[name] = err == nil
	}
	return l.isValid[name]
}

// in returns the value of the axis in a setting.
func (a axis) in(s Setting) int {
	if value, isLowered := s[a.name]; isLowered {
		return value
	}
	return a.top
}

// with returns a setting with another value on the axis.
func (a axis) with(s Setting, value int) Setting {
	other := s.With(a.name, value)
	if value >= a.top {
		delete(other, a.name)
	}
	return other
}
