package local

import (
	"hash/maphash"
	"slices"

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
	Spends uint8 // a bit mask of the budgets that it reduces by one
	Fate   model.Fate
	Fault  bool
	Fails  bool // the user code fails: this is an error if the budgets permit the move
}

// effects contains the effects of a table, by their hashes. A collision only costs memory.
type effects map[uint64]*Effect

// get returns an effect with these values.
func (c effects) get(n model.Network, kind model.MoveKind, action string, sent []uint32, spends uint8) *Effect {
	h := maphash.String(seed, action) + uint64(kind)
	for _, m := range sent {
		h = h*0x9e3779b97f4a7c15 + uint64(m)
	}
	e := c[h]
	if e == nil || e.Kind != kind || e.Action != action || e.Spends != spends || !slices.Equal(e.Sent, sent) {
		e = &Effect{Action: action, Sent: sent, Kind: kind, Spends: spends, Fate: kind.Fate(n), Fault: kind.Fault()}
		c[h] = e
	}
	return e
}
