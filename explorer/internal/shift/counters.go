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
	domain int // the index of an agent, for its states; or messages, or observer; in counters.numbers also a queue
	number uint32
}

const (
	messages = -1
	observer = -2
	queues   = -3 // the contents of the first queue; the other queues follow downwards
)

// key returns a number for the item, because maps of structs take several times as long.
func (it item) key() uint64 { return uint64(it.domain)<<32 | uint64(it.number) }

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
	names   map[shifted]uint32        // see nameOf
	named   map[call.Envelope]uint32  // by value; that of a state is the body
	numbers map[int]map[uint64]uint32 // in the table, by amount and key
}

func newCounters(sys global.System) *counters {
	return &counters{
		sys: sys, shifter: call.ShifterOf(sys.Caller),
		least: map[item]int{}, names: map[shifted]uint32{}, named: map[call.Envelope]uint32{}, numbers: map[int]map[uint64]uint32{},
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
func (c *counters) numberOf(it item, by int) (uint32, error) {
	return c.lookUp(c.numbersFor(by), it, by)
}

func (c *counters) numbersFor(by int) map[uint64]uint32 {
	numbers := c.numbers[by]
	if numbers == nil {
		numbers = map[uint64]uint32{}
		c.numbers[by] = numbers
	}
	return numbers
}

// lookUp is numberOf with the result of numbersFor.
func (c *counters) lookUp(numbers map[uint64]uint32, it item, by int) (number uint32, err error) {
	number, known := numbers[it.key()]
	switch {
	case known:
		return number, nil
	case it.domain <= queues:
		number, err = c.shiftContent(queues-it.domain, it.number, by)
	case it.domain == messages:
		number, err = local.InternMessage(c.sys.Table, c.valueOf(it, by))
	case it.domain == observer:
		number = c.sys.Observer.Intern(c.valueOf(it, by).Body)
	default:
		number, err = local.InternState(c.sys.Table, it.domain, c.valueOf(it, by).Body)
	}
	if err == nil {
		numbers[it.key()] = number
	}
	return number, err
}

func (c *counters) shiftContent(queue int, content uint32, by int) (shifted uint32, _ error) {
	for _, m := range c.sys.Queues[queue].Messages(content) {
		m, err := c.numberOf(item{messages, m}, by)
		if err != nil {
			return 0, err
		}
		shifted = c.sys.Push(queue, shifted, m)
	}
	return shifted, nil
}

// shiftAll sets g to a state in which all counters of f are shifted, also those of crashed agents.
func (c *counters) shiftAll(g, f *global.State, by int) (err error) {
	numbers := c.numbersFor(by)
	shift := func(domain int, number uint32) uint32 {
		if err == nil {
			number, err = c.lookUp(numbers, item{domain, number}, by)
		}
		return number
	}
	g.Set(*f)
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
		if at := c.sys.QueuesAt() + q; f.Component(at) != 0 {
			g.Extra[at] = shift(queues-q, f.Extra[at])
		}
	}
	return err
}

// keepCrashed gives the agents that have crashed in a state the same local states in another.
func (c *counters) keepCrashed(from, to *global.State) {
	for a, s := range from.Agents {
		if c.hasCrashed(from, a) {
			to.Agents[a] = s
		}
	}
}
