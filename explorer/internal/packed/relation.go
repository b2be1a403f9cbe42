// Package packed computes the successors of packed states. The results are the same as in package
// global, but a hundred times as fast, because the effects of local transitions are stored as masks
// for complete keys.
//
// It calls no user code. If the result of a move is unknown, or a successor does not fit into the
// layout, it returns false. The search then solves this, and tries again.
package packed

import (
	"math/bits"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/reduce"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/model"
)

// Relation is the transition relation of a system, for the keys of one layout. Between calls of
// Update, several goroutines can read it, each with its own Expander.
type Relation[K stateset.Words] struct {
	Codec       *stateset.Codec[K]
	sys         global.System
	agents      []agent[K]
	owners      []*agent[K]      // by bit: the agent of a field, or the receiver of a message
	queues      []stateset.Field // of an ordered network
	connected   K                // the fields of the queues of local.Connections
	bag         bool
	fifo        bool
	plain       bool         // each message in flight has exactly one move, and no move needs a budget
	byList      bool         // moves are made one by one; see list.go
	named       int          // by list: the number of bits that identify messages in sleep sets; see nameMoves
	ownMoveBits int          // by list: the number of further bits for the own moves of each agent
	dead        *reduce.Dead // the messages to remove from successors, or nil
	skips       bool         // see isSilent

	stale   map[localState]struct{} // states with new transitions since their rows were computed
	results int                     // number of results included in the rows
}

// localState identifies a state of an agent.
type localState struct {
	agent int
	state uint32
}

// agent contains the position of an agent's state in a key, and its moves.
type agent[K stateset.Words] struct {
	stateset.Field
	rows       []row[K] // by state; empty if byList is set
	dead       []K      // by state: its dead messages, with their counters; empty unless they are removed from a dense layout
	fieldMask  K        // the bits of the field
	inbox      K        // the bits of the messages to this agent
	toSelf     K        // the messages of the agent to itself, with their counters
	moveBits   K        // the identifiers of its moves in sleep sets: the bits of inbox, and of the field for own moves
	wakes      K        // the identifiers of the moves that do not commute with its own
	queuesTo   K        // the fields of the queues to this agent
	queuesFrom K        // and from it
	earlier    K        // the identifiers of the moves of the agents before it

	canCrash, canRefuse bool
}

// NewRelation returns the relation for a layout. If dead is not nil, successors do not contain dead
// messages. If its scope allows, moves that only remove messages are skipped.
func NewRelation[K stateset.Words](sys global.System, l *stateset.Layout, dead *reduce.Dead) *Relation[K] {
	m := sys.Model
	r := &Relation[K]{
		Codec:  stateset.NewCodec[K](l, sys.QueuesAt()),
		sys:    sys,
		agents: make([]agent[K], len(sys.Agents)),
		owners: make([]*agent[K], 64*l.Words),
		bag:    m.Network == model.Bag,
		fifo:   m.Network.Ordered(),
		plain:  !m.Lossy && !m.SlowRestarts && len(m.Crash) == 0 && len(sys.Budgets) == 0 && !slices.ContainsFunc(m.Agents, hasIrregularDeliveries),
		byList: m.Network.Ordered() || l.Sparse() || len(m.Agents) == 1 || len(m.Assumptions) > 0 || sys.Env != nil,
		dead:   dead,
		skips:  dead != nil && dead.Scope == reduce.Covered,
		stale:  map[localState]struct{}{},
	}
	for a := range r.agents {
		agent := &r.agents[a]
		agent.Field = l.Agents[a]
		agent.fieldMask[agent.Word] = agent.Mask()
		agent.moveBits = agent.fieldMask
		agent.canCrash = m.Snapshot != nil || slices.Contains(m.Crash, model.ID(a+1))
		agent.canRefuse = m.Agents[a].CanRefuse()
		for i := range agent.Width() {
			r.owners[agent.Bit(i)] = agent
		}
	}
	r.findQueues()
	r.nameMoves()
	r.learnMessages(0)
	r.Update()
	return r
}

// hasIrregularDeliveries reports whether a message to an agent can have no move, or several.
func hasIrregularDeliveries(n model.Node) bool {
	return n.CanRefuse() || n.CanInterrupt() || choice.PoolOf(n) != nil
}

