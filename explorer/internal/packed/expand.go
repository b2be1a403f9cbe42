package packed

import (
	"math/bits"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Expander computes the successors of packed states. Each goroutine needs its own.
type Expander[K stateset.Words] struct {
	Out *stateset.Outbox[K] // receives the successors, except the state itself

	// Step, if set, is called for each move that changes the state of an agent or the observer.
	// Sleep sets must be empty then.
	Step func(k, next *K)

	// Sleepless says that nobody reads the sleep sets of successors, so they need not be computed.
	Sleepless bool

	// Ends requests IsEnd, which reports whether the last expanded state is an end: no move other
	// than a fault leads to another state.
	Ends, IsEnd bool

	// Assumed reports whether the assumptions of the system hold in a state after a fault. Without
	// assumptions, it is nil.
	Assumed func(fault model.MoveKind, next *K) (holds, known bool)

	r    *Relation[K]
	all  masks[K] // of the current state
	dead K        // the dead messages of the current state, in a dense layout
	list lister[K]
	made Made[K] // the current move of Moves

	around surroundings

	_ [128]byte // prevents false sharing with the next expander
}

// NewExpander returns an expander that adds successors to an outbox.
func (r *Relation[K]) NewExpander(out *stateset.Outbox[K]) *Expander[K] {
	x := &Expander[K]{Out: out, r: r}
	const padding = 16 // prevents false sharing with the next expander
	x.list.to = make([]uint64, len(r.agents), len(r.agents)+padding)
	x.list.wakes = x.list.to
	if r.sys.Observer != nil {
		x.list.wakes = make([]uint64, len(r.agents), len(r.agents)+padding)
	}
	return x
}

// Expand emits the successors of a state, except those of sleeping moves, and returns the number of
// its moves. No agent may be halted. It returns false if the result of a move is unknown, or if a
// successor does not fit into the layout. The caller must then solve this, and expand the state
// again. Successors emitted before are valid.
func (x *Expander[K]) Expand(k, sleep *K) (moves int, ok bool) {
	x.IsEnd = true
	moves, ok = x.expand(k, sleep)
	var none K
	if ok && x.Ends && x.IsEnd && *sleep != none {
		x.expand(k, &none) // a move that sleeps may lead to another state
	}
	return moves, ok
}

func (x *Expander[K]) expand(k, sleep *K) (moves int, ok bool) {
	if x.r.byList {
		return x.expandByList(k, sleep)
	}
	return x.expandByMask(k, sleep)
}

// expandByMask is the hot loop. Each bit of a key identifies moves of only one agent. So the masks of
// all agents can be combined without a branch, and a single loop makes the moves.
func (x *Expander[K]) expandByMask(k, sleep *K) (moves int, ok bool) {
	r, all := x.r, &x.all
	r.combine(k, all)
	if stateset.Intersects(k, &all.unknown) || all.unusual > 0 && !r.knowsOwnMoves(k) {
		return 0, false
	}
	if r.dead != nil {
		x.dead = r.deadIn(k)
	}
	for i := 0; i < len(*k); i++ {
		possible := (*k)[i] | ^r.Codec.MessageBits[i] // an own move needs no message
		all.live[i] &= possible &^ (*sleep)[i]
		all.sleepy[i] &= possible
	}
	for i := 0; i < len(*k); i++ {
		for b := all.live[i]; b != 0; b &= b - 1 {
			agent := r.owners[i<<6|bits.TrailingZeros64(b)]
			row := &agent.rows[stateset.Get(k, agent.Field)]
			n := bits.OnesCount64(row.live[i] & (b&-b - 1))
			for j := range i {
				n += bits.OnesCount64(row.live[j])
			}
			for e := &row.effects[n]; e != nil; e = e.also {
				if !x.make(k, sleep, e, agent) {
					return 0, false
				}
			}
		}
	}
	if all.unusual > 0 && !x.makeNameless(k, sleep) {
		return 0, false
	}
	if r.plain {
		return int(all.ownMoves) + stateset.CountBits(k, &r.Codec.MessageBits), true
	}
	return r.countMoves(k), true
}

// combine computes the union of the masks of all agents in a state. The first word is separate, so that
// it stays in registers: the compiler does not unroll loops. There are too few registers for the masks
// that most searches do not need.
func (r *Relation[K]) combine(k *K, all *masks[K]) {
	var unknown, live uint64
	var ownMoves, unusual int32
	*all = masks[K]{}
	agents := r.agents
	for a := range agents {
		agent := &agents[a]
		m := &agent.rows[stateset.Get(k, agent.Field)]
		unknown, live, ownMoves, unusual = unknown|m.unknown[0], live|m.live[0], ownMoves+m.ownMoves, unusual+m.unusual
		for i := 1; len(*k) > 1 && i < len(*k); i++ {
			all.unknown[i] |= m.unknown[i]
			all.live[i] |= m.live[i]
		}
	}
	all.unknown[0], all.live[0], all.ownMoves, all.unusual = unknown, live, ownMoves, unusual
	if !r.sys.AnyHalted {
		all.sleepy = all.live
		return
	}
	for a := range r.agents {
		m := &r.agents[a].rows[stateset.Get(k, r.agents[a].Field)]
		for i := 0; i < len(*k); i++ {
			all.sleepy[i] |= m.sleepy[i]
		}
	}
}

// makeNameless makes the own moves that have no bit. It returns false if something is unknown.
func (x *Expander[K]) makeNameless(k, sleep *K) (ok bool) {
	for a := range x.r.agents {
		agent := &x.r.agents[a]
		nameless := agent.rows[stateset.Get(k, agent.Field)].nameless
		for i := range nameless {
			if !x.make(k, sleep, &nameless[i], agent) {
				return false
			}
		}
	}
	return true
}

// make makes one move, and emits the successor if it differs. It returns false if something is
// unknown.
func (x *Expander[K]) make(k, sleep *K, e *effect[K], agent *agent[K]) (ok bool) {
	next := *k
	observed := false
	if e.special {
		if e.tr.Spends != 0 && !x.r.spend(&next, e.tr) {
			return true // the move is not possible
		}
		if e.tr.Fails {
			return false
		}
		if observed, ok = x.r.observe(&next, e.tr); !ok {
			return false
		}
		if e.silent && !observed {
			return true
		}
		if e.tr.Fate >= engine.Breaks {
			next = stateset.AndNot(&next, &agent.toSelf)
		}
	}
	for i := 0; i < len(next); i++ {
		next[i] &= e.keep[i]
	}
	if x.r.bag && (e.copies || stateset.Intersects(&next, &e.sent)) {
		for i := 0; i < len(next); i++ { // masks cannot count copies: start again with the old network
			next[i] |= (*k)[i] & x.r.Codec.NetworkBits[i]
		}
		if !x.r.deliverDense(&next, agent, uint32(e.message), e.tr) {
			return false
		}
	}
	var asleep K // the moves of earlier agents count as made before this one
	for i := 0; i < len(next); i++ {
		next[i] |= e.put[i]
		asleep[i] = ((*sleep)[i] | x.all.sleepy[i]&agent.earlier[i]) &^ agent.wakes[i]
	}
	if x.r.dead != nil {
		x.IsEnd = x.IsEnd && (e.fault || next == *k) // a move that only sends dead messages is still a move
		x.removeDead(&next, agent, e.tr)
	}
	if next != *k {
		x.Out.Emit(&next, &asleep)
		x.IsEnd = x.IsEnd && e.fault
	}
	if x.Step != nil && (observed || (next[agent.Word]^(*k)[agent.Word])&agent.Mask() != 0) {
		x.made.Next = next // copied, so that next is not allocated on the heap
		x.Step(k, &x.made.Next)
	}
	return true
}

// countMoves counts the moves of a state, if some need a budget, or if a message does not always
// have one move.
func (r *Relation[K]) countMoves(k *K) (moves int) {
	for a := range r.agents {
		row := &r.agents[a].rows[stateset.Get(k, r.agents[a].Field)]
		for i := range row.counts {
			c := &row.counts[i]
			if !r.affords(k, c.cost) {
				continue
			}
			moves += c.own
			for j := range c.messages {
				moves += stateset.CountBits(k, &c.messages[j])
			}
		}
	}
	return moves
}
