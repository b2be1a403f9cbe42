package local

import (
	"hash/maphash"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Transition is the result of a move for an agent. A system of one agent has one for each move of each
// state, so it is small.
type Transition struct {
	*Effect
	Next   uint32 // the next state of the agent
	Number uint32 // identifies the transition for the observer, or Unseen
}

// Effect is the part of a transition that many share. It must not be modified.
type Effect struct {
	Action string   // the name of an own action
	Sent   []uint32 // in order; can contain a message several times
	Kind   model.MoveKind
	Cost
	Fate  engine.Fate
	Fault bool
	Fails bool // the user code fails: this is an error if the budgets permit the move

	// These are zero without an Environment.
	Needs  Needs         `json:",omitzero"` // the conditions of the move
	Timing engine.Timing `json:",omitzero"`
	Cut    uint32        `json:",omitzero"` // of a partition or its healing: the index of the cut, plus 1

	Choice string `json:",omitzero"` // see model.Move
}

// Cost is what a move takes from the budgets. They are given by their indexes in Table.Budgets.
type Cost struct {
	Spends uint16 // a bit mask of the budgets that it reduces by one
	Again  string `json:",omitzero"` // a byte with the budget of each further reduction, which faults in a row make
}

// Amount returns by how much the move reduces a budget.
func (c Cost) Amount(budget int) uint32 {
	amount := uint32(c.Spends >> budget & 1)
	for i := range len(c.Again) {
		if int(c.Again[i]) == budget {
			amount++
		}
	}
	return amount
}

// costOf returns the cost for the Spends of an outcome.
func (t *Table) costOf(spends []model.Budget) (c Cost) {
	for _, b := range spends {
		switch i := slices.Index(t.Budgets, b); {
		case i < 0:
		case c.Spends>>i&1 == 0:
			c.Spends |= 1 << i
		default:
			c.Again += string(rune(i))
		}
	}
	return c
}

// IsAssumed reports whether the move happens only if the assumptions of the system hold after it.
func (e *Effect) IsAssumed() bool { return e.Fault && e.Kind != model.Heal }

// Chooses reports whether the move is an alternative of a step.
func (e *Effect) Chooses() bool { return e.Choice != "" }

// Arrives reports whether a message reaches its receiver: that handles it, or is down.
func (e *Effect) Arrives() bool { return e.Kind == model.Deliver || e.Kind == model.Miss }

// IsHandled reports whether the move is a delivery or a notice.
func (e *Effect) IsHandled() bool { return e.Kind == model.Deliver || e.Kind == model.Notice }

// effects contains the effects of a table, by their hashes. A collision only costs memory.
type effects map[uint64]*Effect

// get returns the effect of an outcome in a table that sends these messages.
func (c effects) get(t *Table, o *call.Outcome, sent []uint32) *Effect {
	kind, action := o.Move.Kind, o.Move.Action
	cost, needs := t.costOf(o.Spends), Needs(0)
	h := maphash.String(seed, action) + uint64(kind)
	if t.Env != nil {
		needs = maskOf(t.Conditions, o.Spends)
		h += uint64(o.Timing.Started)<<8 + uint64(o.Timing.Stopped)<<24
	}
	if o.Move.Choice != "" {
		h += maphash.String(seed, o.Move.Choice) << 1
	}
	for _, m := range sent {
		h = h*0x9e3779b97f4a7c15 + uint64(m)
	}
	e := c[h]
	if e == nil || e.Kind != kind || e.Action != action || e.Choice != o.Move.Choice ||
		e.Cost != cost || e.Needs != needs || e.Timing != o.Timing || !slices.Equal(e.Sent, sent) {
		e = &Effect{Action: action, Choice: o.Move.Choice, Sent: sent, Kind: kind, Cost: cost, Fate: kind.Fate(t.Model.Network), Fault: kind.Fault(), Needs: needs, Timing: o.Timing}
		c[h] = e
		if kind.OfMessage() && len(sent) > 0 {
			t.Answers = append(t.Answers, e)
		}
	}
	return e
}
