package packed

// Sleep sets (Patrice Godefroid, Partial-Order Methods for the Verification of Concurrent Systems,
// LNCS 1032, 1996, chapter 5), for a breadth-first search.
//
// Moves of different agents commute: a move reads and changes the state of one agent, removes a
// message that only this agent can receive, and adds messages to a bag or a set, which have no
// order (for an exception, see Relation.MovesSleep). So if u and t are moves of two agents in a
// state s, s·u·t and s·t·u are the same state, and one of the two orders is enough: if u is made
// first in s, it can sleep in s·t. A sleeping move continues to sleep after moves that it commutes
// with; other moves wake it.
//
// Two moves that need the same budget commute, too: if one order is possible, so is the other, and
// both lead to the same state. Two moves that the observer observes do not commute: see
// agent.wakes.
//
// Sleep sets skip moves that lead to states found in another way, but no states. They do not change
// the report: sleeping moves are counted, and diagrams and paths are computed without sleep sets.
//
// Every state is found at its true distance. Proof: of all shortest paths to a state x, take the
// least, comparing two paths at their first difference, by the order in which the state there lists
// its moves. None of its moves sleeps:
//
// Suppose that the path's next move u slept in a state c on the path. The sleep set of a state is
// the intersection of the sets emitted by all its predecessors in the previous level. So it is a
// subset of what the path's own predecessor s emitted with the path's own move t. So u and t
// commute, and either s made u before t, or u already slept in s, and so on. So in some state on
// the path, u was made before the path's own move there. All moves of the path from there to c
// commute with u, so u can be made there first, and the others after it. This is a path of the same
// length to x, and it is less: a contradiction, if its states are expanded like those of the old
// path. They are not halted, because a move into a halted state never sleeps. As soon as a state is
// inconsistent, and therefore not expanded, all sleep sets are discarded; and systems with a
// boundary have none.
//
// A sleep set can be made smaller at any time. On an ordered network, moves of different agents
// commute as well, because each queue has one sender and one receiver. The exceptions are moves that
// break a connection: they never sleep, and wake all others.
//
// Moves are identified by bits. In a dense layout, they are those of the messages, and of the fields of
// the agents for their own moves. Where moves are listed, the bits are assigned here.

import "github.com/caulk-go/caulk/explorer/internal/stateset"

// nameMoves assigns the bits of a sleep set where moves are listed.
func (r *Relation[K]) nameMoves() {
	if !r.byList {
		return
	}
	var k K
	if r.named = r.Codec.MostInFlight(); r.fifo {
		r.named = min(len(r.queues), 64*len(k))
	}
	r.ownMoveBits = (64*len(k) - r.named) / len(r.agents)
	for a := range r.agents {
		var none K
		r.agents[a].moveBits = none
		for i := range r.ownMoveBits {
			stateset.SetBit(&r.agents[a].moveBits, r.nameOfOwn(a, i))
		}
	}
	for q := 0; r.fifo && q < r.named; q++ {
		stateset.SetBit(&r.agents[r.sys.Queues[q].To-1].moveBits, q)
	}
}

// nameOf returns the bit that identifies a message, given by its index in the list of those in
// flight; -1 for none.
func (r *Relation[K]) nameOf(i int, m uint32) int {
	if r.fifo {
		i = int(r.sys.QueueOf[m])
	}
	if i >= r.named {
		return -1
	}
	return i
}

// nameOfOwn returns the bit that identifies the i-th own move of an agent; -1 for none.
func (r *Relation[K]) nameOfOwn(a, i int) int {
	if i >= r.ownMoveBits {
		return -1
	}
	return r.named + a*r.ownMoveBits + i
}

// sortByReceiver sets x.list.to and x.list.wakes for the messages of a sparse layout.
func (x *Expander[K]) sortByReceiver() {
	r, l := x.r, &x.list
	clear(l.to)
	for i, m := range l.net {
		l.to[r.sys.Receivers[m]] |= 1 << (i & 63)
	}
	if r.sys.Observer == nil {
		return // l.wakes is l.to
	}
	var seen uint64 // the observed moves
	for a, messages := range l.to {
		if r.sys.Observer.Sees(a) {
			seen |= messages
		}
	}
	for a, messages := range l.to {
		l.wakes[a] = messages
		if r.sys.Observer.Sees(a) {
			l.wakes[a] = seen
		}
	}
}

// setSleep sets the sleep set of the state after a listed move.
func (x *Expander[K]) setSleep(made *Made[K]) {
	l, wakes := &x.list, &x.r.agents[made.Agent].wakes
	for i := 0; i < len(made.sleep); i++ {
		made.sleep[i] = l.asleep[i] &^ (*wakes)[i]
	}
	made.sleep[0] &^= l.wakes[made.Agent]
}
