package shift

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// item is a value that has a number in the table.
type item struct {
	domain int // the index of an agent, for its states; or messages, or observer
	number uint32
}

const (
	messages = -1
	observer = -2
)

// shifted is an item with an amount that is added to its counters.
type shifted struct {
	item
	by int
}

// counters shifts the values of a table, each only once.
type counters struct {
	sys     global.System
	shifter call.Shifter

	least   map[item]int
	names   map[shifted]uint32       // see nameOf
	named   map[call.Envelope]uint32 // by value; that of a state is the body
	numbers map[shifted]uint32       // in the table
}

func newCounters(sys global.System) *counters {
	return &counters{
		sys: sys, shifter: call.ShifterOf(sys.Caller),
		least: map[item]int{}, names: map[shifted]uint32{}, named: map[call.Envelope]uint32{}, numbers: map[shifted]uint32{},
	}
}

// mapped returns a message, or a state as the body of an envelope, in which each counter is replaced by the result of f.
func (c *counters) mapped(it item, f func(counter int) int) (e call.Envelope) {
	switch it.domain {
	case messages:
		e = c.sys.Messages[it.number].Envelope
		e.Body = c.shifter.Body(e.Body, f)
	case observer:
		e.Body = c.shifter.Memory(c.sys.Observer.States[it.number], f)
	default:
		e.Body = c.shifter.Local(model.ID(it.domain+1), c.sys.Agents[it.domain].States[it.number].Bytes, f)
	}
	return e
}

// valueOf is mapped for a shift.
func (c *counters) valueOf(it item, by int) call.Envelope {
	return c.mapped(it, func(counter int) int { return counter + by })
}

func (c *counters) leastOf(it item) int {
	least, known := c.least[it]
	if !known {
		least = slices.Min(append(c.countersIn(it), call.NoCounter))
		c.least[it] = least
	}
	return least
}

// sizes returns the counters of all states that the search has found, in ascending order.
func (c *counters) sizes() []int {
	all := map[int]bool{}
	for it := range c.least { //tidy:unordered the result is sorted
		for _, n := range c.countersIn(it) {
			all[n] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

func (c *counters) countersIn(it item) (all []int) {
	c.mapped(it, func(counter int) int {
		all = append(all, counter)
		return counter
	})
	return all
}

// leastIn returns the least counter of a state, except for crashed agents; or call.NoCounter.
func (c *counters) leastIn(f *global.State) int {
	least := call.NoCounter
	for a, s := range f.Agents {
		if !c.hasCrashed(f, a) {
			least = min(least, c.leastOf(item{a, s}))
		}
	}
	for _, m := range c.sys.Network(*f) {
		least = min(least, c.leastOf(item{messages, m.Message()}))
	}
	if c.sys.Observer != nil {
		least = min(least, c.leastOf(item{observer, f.Component(c.sys.ObserverAt())}))
	}
	return least
}

func (c *counters) hasCrashed(f *global.State, agent int) bool {
	return c.sys.Agents[agent].States[f.Agents[agent]].Crashed
}

// nameOf returns a number for a shifted value, without adding it to the table. The numbers begin at 0.
func (c *counters) nameOf(it item, by int) uint32 {
	name, known := c.names[shifted{it, by}]
	if known {
		return name
	}
	value := c.valueOf(it, by)
	name, known = c.named[value]
	if !known {
		name = uint32(len(c.named))
		c.named[value] = name
	}
	c.names[shifted{it, by}] = name
	return name
}

// numberOf adds a shifted value to the table. That calls user code, for its label.
func (c *counters) numberOf(it item, by int) (number uint32, err error) {
	number, known := c.numbers[shifted{it, by}]
	if known {
		return number, nil
	}
	switch value := c.valueOf(it, by); it.domain {
	case messages:
		number, err = local.InternMessage(c.sys.Table, value)
	case observer:
		number = c.sys.Observer.Intern(value.Body)
	default:
		number, err = local.InternState(c.sys.Table, it.domain, value.Body)
	}
	if err == nil {
		c.numbers[shifted{it, by}] = number
	}
	return number, err
}

// shiftAll returns a state in which all counters are shifted, also those of crashed agents.
func (c *counters) shiftAll(f global.State, by int) (_ global.State, err error) {
	shift := func(domain int, number uint32) uint32 {
		if err == nil {
			number, err = c.numberOf(item{domain, number}, by)
		}
		return number
	}
	g := f.Clone()
	for a, s := range g.Agents {
		g.Agents[a] = shift(a, s)
	}
	for i, m := range g.Net {
		g.Net[i] = m.With(shift(messages, m.Message()))
	}
	slices.Sort(g.Net)
	if at := c.sys.ObserverAt(); c.sys.Observer != nil {
		g.SetComponent(at, shift(observer, f.Component(at)))
	}
	for q := range c.sys.Queues {
		at, content := c.sys.QueuesAt()+q, uint32(0)
		for _, m := range c.sys.Queues[q].Messages(f.Component(at)) {
			content = c.sys.Push(q, content, shift(messages, m))
		}
		g.SetComponent(at, content)
	}
	return g, err
}

// keepCrashed gives the agents that have crashed in a state the same local states in another.
func (c *counters) keepCrashed(from, to *global.State) {
	for a, s := range from.Agents {
		if c.hasCrashed(from, a) {
			to.Agents[a] = s
		}
	}
}