// ByList reports whether moves are made one by one, which is slower.
func (r *Relation[K]) ByList() bool { return r.byList }

// QueuesAt returns the index of the first queue in the extra components.
func (r *Relation[K]) QueuesAt() int { return r.sys.QueuesAt() }

// MovesSleep reports whether moves of different agents commute, so that sleep sets are sound. On a
// set that loses messages, they do not: after a message is sent again and then lost, it is not in
// flight; if it is lost first, it is. Package reduce explains why they are not used with dead messages,
// and local.Environment why not with an environment.
func (r *Relation[K]) MovesSleep() bool {
	m := r.sys.Model
	return !(m.Network == model.Set && m.Lossy) && len(m.Assumptions) == 0 && r.dead == nil && r.sys.Env == nil
}

// learnMessages adds the messages from index from on.
func (r *Relation[K]) learnMessages(from int) {
	if !r.fifo && !r.Codec.Sparse() {
		for m := from; m < r.Codec.Messages; m++ {
			b := r.Codec.Bit(uint32(m))
			agent := &r.agents[r.sys.Messages[m].To-1]
			r.owners[b] = agent
			stateset.SetBit(&agent.inbox, b)
			stateset.SetBit(&agent.moveBits, b)
			if e := &r.sys.Messages[m]; e.From == e.To {
				own := r.Codec.MessageMask(uint32(m))
				agent.toSelf = stateset.Or(&agent.toSelf, &own)
			}
			for i := range agent.rows {
				stateset.SetBit(&agent.rows[i].unknown, b)
			}
		}
	}
	var all, seen K // the identifiers of all moves, and of the observed ones
	for a := range r.agents {
		r.agents[a].earlier = all
		all = stateset.Or(&all, &r.agents[a].moveBits)
		if r.sys.Observer.Sees(a) {
			seen = stateset.Or(&seen, &r.agents[a].moveBits)
		}
	}
	for a := range r.agents {
		if r.agents[a].wakes = r.agents[a].moveBits; r.sys.Observer.Sees(a) {
			r.agents[a].wakes = stateset.Or(&r.agents[a].wakes, &seen)
		}
	}
}

// Learned records that new local transitions of a state are known.
func (r *Relation[K]) Learned(f *global.State) {
	for a, state := range f.Agents {
		if int(state) < len(r.agents[a].rows) {
			r.stale[localState{a, state}] = struct{}{}
		}
	}
}

// Update adds new messages, local states and transitions, which must fit into the layout, and
// applies changes of the dead messages.
func (r *Relation[K]) Update() {
	if known := len(r.sys.Messages); !r.fifo && r.Codec.Messages < known {
		from := r.Codec.Messages
		r.Codec.Learn(known)
		r.learnMessages(from)
	}
	r.results = r.sys.Results
	for a := range r.agents {
		for state := len(r.agents[a].rows); !r.byList && state < len(r.sys.Agents[a].States); state++ {
			r.agents[a].rows = append(r.agents[a].rows, r.newRow(a, uint32(state)))
		}
	}
	for s := range r.stale { //tidy:unordered each row is packed by itself
		r.agents[s.agent].rows[s.state] = r.newRow(s.agent, s.state)
	}
	clear(r.stale)
	if r.dead != nil {
		updateDead(r)
	}
}

// Halted reports whether an agent is halted in a state.
func (r *Relation[K]) Halted(k *K) bool {
	if !r.sys.AnyHalted {
		return false
	}
	for a := range r.agents {
		if r.halts(a, stateset.Get(k, r.agents[a].Field)) {
			return true
		}
	}
	return false
}

// halts reports whether an agent is halted in one of its states.
func (r *Relation[K]) halts(a int, state uint32) bool {
	return r.sys.AnyHalted && r.sys.Agents[a].States[state].Halted
}

// observe sets the observer's state in a successor. ok is false if it is unknown.
func (r *Relation[K]) observe(next *K, tr *local.Transition) (changed, ok bool) {
	if tr.Number == local.Unseen {
		return false, true
	}
	f := r.Codec.Extra[r.sys.ObserverAt()]
	before := stateset.Get(next, f)
	after, known := r.sys.Observer.After(before, tr.Number)
	if !known || uint64(after) > f.Max {
		return false, false
	}
	stateset.Put(next, f, after)
	return before != after, true
}

