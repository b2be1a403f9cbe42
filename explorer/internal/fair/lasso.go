package fair

import "slices"

// lasso returns the run to the nearest violating component, and its loop there.
func (c *check) lasso() (l Lasso, ok bool) {
	nodes := c.prefix()
	if nodes == nil {
		return Lasso{}, false
	}
	at := nodes[0] / 2
	l = Lasso{Start: at, Due: slices.IndexFunc(nodes, isDue)}
	c.owed.begin() // the prefix need not be fair
	for _, node := range nodes[1:] {
		if c.err != nil {
			return Lasso{}, false
		}
		l.Prefix = append(l.Prefix, Step{c.moveTo(at, node/2), node / 2})
		at = node / 2
	}
	l.Loop = c.loop(at)
	return l, true
}

// tree contains the nodes that a breadth-first search has found, in order.
type tree struct {
	seen    bits
	nodes   []uint32
	parents []uint32 // the position of each node's predecessor, from 1; 0 for a root
	current uint32   // the position of the node that is being expanded
}

// add adds a root or a successor of the current node, and reports whether it is new.
func (t *tree) add(node uint32) bool {
	if !t.seen.add(node) {
		return false
	}
	t.nodes, t.parents = append(t.nodes, node), append(t.parents, t.current)
	return true
}

// queue makes each node the current one, including those that are added meanwhile.
func (t *tree) queue(yield func(node uint32) bool) {
	for t.current = 1; int(t.current) <= len(t.nodes) && yield(t.nodes[t.current-1]); {
		t.current++
	}
}

// path returns the nodes from a root to the current node.
func (t *tree) path() (path []uint32) {
	for k := t.current; k > 0; k = t.parents[k-1] {
		path = append(path, t.nodes[k-1])
	}
	slices.Reverse(path)
	return path
}

// prefix returns the shortest path to a violating component, or nil. A node is a state before or
// after the property has become due: 2 × state, + 1 if it is due. In a from state, a run can
// continue in both ways.
func (c *check) prefix() (nodes []uint32) {
	t := tree{seen: newBits(2 * len(c.mark))}
	reach := func(state uint32, due bool) (violates bool) {
		due = due || t.add(2*state) && c.inside(state) && c.from(state)
		return due && c.inside(state) && t.add(2*state+1) && c.bad.has(state)
	}
	for _, i := range c.graph.Starts() {
		if reach(i, c.from == nil) {
			return []uint32{2*i + 1}
		}
	}
	for node := range t.queue {
		if c.err != nil {
			break
		}
		if !c.graph.Expanded(node / 2) {
			continue
		}
		for _, m := range c.movesOf(node / 2) {
			if reach(m.To, isDue(node)) {
				return append(t.path(), 2*m.To+1)
			}
		}
	}
	return nil
}

func isDue(node uint32) bool { return node%2 != 0 }

// moveTo returns the index of a move between two states: the first that serves an owed class, or
// else the first.
func (c *check) moveTo(from, to uint32) int {
	first := -1
	for k, m := range c.movesOf(from) {
		switch {
		case m.To != to:
		case c.owed.due(m):
			return k
		case first < 0:
			first = k
		}
	}
	return first
}

// loop returns a fair loop through a state of a violating component. In each step, it makes the
// move that reduces the owed classes most. If there is none, it goes to the nearest place where an
// owed class is served or disabled, and finally back to the start.
func (c *check) loop(entry uint32) (steps []Step) {
	seen := newBits(len(c.mark))
	at := entry
	follow := func(way []uint32) {
		for _, to := range way {
			move := c.moveTo(at, to)
			c.owed.serve(c.movesOf(at)[move])
			steps = append(steps, Step{move, to})
			at = to
			c.owed.visit(c.movesOf(at))
		}
	}
	c.owed.begin()
	c.owed.visit(c.movesOf(entry))
	for (c.owed.left > 0 || at != entry) && c.err == nil {
		if to, ok := c.bestMove(at); ok {
			follow([]uint32{to})
		} else {
			follow(c.nearest(at, entry, seen))
		}
	}
	return steps
}

// bestMove returns the successor in the same component that reduces the owed classes most. ok is
// false if none does.
func (c *check) bestMove(at uint32) (to uint32, ok bool) {
	best := 0
	for _, m := range slices.Clone(c.movesOf(at)) {
		if c.mark[m.To] != c.mark[at] {
			continue
		}
		if n := c.owed.settles(m, c.movesOf(m.To)); n > best {
			to, best = m.To, n
		}
	}
	return to, best > 0
}

// nearest returns the shortest path inside a component that reduces the owed classes or, if there
// are none, that leads to entry. The path does not include its first state. It must exist, unless
// the context has ended. seen is empty before and after the call.
func (c *check) nearest(at, entry uint32, seen bits) []uint32 {
	t := tree{seen: seen}
	t.add(at)
	defer func() {
		for _, i := range t.nodes {
			seen.remove(i)
		}
	}()
	for i := range t.queue {
		moves := c.movesOf(i)
		switch {
		case c.err != nil:
			return nil
		case c.owed.left == 0 && i == entry, c.owed.left > 0 && c.owed.settles(Move{}, moves) > 0:
			return t.path()[1:]
		}
		for _, m := range moves {
			if c.mark[m.To] != c.mark[at] {
				continue
			}
			if c.owed.due(m) {
				return append(t.path(), m.To)[1:]
			}
			t.add(m.To)
		}
	}
	panic("fair: a component is not connected, or not fair: the graph is not deterministic")
}
