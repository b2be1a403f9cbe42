package property

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/model"
)

// Checker evaluates the properties of a search. Its methods that evaluate must not be called
// concurrently.
type Checker struct {
	Properties []Property
	Parts      Parts

	// Err is set if the boundary panics, or if user code times out or misuses package model. If a property panics, it is
	// violated, and Err is not set.
	Err error

	Images int64 // the number of evaluations in images of states; 0 without symmetry

	// If IsOverdue returns true during the evaluation of an orbit, Abandoned is set. From then on, no property
	// applies and every condition fails, so the search must end, as incomplete, and cannot be saved.
	IsOverdue func() bool
	Abandoned bool

	// OnMissingType is called when a property is first seen to check nothing, because no agent has the
	// type that it loops over. cause is a clause that names the type. The function can be nil.
	OnMissingType func(property, cause string)

	// An evaluation has read the messages in flight.
	BoundaryReadsNetwork, AssumptionReadsNetwork bool

	sys     global.System
	idle    *evaluation // of the last property that has returned
	cleared any         // see EvaluateGiven
	orbits  *orbits     // nil without symmetry
	faults  faultLog

	projections  []*Projection // by property, or nil
	hasProjected []bool        // by property: it has offered a projector, which can be of no use
	samples      []sample      // by property
}

// NewChecker returns a checker for the properties with the given names, or for all if names is nil.
func NewChecker(sys global.System, names []string) (*Checker, error) {
	chosen, err := choose(sys.Model.Properties, names)
	c := &Checker{Properties: chosen, sys: sys}
	c.Parts.checker = c
	c.projections = make([]*Projection, len(chosen))
	c.hasProjected = make([]bool, len(chosen))
	c.samples = make([]sample, len(chosen))
	sys.Assumed = c.NoteFault
	return c, err
}

// Any reports whether f returns true for any property.
func (c *Checker) Any(f func(*Property) bool) bool {
	for i := range c.Properties {
		if f(&c.Properties[i]) {
			return true
		}
	}
	return false
}

// Evaluate evaluates a property in a state. It returns the result, and what the property has read, which
// is valid until the next evaluation.
func (c *Checker) Evaluate(i int, f *global.State) (Answer, global.Reads) {
	a, reads, _ := c.EvaluateStep(i, f, nil)
	return a, reads
}

// EvaluateStep is Evaluate for the move from f to g. It returns what the property has read of each.
func (c *Checker) EvaluateStep(i int, f, g *global.State) (a Answer, before, after global.Reads) {
	if c.orbits != nil {
		return c.orbits.evaluate(i, f, g)
	}
	return c.evaluateOne(i, f, g)
}

// CheckStarts evaluates what a property of moves requires of the start states, if anything. It records the first violation, and
// returns it or nil.
func (c *Checker) CheckStarts(i int, starts []global.State) *Hit {
	p := &c.Properties[i]
	atStart, ok := p.AtStart(c.sys.Model)
	for n := 0; ok && n < len(starts) && c.Err == nil; n++ {
		var a Answer
		a, c.Err = newEvaluation(c.sys).of(&atStart, &starts[n], nil)
		if p.IsHit(a) {
			p.Nearest = &Hit{At: starts[n].Clone(), Panics: a == Panics}
			return p.Nearest
		}
	}
	return nil
}

// evaluateOne is EvaluateStep for one state, without its images.
func (c *Checker) evaluateOne(i int, f, g *global.State) (a Answer, before, after global.Reads) {
	if p := c.projections[i]; p != nil && c.cleared == nil && p.Holds(f.Agents) {
		a, before = c.evaluateProjected(i, f)
		return a, before, global.Reads{}
	}
	return c.evaluateWith(i, c.cleared, f, g)
}