// affords reports whether the budgets permit a move.
func (r *Relation[K]) affords(k *K, cost local.Cost) bool {
	for b := cost.Spends; b != 0; b &= b - 1 {
		if budget := bits.TrailingZeros16(b); stateset.Get(k, r.Codec.Extra[budget]) < cost.Amount(budget) {
			return false
		}
	}
	return true
}

// exhausted returns the budgets of which nothing is left.
func (r *Relation[K]) exhausted(k *K) (budgets uint16) {
	for b := range r.sys.Budgets {
		if stateset.Get(k, r.Codec.Extra[b]) == 0 {
			budgets |= 1 << b
		}
	}
	return budgets
}

// spend reduces the budgets that a move needs. ok is false if one has too little left.
func (r *Relation[K]) spend(next *K, tr *local.Transition) (ok bool) {
	for b := tr.Spends; b != 0; b &= b - 1 {
		budget := bits.TrailingZeros16(b)
		f := r.Codec.Extra[budget]
		amount := tr.Amount(budget)
		if stateset.Get(next, f) < amount {
			return false
		}
		(*next)[f.Word] -= uint64(amount) << f.Shift
	}
	return true
}

// knowsOwnMoves reports whether all own moves that the budgets permit in a state are known.
func (r *Relation[K]) knowsOwnMoves(k *K) bool {
	for a := range r.agents {
		s := &r.sys.Agents[a].States[stateset.Get(k, r.agents[a].Field)]
		if !s.OwnKnown {
			return false
		}
		for b := s.Omitted; b != 0; b &= b - 1 {
			if r.affords(k, local.Cost{Spends: uint16(b & -b)}) {
				return false
			}
		}
	}
	return true
}

// MaskOf returns the bits of a key that contain the given parts of a state.
func (r *Relation[K]) MaskOf(reads *global.Reads) (mask K) {
	for a, read := range reads.Agents {
		if read {
			mask = stateset.Or(&mask, &r.agents[a].fieldMask)
		}
	}
	if reads.Observer && r.sys.Observer != nil {
		f := r.Codec.Extra[r.sys.ObserverAt()]
		mask[f.Word] |= f.Mask()
	}
	if reads.Cuts && r.sys.Env != nil {
		for _, f := range slotFields(r)[:r.sys.Env.Overlap()] {
			mask[f.Word] |= f.Mask()
		}
	}
	if reads.Network {
		present := stateset.AndNot(&r.Codec.NetworkBits, &r.Codec.Counters)
		mask = stateset.Or(&mask, &present)
	}
	if reads.Copies {
		mask = stateset.Or(&mask, &r.Codec.Counters)
	}
	return mask
}

// ReadsOf returns the agents whose fields are in a mask, and whether that of the observer is.
func (r *Relation[K]) ReadsOf(mask *K) global.Reads {
	reads := global.Reads{Agents: make([]bool, len(r.agents))}
	for a := range r.agents {
		reads.Agents[a] = r.agents[a].Max == 0 || stateset.Intersects(mask, &r.agents[a].fieldMask)
	}
	if r.sys.Observer != nil {
		f := r.Codec.Extra[r.sys.ObserverAt()]
		reads.Observer = f.Max == 0 || stateset.Get(mask, f) != 0
	}
	return reads
}

// Near returns a function that reports whether a state differs from another one in at most one
// agent.
func (r *Relation[K]) Near(other stateset.Key) func(k stateset.Key) bool {
	to := *stateset.WordsOf[K](other)
	var all K
	for a := range r.agents {
		all = stateset.Or(&all, &r.agents[a].fieldMask)
	}
	return func(key stateset.Key) bool {
		k := stateset.WordsOf[K](key)
		differs := false
		for i := 0; i < len(*k); i++ {
			x := ((*k)[i] ^ to[i]) & all[i]
			if x == 0 {
				continue
			}
			if differs || x&^r.owners[i<<6|bits.TrailingZeros64(x)].fieldMask[i] != 0 {
				return false
			}
			differs = true
		}
		return true
	}
}
