package fair

import (
	"math"
	"runtime"
	"slices"
)

// Special values of a mark. The mark of a visited state is the index, from 1, of the earliest state
// that it leads back to. The mark of a state in a complete component is the number of this
// component, which counts down from the largest other value. With at most MaxStates states, these
// ranges are disjoint.
const (
	unseen     uint32 = 0                  // expanded, and the property is not met
	outside    uint32 = math.MaxUint32     // the property is met
	unexpanded uint32 = math.MaxUint32 - 1 // and the property is not met
	waiting    uint32 = math.MaxUint32 - 2 // inside, but not yet visited
	divided    uint32 = math.MaxUint32 - 3 // inside, in a component that was divided
)

// components finds the strongly connected components among the states that are inside: reachable
// while the property is due, not met, and expanded. It uses Pearce's variant of Tarjan's algorithm
// ("A space-efficient algorithm for finding strongly connected components", 2016), which needs one
// number for each state, and no recursion.
type components struct {
	mark    []uint32
	visited uint32 // number of visited states that are not in a component yet
	number  uint32 // of the last component
	stacks
}

type stacks struct {
	path []frame    // the states whose successors are being visited
	left []uint32   // completed states that lead back to the path
	work []uint32   // for each state of the path: the state, followed by the successors to visit
	room int        // the maximum length of work
	self bits       // the visited states with a move to themselves that serves a class
	more bits       // the states of the path whose successors did not all fit into work
	rest [][]uint32 // the states to search again, for each divided component
}

type frame struct {
	state uint32
	index uint32 // its initial mark
}

// inside reports, after the search, whether a state belongs to a component.
func (c *components) inside(i uint32) bool { return c.mark[i] != unseen && c.mark[i] < unexpanded }

// classify sets the first marks. In the order of the states, that takes a fraction of the time that the search would wait for each.
func (c *check) classify() {
	for n := 0; n < len(c.mark) && c.err == nil; n++ {
		c.poll()
		switch i := uint32(n); {
		case c.met(i):
			c.mark[i] = outside
		case !c.graph.Expanded(i):
			c.mark[i] = unexpanded
		}
	}
}

// admit reports whether a state is inside and not yet visited.
func (c *check) admit(i uint32) bool {
	switch c.mark[i] {
	case unseen:
		c.mark[i] = waiting
	case unexpanded:
		c.unknown = true
	}
	return c.mark[i] == waiting
}

// search visits the states that can be reached from a waiting state, and evaluates each complete
// component.
func (c *check) search(root uint32) {
	c.descend(root)
	for len(c.rest) > 0 && c.err == nil {
		rest := c.rest[len(c.rest)-1]
		c.rest = c.rest[:len(c.rest)-1]
		for _, i := range rest {
			c.mark[i] = waiting
		}
		for _, i := range rest {
			if c.mark[i] == waiting {
				c.descend(i)
			}
		}
	}
}

func (c *check) descend(root uint32) {
	c.visited = 0
	c.work = append(c.work, root)
	for len(c.work) > 0 && c.err == nil {
		i := c.work[len(c.work)-1]
		c.work = c.work[:len(c.work)-1]
		switch top := len(c.path) - 1; {
		case c.mark[i] == waiting:
			c.visit(i)
		case c.path[top].state != i: // visited after it was added
			c.leadsBack(c.mark[i])
		case c.more.has(i):
			c.expand(i, c.movesOf(i))
		default:
			c.leave()
		}
	}
}

func (c *check) visit(i uint32) {
	c.visited++
	c.mark[i] = c.visited
	c.path = append(c.path, frame{i, c.visited})
	moves := c.movesOf(i)
	if !slices.ContainsFunc(moves, func(m Move) bool { return len(m.Classes) > 0 }) {
		c.bad.add(i) // a run can stay in this state
	}
	if slices.ContainsFunc(moves, func(m Move) bool { return m.To == i && len(m.Classes) > 0 }) {
		c.self.add(i)
	}
	if slices.ContainsFunc(moves, func(m Move) bool { return len(m.Postponed) > 0 }) {
		c.owed.canGrow, c.owed.anyPostponed = true, true
	}
	c.expand(i, moves)
}

// expand adds the successors of the last state of the path to work. If there is not enough space,
// it adds only some, but at least one, and the others later. So the length of work does not depend
// on the number of moves. The moves of a state are computed at most once more for each successor
// that is first visited from it.
func (c *check) expand(i uint32, moves []Move) {
	c.work = append(c.work, i)
	bottom := len(c.work)
	c.more.remove(i)
	var sum uint32
	for n := range moves { // in this loop, the cache misses overlap
		sum += c.mark[moves[n].To]
	}
	runtime.KeepAlive(sum)
	for _, m := range moves {
		switch {
		case !c.admit(m.To):
			c.leadsBack(c.mark[m.To])
		case len(c.work) < c.room || len(c.work) == bottom:
			c.work = append(c.work, m.To)
		default:
			c.more.add(i)
		}
	}
}

// leadsBack records the mark of a successor of the last state of the path. The numbers of complete
// components are greater than all marks on the path.
func (c *check) leadsBack(mark uint32) {
	if i := c.path[len(c.path)-1].state; mark < c.mark[i] {
		c.mark[i] = mark
	}
}

// leave removes the last state from the path. If it does not lead back to an earlier state, it
// forms a component with the remaining states after it.
func (c *check) leave() {
	f := c.path[len(c.path)-1]
	c.path = c.path[:len(c.path)-1]
	first := len(c.left)
	c.left = append(c.left, f.state)
	if c.mark[f.state] == f.index {
		for first > 0 && c.mark[c.left[first-1]] >= f.index {
			first--
		}
		c.complete(c.left[first:])
		c.left = c.left[:first]
	}
	if len(c.path) > 0 {
		c.leadsBack(c.mark[f.state])
	}
}

func (c *check) complete(members []uint32) {
	c.number--
	bad := false
	for _, i := range members {
		c.mark[i] = c.number
		bad = bad || c.bad.has(i)
	}
	switch {
	case len(members) == 1 && !c.self.has(members[0]):
	case bad && !c.owed.canGrow || c.fairTogether(members):
		for _, i := range members {
			c.bad.add(i)
		}
	case c.owed.anyPostponed || !c.owed.weak():
		c.divide(members)
	}
}

// divide removes from a component the states in which an owed class is enabled, which the component
// never serves: no fair run in the component visits them infinitely often.
func (c *check) divide(members []uint32) {
	c.number++ // so that there are never more components than states
	var rest []uint32
	for _, i := range members {
		c.mark[i] = divided
		if !slices.ContainsFunc(c.movesOf(i), c.owed.due) {
			rest = append(rest, i)
		}
	}
	c.rest = append(c.rest, rest)
}

// bits is a set of states.
type bits []uint64

func newBits(states int) bits { return make(bits, (states+63)/64) }

func (b bits) has(i uint32) bool { return b[i/64]>>(i%64)&1 != 0 }

// add adds a state, and reports whether it is new.
func (b bits) add(i uint32) bool {
	was := b.has(i)
	b[i/64] |= 1 << (i % 64)
	return !was
}

func (b bits) remove(i uint32) { b[i/64] &^= 1 << (i % 64) }

func (b bits) any() bool { return slices.ContainsFunc(b, func(w uint64) bool { return w != 0 }) }
