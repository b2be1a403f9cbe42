package property

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// IsEachChange reports whether a property of moves is nothing but a model.EachChange: wherever its part holds, so does the property.
// That part is then among the Parts. The state can be any of the system.
//
// A property is a pure function. So if it holds without reading anything when it is told that its part holds, it always does then.
func (c *Checker) IsEachChange(i int, f *global.State) bool {
	p := &c.Properties[i].Property
	e := newEvaluation(c.sys)
	_, err := e.unprobed(p, f, f)
	c.Err = cmp.Or(c.Err, err)
	if err != nil || e.offered == nil { // user code that takes too long keeps its evaluation
		return false
	}
	part := e.offered
	e.given(part)
	answer, err := e.unprobed(p, f, f)
	c.Err = cmp.Or(c.Err, err)
	if err != nil || answer != Holds || e.reads() > 0 {
		return false
	}
	if !c.Parts.Has(i) {
		c.Parts.adopt(i, part)
	}
	return true
}
