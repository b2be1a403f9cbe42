package fair

import "context"

// check checks one property.
type check struct {
	ctx     context.Context
	err     error // of the context; ends all loops
	graph   Graph
	from    func(i uint32) bool // nil: the property is due at the start
	met     func(i uint32) bool
	unknown bool // a run can reach a state that was not expanded

	components
	bad  bits // the states of violating components
	owed owed

	moves []Move // the moves of the state last
	last  int64  // -1: none
	polls int
}

func newCheck(ctx context.Context, g Graph, from, met func(i uint32) bool) *check {
	return &check{
		ctx:   ctx,
		graph: g,
		from:  from,
		met:   met,
		components: components{
			mark:   make([]uint32, g.States()),
			number: divided,
			stacks: stacks{room: g.States(), self: newBits(g.States()), more: newBits(g.States())},
		},
		bad:  newBits(g.States()),
		owed: newOwed(g.Classes()),
		last: -1,
	}
}

func (c *check) run() (Result, error) {
	c.err = c.ctx.Err()
	violated := c.evaluate()
	c.components.stacks = stacks{} // release memory for the search for a path
	if violated && c.err == nil {
		// A state that can be reached only through states that are not expanded is in no known run.
		if lasso, ok := c.lasso(); ok && c.err == nil {
			return Result{Violated, lasso}, nil
		}
	}
	switch {
	case c.err != nil:
		return Result{}, c.err
	case c.unknown:
		return Result{Verdict: Undecided}, nil
	}
	return Result{Verdict: Holds}, nil
}

// evaluate evaluates every component that a run can reach while the property is due, and reports
// whether one violates it.
func (c *check) evaluate() bool {
	c.classify()
	if c.from == nil {
		for _, i := range c.graph.Starts() {
			if c.admit(i) {
				c.search(i)
			}
		}
		return c.bad.any()
	}
	for n := range c.graph.States() {
		i := uint32(n)
		if c.poll(); c.err != nil {
			break
		}
		if !c.graph.Expanded(i) {
			c.unknown = true
		} else if c.mark[i] == unseen && c.from(i) && c.admit(i) {
			c.search(i)
		}
	}
	return c.bad.any()
}

// poll checks the context from time to time.
func (c *check) poll() {
	if c.polls++; c.polls%1024 == 0 && c.err == nil {
		c.err = c.ctx.Err()
	}
}

// movesOf returns the moves of a state. They are valid until the next call.
func (c *check) movesOf(i uint32) []Move {
	if c.last == int64(i) {
		return c.moves
	}
	c.poll()
	c.moves, c.last = c.graph.Moves(i, c.moves[:0]), int64(i)
	return c.moves
}

// fairTogether reports whether a run can stay in a component. If not, c.owed contains the classes
// that are not served.
func (c *check) fairTogether(members []uint32) bool {
	component := c.mark[members[0]]
	c.owed.begin()
	for _, i := range members {
		moves := c.movesOf(i)
		c.owed.visit(moves)
		for _, m := range moves {
			if c.mark[m.To] == component {
				c.owed.serve(m)
			}
		}
		if c.owed.left == 0 && !c.owed.canGrow || c.err != nil {
			break
		}
	}
	return c.owed.left == 0
}