// evaluateWith calls the property. cleared is a Part or a projector that is known to hold, or nil.
func (c *Checker) evaluateWith(i int, cleared any, f, g *global.State) (a Answer, before, after global.Reads) {
	e := c.idle
	c.idle = nil
	if e == nil {
		e = newEvaluation(c.sys)
	}
	p := &c.Properties[i]
	e.given(cleared)
	a, err := e.of(&p.Property, f, g)
	if err == nil && c.samples[i].takesNext() {
		c.keepEvaluation(i, cleared, a, f, g)
	}
	failsMove := err == nil && g != nil && (a == Fails || a == Panics)
	if failsMove && c.sys.VersionSteps != nil {
		var isExcused bool
		isExcused, err = c.isLikeStandingStill(e, f, g)
		if isExcused {
			a = NotApplicable
		}
	}
	if err == nil { // user code that takes too long keeps its evaluation
		c.idle = e
		c.note(p, e)
	}
	if err == nil && c.offersPart(i, e) {
		c.Parts.adopt(i, e.offered)
	}
	if err == nil && c.offersProjection(i, e) {
		c.projections[i] = newProjection(c, i, e.projector)
		c.hasProjected[i] = true
	}
	c.Err = cmp.Or(c.Err, err)
	p.ReadsNetwork = p.ReadsNetwork || e.before.Network || e.after.Network
	return a, e.before.Reads, e.after.Reads
}

// offersPart reports whether an evaluation has shown a new part of a property. A property whose part is cleared calls no check. So until
// one has been called, only plain evaluations tell if any is.
func (c *Checker) offersPart(i int, e *evaluation) bool {
	return e.offered != nil && !c.Parts.Has(i) && c.Properties[i].Looks.HasRead
}

// NetworkReaders returns the flags that record who has read the messages in flight, in a fixed order.
func (c *Checker) NetworkReaders() []*bool {
	readers := []*bool{&c.BoundaryReadsNetwork, &c.AssumptionReadsNetwork}
	for i := range c.Properties {
		readers = append(readers, &c.Properties[i].ReadsNetwork)
	}
	return readers
}

// UsesSymmetry reports whether evaluations include the images of a state.
func (c *Checker) UsesSymmetry() bool { return c.orbits != nil }

// HasAssumptions reports whether the system has assumptions.
func (c *Checker) HasAssumptions() bool { return len(c.sys.Model.Assumptions) > 0 }

// HasBoundary reports whether the system has a boundary.
func (c *Checker) HasBoundary() bool { return c.sys.Model.Boundary != nil }

// Within evaluates the boundary. It returns Holds or Fails, and what the boundary has read.
func (c *Checker) Within(f *global.State) (Answer, global.Reads) {
	return c.test("the boundary", c.sys.Model.Boundary, f, &c.BoundaryReadsNetwork)
}

// Assumed evaluates the assumptions. It returns Holds or Fails, and what they have read.
func (c *Checker) Assumed(f *global.State) (Answer, global.Reads) {
	return c.test("an assumption", c.sys.Model.Assumed, f, &c.AssumptionReadsNetwork)
}

func (c *Checker) test(what string, condition func(model.View) bool, f *global.State, readsNetwork *bool) (Answer, global.Reads) {
	if c.orbits != nil {
		return c.orbits.test(what, condition, f, readsNetwork)
	}
	return c.testOne(what, condition, f, readsNetwork)
}

// testOne evaluates a condition in one state, without its images.
func (c *Checker) testOne(what string, condition func(model.View) bool, f *global.State, readsNetwork *bool) (Answer, global.Reads) {
	holds, reads, err := c.sys.Test(what, condition, f)
	c.Err = cmp.Or(c.Err, err)
	*readsNetwork = *readsNetwork || reads.Network
	if holds {
		return Holds, reads
	}
	return Fails, reads
}

// Beyond reports whether a state is beyond the boundary. It does not consider its images.
func (c *Checker) Beyond(f *global.State) bool {
	if !c.HasBoundary() {
		return false
	}
	a, _ := c.testOne("the boundary", c.sys.Model.Boundary, f, &c.BoundaryReadsNetwork)
	return a != Holds
}

// IsInconsistent reports whether a state is inconsistent.
func (c *Checker) IsInconsistent(f *global.State) bool {
	for i := range c.Properties {
		if p := &c.Properties[i]; p.ByState() {
			if a, _ := c.Evaluate(i, f); p.Forbids(a) {
				return true
			}
		}
	}
	return false
}

// Forget discards all results. The evidence remains true.
func (c *Checker) Forget() {
	for i := range c.Properties {
		p := &c.Properties[i]
		*p = Property{Property: p.Property, Undecided: p.Kind.Liveness(), ReadsNetwork: p.ReadsNetwork, Looks: p.Looks, loops: p.loops}
	}
}

// Checked returns the properties as the system has them.
func (c *Checker) Checked() (properties []model.Property) {
	for i := range c.Properties {
		properties = append(properties, c.Properties[i].Property)
	}
	return properties
}
