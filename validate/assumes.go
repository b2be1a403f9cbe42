package validate

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// An invented expiry can excuse a failure of the recorded steps. No rule can tell a lease from
// other data that an expiry clears, so the report names each expiry that can have done that.

// excuse describes the steps that decide a property only in the traced world.
type excuse struct {
	first    *record
	expiries []countedExpiry
}

// countedExpiry is an expiry that has changed the lapsed world.
type countedExpiry struct {
	agent  model.ID
	action string
}

func withExpiries(list []countedExpiry, more ...countedExpiry) []countedExpiry {
	for _, e := range more {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}

// reads is what an evaluation has read of a world.
type reads struct {
	agents      model.IDSet
	hasObserver bool
}

func (r *reads) add(id model.ID) {
	if r.agents == nil {
		r.agents = model.IDSet{}
	}
	r.agents[id] = true
}

// excuse records that only invented expiries keep a step from deciding a property. It names those
// of which the evaluations of that property have read something.
func (c *propertyChecker) excuse(property string, t *transition) {
	if c.excused[property] == nil {
		c.excused[property] = &excuse{first: t.record}
	}
	x := c.excused[property]
	for _, s := range append(c.silences(), t.returned) {
		if s != nil && c.reads.agents[s.last.Agent] {
			x.expiries = withExpiries(x.expiries, s.counted...)
		}
	}
	if c.reads.hasObserver {
		c.isObserverExcused = true
		x.expiries = withExpiries(x.expiries, c.observed...)
	}
}

// assume adds the excuse of a property to the report, if it has one.
func (c *propertyChecker) assume(property string) {
	if c.excused[property] == nil {
		return
	}
	if c.result.Assumes == nil {
		c.result.Assumes = map[string]string{}
	}
	c.result.Assumes[property] = c.excused[property].clause()
}

func (x *excuse) clause() string {
	text := fmt.Sprintf("at step %d of agent %d (%s), expiries count that were due, but that no trace has", x.first.Seq, x.first.Agent, x.first.place)
	var names []string
	for _, e := range x.expiries {
		names = append(names, fmt.Sprintf("%q of agent %d", e.action, e.agent))
	}
	if names == nil { // the observer has seen only what an earlier restart has made of them
		return text
	}
	return text + "; there or later, these are " + printable.Enumerate(names, "and")
}
