package validate

import (
	"bytes"
	"fmt"
	"maps"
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

func withExpiry(list []countedExpiry, e countedExpiry) []countedExpiry {
	if slices.Contains(list, e) {
		return list
	}
	return append(list, e)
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

func (r reads) and(other reads) reads {
	both := reads{agents: model.IDSet{}, hasObserver: r.hasObserver || other.hasObserver}
	maps.Copy(both.agents, r.agents)
	maps.Copy(both.agents, other.agents)
	return both
}

// excuse records that only invented expiries keep a step from deciding a property.
func (c *propertyChecker) excuse(property string, r *record, read reads) {
	if c.excused[property] == nil {
		c.excused[property] = &excuse{first: r}
	}
	var expiries []countedExpiry
	for _, id := range slices.Sorted(maps.Keys(read.agents)) {
		if s := c.silent[id]; s != nil {
			expiries = append(expiries, s.counted...)
		}
	}
	if c.returned != nil && read.agents[r.Agent] {
		expiries = append(expiries, c.returned.counted...)
	}
	if read.hasObserver {
		expiries = append(expiries, c.observed...)
	}
	x := c.excused[property]
	for _, e := range expiries {
		x.expiries = withExpiry(x.expiries, e)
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

// isDecidedWithoutWork reports whether only work of the silent nodes keeps the lapsed world from
// deciding a property. A new value in memory can also end a lease, as a flag does. So it counts as
// work only if a restart or wipe of the node, which the model must allow, decides the property,
// too.
func (c *propertyChecker) isDecidedWithoutWork(p model.Property, t transition) bool {
	bare, reborn := map[model.ID]any{}, map[model.ID]any{}
	for id, s := range c.silent { //tidy:unordered it fills maps
		state, err := s.bare(s.lapsed)
		if err != nil || bytes.Equal(state, s.lapsed) || !c.canLoseMemory(id) {
			continue
		}
		bare[id], err = c.adopt(s, state)
		if err == nil {
			reborn[id], err = c.adopt(s, s.restarted(s.lapsed))
		}
		if err != nil {
			return false
		}
	}
	isDecided := func(states map[model.ID]any) bool {
		return c.answer(p, withStates(t.before.lapsed, states), withStates(t.after.lapsed, states)).decides(p)
	}
	return len(bare) > 0 && isDecided(bare) && isDecided(reborn)
}

// canLoseMemory reports whether the model lets an agent do what lapse.restarted does.
func (c *propertyChecker) canLoseMemory(id model.ID) bool {
	agents, budget := c.Sys.Wipe, model.Wipes
	if c.Sys.Node(id).Persists() {
		agents, budget = c.Sys.Restart, model.Restarts
	}
	limit, isLimited := c.Sys.Budgets[budget]
	hasBudget := !isLimited || limit > 0
	return slices.Contains(agents, id) && hasBudget && len(c.Sys.Assumptions) == 0
}
