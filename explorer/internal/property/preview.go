package property

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// A sweep must know what an invariant says about states before it knows whether they are reached. Nothing in this file leaves evidence.

// ConsistsOf returns the Part or else the Projection of which an invariant consists: wherever that holds, so does the invariant. Both
// are nil if it has neither. The state can be any of the system. The argument is that of IsEachChange.
func (c *Checker) ConsistsOf(i int, f *global.State) (Part, *Projection) {
	p := &c.Properties[i].Property
	e := newEvaluation(c.sys)
	holdsGiven := func(offer any) bool {
		if c.Err != nil { // user code that takes too long keeps its evaluation
			return false
		}
		e.given(offer)
		answer, err := e.unprobed(p, f, nil)
		c.Err = cmp.Or(c.Err, err)
		return err == nil && answer == Holds && e.reads() == 0
	}
	holdsGiven(nil)
	part, projector := e.offered, e.projector
	switch {
	case part != nil && holdsGiven(part):
		return part, nil
	case projector != nil && holdsGiven(projector):
		return nil, newProjection(c, i, projector)
	}
	return nil, nil
}

// Preview evaluates one invariant, and numbers the outcomes. Evaluations with the same number have the same answer, and would leave
// the same evidence.
type Preview struct {
	property   *Property
	evaluation *evaluation
	outcomes   []outcome
}

type outcome struct {
	answer   Answer
	looks    Looks
	findings []finding
	loops    []reflect.Type
}

// Preview returns a new Preview of a property.
func (c *Checker) Preview(i int) *Preview {
	return &Preview{property: &c.Properties[i], evaluation: newEvaluation(c.sys)}
}

// Outcome returns the number of the outcome in a state, and what the property has read, which is valid until the next call. The error is
// a timeout or a misuse.
func (p *Preview) Outcome(f *global.State) (number int, reads global.Reads, err error) {
	e := p.evaluation
	answer, err := e.unprobed(&p.property.Property, f, nil)
	if err != nil {
		return 0, reads, err
	}
	looks := e.addTo(Looks{})
	number = slices.IndexFunc(p.outcomes, func(o outcome) bool {
		return o.answer == answer && o.looks == looks && slices.Equal(o.findings, e.findings) && slices.Equal(o.loops, e.loops)
	})
	if number < 0 {
		number = len(p.outcomes)
		p.outcomes = append(p.outcomes, outcome{answer, looks, slices.Clone(e.findings), slices.Clone(e.loops)})
	}
	return number, e.before.Reads, nil
}
