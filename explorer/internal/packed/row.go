package packed

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/engine"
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
}

// count contains the number of moves that need the same budgets.
type count[K stateset.Words] struct {
	cost     local.Cost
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
	r *Relation[K]
	localState
	row row[K]
}

// newRow computes a row from the local transitions.
func (r *Relation[K]) newRow(a int, state uint32) row[K] {
	known := &r.sys.Agents[a].States[state]
	b := rowBuilder[K]{r: r, localState: localState{a, state}}
	row := &b.row
	row.unknown, row.ownMoves = r.agents[a].inbox, int32(len(known.Own))
	if !r.plain {
		row.counts = []count[K]{}
	}
	for i := range known.Own {
		b.addOwn(&known.Own[i], known.Omitted == 0)
	}
	known.Received(b.addReceived)
	if !known.OwnKnown || known.Omitted != 0 || len(row.nameless) > 0 {
		row.unusual = 1
	}
	return *row
}

// count counts a move with the message of a bit, or an own move if bit is -1.
func (r *row[K]) count(tr *local.Transition, bit int) {
	if r.counts == nil {
		return
	}
	i := slices.IndexFunc(r.counts, func(c count[K]) bool { return c.cost == tr.Cost })
	if i < 0 {
		i = len(r.counts)
		r.counts = append(r.counts, count[K]{cost: tr.Cost})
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
func (b *rowBuilder[K]) addOwn(tr *local.Transition, final bool) {
	b.row.count(tr, -1)
	if b.changesNothing(tr) {
		return
	}
	e, f := b.effect(-1, tr), b.r.agents[b.agent].Field
	if i := len(b.row.effects); i < f.Width() && !b.r.halts(b.agent, tr.Next) && final {
		b.addLive(f.Bit(i), e, true)
		return
	}
	b.row.nameless = append(b.row.nameless, e)
}

// addReceived adds the moves with a message.
func (b *rowBuilder[K]) addReceived(m uint32, moves []local.Transition) {
	bit := b.r.Codec.Bit(m)
	stateset.ClearBit(&b.row.unknown, bit)
	sleeps := true
	var first *effect[K]
	for i := range slices.Backward(moves) {
		tr := &moves[i]
		b.row.count(tr, bit)
		if b.changesNothing(tr) {
			continue
		}
		e := b.effect(int(m), tr)
		e.also, first = first, &e
		sleeps = sleeps && !b.r.halts(b.agent, tr.Next)
	}
	if first != nil {
		b.addLive(bit, *first, sleeps)
	}
}

func (b *rowBuilder[K]) addLive(bit int, e effect[K], sleeps bool) {
	stateset.SetBit(&b.row.live, bit)
	if sleeps {
		stateset.SetBit(&b.row.sleepy, bit)
	}
	e.bit = int32(bit)
	effects := append(b.row.effects, e)
	i := len(effects) - 1
	for ; i > 0 && effects[i-1].bit > e.bit; i-- { // they arrive almost in order
		effects[i] = effects[i-1]
	}
	effects[i] = e
	b.row.effects = effects
}

// changesNothing reports whether a move can be skipped.
func (b *rowBuilder[K]) changesNothing(tr *local.Transition) bool {
	return tr.Number == local.Unseen && (b.r.isSilent(tr, b.state) ||
		tr.Next == b.state && len(tr.Sent) == 0 && tr.Fate == engine.Stays && !tr.Fails && tr.Spends == 0)
}

// effect computes the effect of a move with a message, or of an own move if message is -1.
func (b *rowBuilder[K]) effect(message int, tr *local.Transition) effect[K] {
	e := effect[K]{message: int32(message), tr: tr, fault: tr.Fault, silent: b.r.isSilent(tr, b.state)}
	e.special = tr.Spends != 0 || tr.Number != local.Unseen || tr.Fate >= engine.Breaks || tr.Fails
	for i := range len(e.keep) {
		e.keep[i] = ^b.r.agents[b.agent].fieldMask[i]
	}
	stateset.Put(&e.put, b.r.agents[b.agent].Field, tr.Next)
	for _, m := range tr.Sent {
		bit := b.r.Codec.Bit(m)
		e.copies = e.copies || stateset.HasBit(&e.sent, bit) // it is sent twice
		stateset.SetBit(&e.sent, bit)
		stateset.SetBit(&e.put, bit)
	}
	e.copies = e.copies || stateset.Intersects(&e.sent, &b.r.Codec.Counted)
	switch tr.Fate {
	case engine.Leaves, engine.LeavesEnds:
		stateset.ClearBit(&e.keep, b.r.Codec.Bit(uint32(message)))
		e.copies = e.copies || stateset.HasBit(&b.r.Codec.Counted, b.r.Codec.Bit(uint32(message)))
	case engine.Doubles:
		e.copies = true
	}
	e.copies = e.copies && b.r.bag
	return e
}
