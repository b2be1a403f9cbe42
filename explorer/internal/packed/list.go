package packed

import (
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// This file makes moves one by one, directly from the local transitions. This is needed for ordered
// networks and sparse layouts, which have no masks, and if the caller needs to know each move. It also
// pays in a system of one agent, where masks would be computed for each state and used once.

// lister contains buffers for listing moves.
type lister[K stateset.Words] struct {
	net, sent []uint32 // the messages in a state, and those that a move adds

	// In a reduced search, bit i of these masks belongs to net[i].
	dead uint64   // the dead messages
	to   []uint64 // by agent, the messages to it

	sleeps  bool // some moves can sleep
	sleep   K    // those that sleep in the state
	asleep  K    // those, and the moves made so far
	wakes   []K  // by agent, the moves that do not commute with its own
	skipped int  // the number of moves that were skipped
}

// Made is a move of a packed state.
type Made[K stateset.Words] struct {
	*local.Transition
	Agent, Message int // the message of the move, or -1
	Next           K

	Observable bool // the state of an agent or the observer changes
	Leaves     bool // it leads to another state, or would if Next contained the dead messages that it sends
	sleep      K    // the sleep set of Next
}

// Moves calls f for each move of a state, including those that change nothing: first the moves with
// a message, then the agents' own moves, and those of the environment. It returns false if something is
// unknown, as Expand does; f can have been called before. The argument of f is valid until f returns.
func (x *Expander[K]) Moves(k *K, f func(*Made[K])) (ok bool) {
	x.list.sleeps = false
	return x.listMoves(k, f)
}

// listMoves is Moves without the moves in x.list.sleep.
func (x *Expander[K]) listMoves(k *K, f func(*Made[K])) (ok bool) {
	r, l := x.r, &x.list
	if r.sys.Env != nil {
		return x.listInEnvironment(k, f)
	}
	if !r.knowsOwnMoves(k) {
		return false
	}
	l.net = r.deliverable(k, l.net[:0])
	if l.sleeps {
		x.prepareSleep()
	}
	if r.dead != nil {
		x.findDead(k)
	}
	for i, m := range l.net {
		if i > 0 && l.net[i-1] == m {
			continue // identical copies are one move
		}
		name := r.nameOf(i, m)
		if r.plain && l.sleeps && name >= 0 && stateset.HasBit(&l.sleep, name) {
			l.skipped++ // the common case: the message has one move, so skip the lookup
			continue
		}
		a := int(r.sys.Receivers[m])
		moves, known := r.sys.Known(a, stateset.Get(k, r.agents[a].Field), m)
		if !known || !x.makeNamed(k, a, int(m), i, name, moves, f) {
			return false
		}
	}
	for a := range r.agents {
		s := &r.sys.Agents[a].States[stateset.Get(k, r.agents[a].Field)]
		for j := range s.Own {
			name := -1
			if s.Omitted == 0 { // else the list can change
				name = r.nameOfOwn(a, j)
			}
			if !x.makeNamed(k, a, -1, -1, name, s.Own[j:j+1], f) {
				return false
			}
		}
	}
	return true
}

// makeNamed makes the moves with one message, or one own move, unless they sleep. name identifies
// them in sleep sets; it is -1 for moves that never sleep.
func (x *Expander[K]) makeNamed(k *K, a, message, at, name int, moves []local.Transition, f func(*Made[K])) (ok bool) {
	r, l := x.r, &x.list
	sleeps := l.sleeps && name >= 0
	if sleeps && stateset.HasBit(&l.sleep, name) {
		for i := range moves {
			if r.affords(k, moves[i].Spends) {
				l.skipped++
			}
		}
		return true
	}
	for i := range moves {
		if !x.makeListed(k, a, message, at, &moves[i], f) {
			return false
		}
		sleeps = sleeps && !r.halts(a, moves[i].Next) && !(r.fifo && moves[i].Fate >= model.Breaks)
	}
	if sleeps {
		stateset.SetBit(&l.asleep, name)
	}
	return true
}

// makeListed makes one move. at is the index of its message in x.list.net.
func (x *Expander[K]) makeListed(k *K, a, message, at int, tr *local.Transition, f func(*Made[K])) (ok bool) {
	r := x.r
	made := &x.made // allocated once
	made.Transition, made.Agent, made.Message, made.Next = tr, a, message, *k
	if tr.Spends != 0 && !r.spend(&made.Next, tr) {
		return true // the move is not possible
	}
	if tr.Fails {
		return false
	}
	observed, ok := r.observe(&made.Next, tr)
	if !ok {
		return false
	}
	made.Observable = observed || tr.Next != stateset.Get(k, r.agents[a].Field)
	if !made.Observable && r.isSilent(tr, tr.Next) {
		x.list.skipped++
		if x.Assumed != nil && tr.IsAssumed() { // the verdict needs to know whether the fault can happen
			_, ok = x.Assumed(tr.Kind, &made.Next)
		}
		return ok
	}
	if uint64(tr.Next) > r.agents[a].Max {
		return false
	}
	stateset.Put(&made.Next, r.agents[a].Field, tr.Next)
	if x.list.sleeps {
		made.sleep = stateset.AndNot(&x.list.asleep, &x.list.wakes[a])
	}
	if r.sys.Env != nil {
		ok = x.deliverInEnvironment(k, made, at)
	} else {
		ok = x.deliver(k, made, at)
	}
	if !ok {
		return false
	}
	if x.Assumed != nil && tr.IsAssumed() {
		if holds, known := x.Assumed(tr.Kind, &made.Next); !holds {
			return known
		}
	}
	made.Leaves = made.Next != *k || r.dead != nil && x.sendsDead(k, tr)
	f(made)
	return true
}

// deliverable appends the messages that can have moves: on ordered networks, the first of each
// queue. In a sparse layout, copies are repeated.
func (r *Relation[K]) deliverable(k *K, net []uint32) []uint32 {
	if !r.fifo {
		return r.Codec.InFlight(k, net)
	}
	for q, f := range r.Codec.Extra[r.sys.QueuesAt():] {
		if c := stateset.Get(k, f); c != 0 {
			net = append(net, r.sys.Queues[q].Contents[c].First)
		}
	}
	return net
}

// expandByList expands a state move by move.
func (x *Expander[K]) expandByList(k, sleep *K) (moves int, ok bool) {
	l := &x.list
	l.sleeps, l.sleep, l.asleep, l.skipped = x.r.dead == nil && x.r.sys.Env == nil, *sleep, *sleep, 0
	ok = x.listMoves(k, func(m *Made[K]) {
		moves++
		if m.Leaves {
			x.Out.Emit(&m.Next, &m.sleep)
			x.IsEnd = x.IsEnd && m.Fault
		}
		if x.Step != nil && m.Observable {
			x.Step(k, &m.Next)
		}
	})
	return moves + l.skipped, ok
}
