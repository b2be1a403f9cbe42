package shift

import (
	"cmp"
	"hash/maphash"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
)

// In ordinary Raft no state is a shift of another, because the log keeps its old terms while the current term grows. But a later state
// can be an earlier one in which the counters from some value on have all grown alike, and the lower ones have stayed.
//
// The moves between the two can repeat for ever if the agents only compare, copy or overwrite the counters that stay. They cannot if an agent
// counts one of these up, or reacts to the gap. Only the moves of one loop can be tested for that with many gaps, and not all moves of
// all states. So this wider relation serves to find loops, and never to fold the states of a proof.

// Comparer finds states that differ only in their counters. Crashed agents must be equal in them. It is not safe for concurrent use.
type Comparer struct {
	counters *counters
	seed     maphash.Seed
	outlines map[item]uint64
}

// NewComparer returns a comparer for the states of a system.
func NewComparer(sys global.System) *Comparer {
	return &Comparer{counters: newCounters(sys), seed: maphash.MakeSeed(), outlines: map[item]uint64{}}
}

// Outline returns a hash of a state without its counters. Only its equality with others of the same comparer means anything.
func (c *Comparer) Outline(f *global.State) (outline uint64) {
	for _, it := range c.itemsOf(f) {
		outline += c.outlineOf(it)
	}
	return outline
}

func (c *Comparer) outlineOf(it item) uint64 {
	outline, isKnown := c.outlines[it]
	if !isKnown {
		type located struct {
			domain int
			value  call.Envelope
		}
		outline = maphash.Comparable(c.seed, located{it.domain, c.counters.mapped(it, func(int) int { return 0 })})
		c.outlines[it] = outline
	}
	return outline
}

// itemsOf returns the values of a state whose counters can grow. On ordered networks, messages are in the order of their queues.
func (c *Comparer) itemsOf(f *global.State) (items []item) {
	sys := c.counters.sys
	for a, s := range f.Agents {
		if !c.counters.hasCrashed(f, a) {
			items = append(items, item{a, s})
		}
	}
	if sys.Observer != nil {
		items = append(items, item{observer, f.Component(sys.ObserverAt())})
	}
	for _, m := range sys.InFlight(*f) {
		items = append(items, item{messages, m})
	}
	return items
}

// GrowthBetween returns the growth that turns one state into another. ok is false if there is none.
func (c *Comparer) GrowthBetween(low, high *global.State) (g call.Growth, ok bool) {
	countersOf := func(f *global.State) (all []int) {
		for _, it := range c.itemsOf(f) {
			all = append(all, c.counters.countersIn(it)...)
		}
		return all
	}
	g, ok = call.GrowthOf(countersOf(low), countersOf(high))
	return g, ok && c.HasGrown(low, high, g)
}

// HasGrown reports whether a growth turns one state into another.
func (c *Comparer) HasGrown(low, high *global.State, g call.Growth) bool {
	sys := c.counters.sys
	for i := range sys.ObserverAt() {
		if low.Component(i) != high.Component(i) {
			return false
		}
	}
	for a, s := range low.Agents {
		hasCrashed := c.counters.hasCrashed(low, a) || c.counters.hasCrashed(high, a)
		if hasCrashed && high.Agents[a] != s {
			return false
		}
	}
	return slices.Equal(c.valuesOf(low, g), c.valuesOf(high, call.Growth{}))
}

// valuesOf returns the items of a state after a growth, in an order that does not depend on their numbers.
func (c *Comparer) valuesOf(f *global.State, g call.Growth) (values []call.Envelope) {
	firstMessage := 0
	for _, it := range c.itemsOf(f) {
		values = append(values, c.counters.mapped(it, g.Apply))
		if it.domain != messages {
			firstMessage++
		}
	}
	if !c.counters.sys.Model.Network.Ordered() {
		slices.SortFunc(values[firstMessage:], func(a, b call.Envelope) int {
			return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.Body, b.Body))
		})
	}
	return values
}

// Grows reports whether a growth changes a message.
func (c *Comparer) Grows(message uint32, g call.Growth) bool {
	return slices.ContainsFunc(c.counters.countersIn(item{messages, message}), func(counter int) bool { return counter >= g.From })
}

// Lags reports whether a growth leaves a counter of a state as it is.
func (c *Comparer) Lags(f *global.State, g call.Growth) bool {
	return slices.ContainsFunc(c.itemsOf(f), func(it item) bool {
		return slices.ContainsFunc(c.counters.countersIn(it), func(counter int) bool { return counter < g.From })
	})
}
