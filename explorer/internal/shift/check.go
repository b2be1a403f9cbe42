package shift

import (
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// A model depends on the size of a counter in one of three ways, and each needs other amounts:
//
//   - A threshold, as in term > 1000, shows in every larger shift. So every state is compared with a very large one.
//   - A remainder, as in term%10 == 0, and a small constant, as in term == 37, show in one of the consecutive amounts from 1 on.
//   - A large constant, as in term == 50000, shows only if a counter lands on it. People choose round numbers for these.
//
// The last two need thousands of amounts, which a large search cannot afford for every state. But a handler sees only a local state
// and a message, and few states contain all such pairs. These states have a budget of their own. The other states matter to
// properties, assumptions and observers, which can read several agents.

// basicAmounts are tried in every state. The last is still exact as a float64.
var basicAmounts = [...]int{1, 2, 3, 4, 1_000_000, min(1_000_000_000_000_000, math.MaxInt/2)}

const (
	// defaultBudget is about half a second. A budget also limits the growth of the table.
	defaultBudget = 25_000

	// leastAmounts is the number of further amounts that handlers get in spite of the budget.
	leastAmounts = 12

	// comparisonWork is the work of comparing a state with one shift.
	comparisonWork = 1000
)

// Checker tests whether the shifts of states behave like them. It adds these shifts to the table.
type Checker struct {
	folder     *Folder
	counters   *counters
	properties *property.Checker
	reduced    Reducer
	spend      func(work int) bool
	budget     int

	inputs map[input]bool // of the states so far
	novel  []global.State // the states that have added to the inputs
	others []global.State // as many as the budget can reach

	// Buffers.
	moves []global.Move
	got   []property.Answer
}

// input is what a handler is called with. Inputs that are shifts of each other are equal.
type input struct {
	agent   int
	state   uint32 // a name; see nameOf
	message int    // a name; -1: none
	kind    model.MoveKind
	isQuiet bool // no message is in flight. A timer can have to wait for that, and then its action is not called before.
}

// Checker returns a Checker without states. If spend returns false, it skips comparisons, and the search must not give a verdict.
func (f *Folder) Checker(properties *property.Checker, reduced Reducer, spend func(work int) bool) *Checker {
	return &Checker{folder: f, counters: f.counters, properties: properties, reduced: reduced, spend: spend, budget: f.Budget, inputs: map[input]bool{}}
}

// Check returns an error unless an expanded state behaves like its shifts by the basic amounts. It keeps what Finish needs.
func (c *Checker) Check(state *global.State) error {
	if !isShiftable(c.counters.leastIn(state)) || !c.spend(len(basicAmounts)*comparisonWork) {
		return nil
	}
	want := c.behaviourOf(state)
	for _, by := range basicAmounts {
		if err := c.compare(state, want, by); err != nil {
			return err
		}
	}
	known := len(c.inputs)
	c.addInputs(state, want.moves)
	switch {
	case len(c.inputs) > known:
		c.novel = append(c.novel, state.Clone())
	case len(c.others) < c.budget:
		c.others = append(c.others, state.Clone())
	}
	return nil
}

// addInputs includes the calls that give no move in this state, because they could give one in a shift.
func (c *Checker) addInputs(state *global.State, moves []global.Move) {
	sys := c.counters.sys
	inFlight := sys.InFlight(*state)
	add := func(agent, message int, kind model.MoveKind) {
		local := item{agent, state.Agents[agent]}
		least := c.counters.leastOf(local)
		in := input{agent: agent, message: -1, kind: kind, isQuiet: len(inFlight) == 0}
		if message >= 0 {
			m := item{messages, uint32(message)}
			least = min(least, c.counters.leastOf(m))
			in.message = int(c.counters.nameOf(m, -least))
		}
		in.state = c.counters.nameOf(local, -least)
		if least != call.NoCounter { // otherwise, no shift changes it
			c.inputs[in] = true
		}
	}
	for agent := range state.Agents {
		add(agent, -1, 0)
	}
	for _, m := range inFlight {
		add(int(sys.Receivers[m]), int(m), 0)
	}
	for _, m := range moves {
		add(m.Agent, m.Message, m.Kind)
	}
}

// Finish compares the states of all calls of Check with as many further shifts as the budget allows.
func (c *Checker) Finish() error {
	amounts := furtherAmounts(c.counters.sizes())
	if err := c.compareAll(c.novel, amounts, max(c.budget, leastAmounts*len(c.novel))); err != nil {
		return err
	}
	return c.compareAll(c.others, amounts, c.budget)
}

// compareAll makes at most so many comparisons. It tries each amount in all states before it takes the next.
func (c *Checker) compareAll(states []global.State, amounts []int, most int) error {
	const mostKept = 1 << 12 // limits the memory
	var kept []*behaviour
	for n := range min(len(states)*len(amounts), most) {
		if !c.spend(comparisonWork) {
			return nil
		}
		i := n % len(states)
		var want *behaviour
		if i < len(kept) {
			want = kept[i]
		} else {
			want = c.behaviourOf(&states[i])
		}
		if i == len(kept) && i < mostKept {
			kept = append(kept, want)
		}
		if err := c.compare(&states[i], want, amounts[n/len(states)]); err != nil {
			return err
		}
	}
	return nil
}

// furtherAmounts returns amounts for states whose counters have some sizes, the most promising first. None is basic.
func furtherAmounts(sizes []int) (amounts []int) {
	var list []int
	upTo := func(last int) {
		for by := 1; by <= last; by++ {
			list = append(list, by)
		}
	}
	landOn := func(targets []int) {
		for _, target := range targets {
			for _, size := range sizes {
				// The constant can be one less, as 9999 is, and a handler can test the next term or the previous one.
				by := target - size
				list = append(list, by, by-1, by-2, by+1)
			}
		}
	}
	upTo(32)
	landOn(multiplesOfPowers(10, 1))
	upTo(128)
	landOn(multiplesOfPowers(2, 1))
	upTo(1024)
	landOn(multiplesOfPowers(10, 2, 3, 4, 5, 6, 7, 8, 9, 15, 25))
	upTo(4096)
	for digits := int64(11); digits < 100; digits++ {
		landOn(multiplesOfPowers(10, digits))
	}
	isListed := map[int]bool{}
	for _, by := range list {
		if by > 0 && !isListed[by] && !slices.Contains(basicAmounts[:], by) {
			isListed[by] = true
			amounts = append(amounts, by)
		}
	}
	return amounts
}

// multiplesOfPowers returns the products of some factors with the powers of a base, from the base itself up to the range of a uint32.
func multiplesOfPowers(base int64, factors ...int64) (products []int) {
	const limit = min(1<<32, math.MaxInt/2)
	for power := base; power <= limit; power *= base {
		for _, factor := range factors {
			if factor*power <= limit {
				products = append(products, int(factor*power))
			}
		}
	}
	return products
}
