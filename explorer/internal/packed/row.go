package packed

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// row contains the moves of one agent in one state, as masks for keys. A move with a message is
// identified by the bit of the message, and an own move by a bit of the agent's field.
type row[K stateset.Words] struct {
	masks[K]
	effects  []effect[K] // for the live moves, in order of their bits
	nameless []effect[K] // for the other own moves that can lead to another state
	counts   []count[K]  // all moves, by budget; nil if each message has one move and no move needs a budget
}

// masks is the part of a row that is read for every state.
type masks[K stateset.Words] struct {
	ownMoves int32 // number of all own moves
	unusual  int32 // positive if an own move is nameless, or may be unknown

	unknown K // messages whose moves are unknown
	live    K // moves that can lead to another state
	sleepy  K // the live moves that can sleep: those that do not halt the agent
	dead    K // dead messages, with their counters

}

// count contains the number of moves that need the same budgets.
type count[K stateset.Words] struct {
	spends   uint8
	own      int
	messages []K // each bit is a move, if the message is in flight
}

// effect is the effect of a move on a key.
type effect[K stateset.Words] struct {
	keep    K     // all bits except the agent's field and, if the message is removed, its bit
	put     K     // the agent's next state, and the messages sent
	sent    K     // the messages sent
	copies  bool  // copies must be counted
	special bool  // the move needs a budget, is observed, loses messages, or fails
	silent  bool  // in a reduced search, the move is skipped unless it changes the observer
	fault   bool  // see local.Transition
	message int32 // -1 for an own move
	bit     int32 // identifies the move

	tr   *local.Transition
	also *effect[K] // the next move with the same message, or nil
}

// rowBuilder computes the row of an agent in a state.
type rowBuilder[K stateset.Words] struct {
	*Relation[K]
	localState
	row row[K]
}

// newRow computes a row from the local transitions.
func (r *Relation[K]) newRow(a int, state uint32) row[K] {
	known := &r.sys.Agents[a].States[state]
	b := rowBuilder[K]{Relation: r, localState: localState{a, state}}
	row := &b.row
	row.unknown, row.ownMoves = r.agents[a].inbox, int32(len(known.Own))
	if !r.plain {
		row.counts = []count[K]{}
	}
	for i := range known.Own {
		b.addOwn(&known.Own[i], known.Omitted == 0)
	}
	known.Received(b.addReceived)
	if r.dead != nil {
		row.dead = r.deadMask(a, state)
	}
	slices.SortStableFunc(row.effects, func(d, e effect[K]) int { return int(d.bit - e.bit) })
	if !known.OwnKnown || known.Omitted != 0 || len(row.nameless) > 0 {
		row.unusual = 1
	}
	return *row
}

// deadMask returns the bits of the messages that are dead for an agent in a state.
func (r *Relation[K]) deadMask(a int, state uint32) (dead K) {
	r.dead.Dead(a, state).Each(func(rank int) {
		mask := r.MessageMask(r.sys.Agents[a].Messages[rank])
		dead = stateset.Or(&dead, &mask)
	})
	return dead
}

// count counts a move with the message of a bit, or an own move if bit is -1.
func (r *row[K]) count(tr *local.Transition, bit int) {
	if r.counts == nil {
		return
	}
	i := slices.IndexFunc(r.counts, func(c count[K]) bool { return c.spends == tr.Spends })
	if i < 0 {
		i = len(r.counts)
		r.counts = append(r.counts, count[K]{spends: tr.Spends})
	}
	c := &r.counts[i]
	if bit < 0 {
		c.own++
		return
	}
	plane := slices.IndexFunc(c.messages, func(k K) bool { return !stateset.HasBit(&k, bit) })
	if plane < 0 {
		plane = len(c.messages)
		var none K
		c.messages = append(c.messages, none)
	}
	stateset.SetBit(&c.messages[plane], bit)
}

// addOwn adds an own move. It is identified by a bit of the agent's field. If there are no more
// bits, if it halts the agent, or if the list of own moves is not final, it is nameless, and never
// sleeps.
func (r *rowBuilder[K]) addOwn(tr *local.Transition, final bool) {
	r.row.count(tr, -1)
	if r.changesNothing(tr) {
		return
	}
	e, f := r.effect(-1, tr), r.agents[r.agent].Field
	if i := len(r.row.effects); i < f.Width() && !r.halts(r.agent, tr.Next) && final {
		r.addLive(f.Bit(i), e, true)
		return
	}
	r.row.nameless = append(r.row.nameless, e)
}

// addReceived adds the moves with a message.
func (r *rowBuilder[K]) addReceived(m uint32, moves []local.Transition) {
	b := r.Bit(m)
	stateset.ClearBit(&r.row.unknown, b)
	sleeps := true
	var first *effect[K]
	for i := range slices.Backward(moves) {
		tr := &moves[i]
		r.row.count(tr, b)
		if r.changesNothing(tr) {
			continue
		}
		e := r.effect(int(m), tr)
		e.also, first = first, &e
		sleeps = sleeps && !r.halts(r.agent, tr.Next)
	}
	if first != nil {
		r.addLive(b, *first, sleeps)
	}
}

func (r *rowBuilder[K]) addLive(bit int, e effect[K], sleeps bool) {
	stateset.SetBit(&r.row.live, bit)
	if sleeps {
		stateset.SetBit(&r.row.sleepy, bit)
	}
	e.bit = int32(bit)
	r.row.effects = append(r.row.effects, e)
}

// changesNothing reports whether a move can be skipped.
func (r *rowBuilder[K]) changesNothing(tr *local.Transition) bool {
	return tr.Number == local.Unseen && (r.isSilent(tr, r.state) ||
		tr.Next == r.state && len(tr.Sent) == 0 && tr.Fate == model.Stays && !tr.Fails && tr.Spends == 0)
}

// isSilent reports whether a reduced search can skip a move unless it changes the observer, because
// it only removes messages or reduces budgets.
func (r *Relation[K]) isSilent(tr *local.Transition, state uint32) bool {
	return r.dead != nil && tr.Next == state && len(tr.Sent) == 0 && tr.Fate != model.Doubles && !tr.Fails
}

// effect computes the effect of a move with a message, or of an own move if message is -1.
func (r *rowBuilder[K]) effect(message int, tr *local.Transition) effect[K] {
	e := effect[K]{message: int32(message), tr: tr, fault: tr.Fault, silent: r.isSilent(tr, r.state)}
	e.special = tr.Spends != 0 || tr.Number != local.Unseen || tr.Fate >= model.Breaks || tr.Fails
	for i := range len(e.keep) {
		e.keep[i] = ^r.agents[r.agent].fieldMask[i]
	}
	stateset.Put(&e.put, r.agents[r.agent].Field, tr.Next)
	for _, m := range tr.Sent {
		b := r.Bit(m)
		e.copies = e.copies || stateset.HasBit(&e.sent, b) // it is sent twice
		stateset.SetBit(&e.sent, b)
		stateset.SetBit(&e.put, b)
	}
	e.copies = e.copies || stateset.Intersects(&e.sent, &r.Counted)
	switch tr.Fate {
	case model.Leaves, model.LeavesEnds:
		stateset.ClearBit(&e.keep, r.Bit(uint32(message)))
		e.copies = e.copies || stateset.HasBit(&r.Counted, r.Bit(uint32(message)))
	case model.Doubles:
		e.copies = true
	}
	e.copies = e.copies && r.bag
	return e
}
