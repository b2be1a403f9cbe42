package property

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Checker evaluates the properties of a search. Its methods that evaluate must not be called
// concurrently.
type Checker struct {
	Properties []Property

	// Err is set if the boundary panics, or if user code times out. If a property panics, it is
	// violated, and Err is not set.
	Err error

	// An evaluation has read the messages in flight.
	BoundaryReadsNetwork, AssumptionReadsNetwork bool

	sys global.System
}

// NewChecker returns a checker for the properties with the given names, or for all if names is nil.
func NewChecker(sys global.System, names []string) (*Checker, error) {
	chosen, err := choose(sys.Model.Properties, names)
	return &Checker{Properties: chosen, sys: sys}, err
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

// Evaluate evaluates a property in a state. It returns the result, and what the property has read.
func (c *Checker) Evaluate(i int, f *global.State) (Answer, global.Reads) {
	p := &c.Properties[i]
	view := c.sys.View(f)
	a := c.call(p, func(w *call.Watch) Answer {
		v := w.View(view)
		if p.Applies != nil && !p.Applies(v) {
			if p.Kind == model.KindLeadsTo && p.Check(v) == nil {
				return MetElsewhere
			}
			return NotApplicable
		}
		if p.Check(v) != nil {
			return Fails
		}
		return Holds
	})
	p.ReadsNetwork = p.ReadsNetwork || view.Network
	return a, view.Reads
}

// EvaluateStep evaluates a property for a move. It returns the result, and what the property has
// read of the states before and after.
func (c *Checker) EvaluateStep(i int, f, g *global.State) (a Answer, before, after global.Reads) {
	p := &c.Properties[i]
	u, v := c.sys.View(f), c.sys.View(g)
	a = c.call(p, func(w *call.Watch) Answer {
		before := w.View(u)
		if p.Applies != nil && !p.Applies(before) {
			return NotApplicable
		}
		if p.CheckStep(before, w.View(v)) != nil {
			return Fails
		}
		return Holds
	})
	p.ReadsNetwork = p.ReadsNetwork || u.Network || v.Network
	return a, u.Reads, v.Reads
}

// NetworkReaders returns the flags that record who has read the messages in flight, in a fixed order.
func (c *Checker) NetworkReaders() []*bool {
	readers := []*bool{&c.BoundaryReadsNetwork, &c.AssumptionReadsNetwork}
	for i := range c.Properties {
		readers = append(readers, &c.Properties[i].ReadsNetwork)
	}
	return readers
}

// call calls the functions of a property. It discards the panic value, which the report computes
// again. A timeout is stored in Err.
func (c *Checker) call(p *Property, f func(w *call.Watch) Answer) Answer {
	where := func() call.Site { return call.Site{What: fmt.Sprintf("the property %q", p.Name)} }
	a, err := call.Within(c.sys.Caller, func(w *call.Watch) (a Answer, err error) {
		if w.Call(where, func() { a = f(w) }) != nil {
			a = Panics
		}
		return a, nil
	})
	c.Err = cmp.Or(c.Err, err)
	return a
}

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
	holds, reads, err := c.sys.Test(what, condition, f)
	c.Err = cmp.Or(c.Err, err)
	*readsNetwork = *readsNetwork || reads.Network
	if holds {
		return Holds, reads
	}
	return Fails, reads
}

// Beyond reports whether a state is beyond the boundary.
func (c *Checker) Beyond(f *global.State) bool {
	if !c.HasBoundary() {
		return false
	}
	a, _ := c.Within(f)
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

// Forget discards all results.
func (c *Checker) Forget() {
	for i := range c.Properties {
		p := &c.Properties[i]
		*p = Property{Property: p.Property, Undecided: p.Kind.Liveness(), ReadsNetwork: p.ReadsNetwork}
	}
}
