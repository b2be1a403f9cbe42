package local

import (
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Observer contains the known states of the observer and its known transitions. It is called once
// for each pair of its state and a transition of an agent.
type Observer struct {
	States []string // encoded
	Sizes  []int    // the lengths of their neutral forms

	table   *Table
	numbers map[string]uint32
	values  []any         // decoded, for properties; nil until it is read
	seen    []seen        // the observed transitions, by Number
	next    pairs[uint32] // by state and transition
	sees    []bool        // by agent: whether it is observed

	decoded         int // see Table.DecodeAll
	noticesDelivery bool
}

// seen is a transition with the data that the observer needs.
type seen struct {
	Move
	before uint32
}

func newObserver(t *Table) *Observer {
	o := &Observer{table: t, numbers: map[string]uint32{}}
	for _, id := range t.Model.Population() {
		o.sees = append(o.sees, t.Model.Observer.Sees(id))
	}
	return o
}

// number assigns a number to a transition.
func (o *Observer) number(tr *Transition, agent int, before uint32, message int) uint32 {
	if o == nil || !o.sees[agent] || tr.Kind == model.Reconnect {
		return Unseen
	}
	n := uint32(len(o.seen))
	tr.Number = n
	o.seen = append(o.seen, seen{Move{agent, message, *tr}, before})
	return n
}

// After returns the observer's state after a transition, if it is known.
func (o *Observer) After(state, transition uint32) (next uint32, known bool) {
	if transition == Unseen {
		return state, true
	}
	return o.next.get(state, transition)
}

// Sees reports whether the observer observes an agent.
func (o *Observer) Sees(agent int) bool { return o != nil && o.sees[agent] }

// NoticesDelivery reports whether any known delivery changes the observer's state.
func (o *Observer) NoticesDelivery() bool { return o != nil && o.noticesDelivery }

func (o *Observer) numberOf(bytes string) uint32 {
	n, known := o.numbers[bytes]
	if !known {
		n = uint32(len(o.States))
		o.numbers[bytes] = n
		o.States = append(o.States, bytes)
		o.Sizes = append(o.Sizes, len(o.table.Caller.NeutralMemory(bytes)))
		o.values = append(o.values, nil)
	}
	return n
}

// Observe returns the observer's state after a transition.
func (o *Observer) Observe(state uint32, tr *Transition) (uint32, error) {
	t := o.table
	if next, known := o.After(state, tr.Number); known {
		return next, nil
	}
	s := &o.seen[tr.Number]
	e := call.Event{
		Kind: tr.Kind, Action: tr.Action, Agent: model.ID(s.Agent + 1),
		Before: t.Agents[s.Agent].States[s.before].Bytes,
		After:  t.Agents[s.Agent].States[s.Next].Bytes,
	}
	if s.Message >= 0 {
		e.Message = &t.Messages[s.Message].Envelope
	}
	for _, m := range tr.Sent {
		e.Sent = append(e.Sent, t.Messages[m].Envelope)
	}
	bytes, err := t.Caller.Observe(o.States[state], e)
	if err != nil {
		t.Last = s.Name()
		return 0, err
	}
	next := o.numberOf(bytes)
	o.next.add(state, tr.Number, next)
	if s.IsHandled() && next != state {
		o.noticesDelivery = true
	}
	t.Results++
	t.Log.addObserved(t, state, tr.Number, next)
	return next, nil
}

// ReactsHere reports whether the observer changes its state when an agent ignores a message, or
// the network loses or duplicates it. It checks the observer's states from index from on, and
// assigns no numbers.
func (o *Observer) ReactsHere(agent int, state, message uint32, from int) bool {
	t := o.table
	bytes := t.Agents[agent].States[state].Bytes
	e := call.Event{Agent: model.ID(agent + 1), Message: &t.Messages[message].Envelope, Before: bytes, After: bytes}
	for _, e.Kind = range t.Agents[agent].messageKinds {
		for _, before := range o.States[from:] {
			if after, err := t.Caller.Observe(before, e); err != nil || after != before {
				return true
			}
		}
	}
	return false
}

// start returns the observer's state after all agents have started.
func (o *Observer) start(begun []call.Outcome) (uint32, error) {
	memory, err := o.table.Caller.ObserverStart()
	for a := 0; a < len(begun) && err == nil; a++ {
		memory, err = o.table.Caller.Observe(memory, call.Event{
			Kind: model.Beginning, Agent: model.ID(a + 1), After: begun[a].Next, Sent: begun[a].Sent,
		})
	}
	if err != nil {
		return 0, err
	}
	return o.numberOf(memory), nil
}

// Value returns a decoded state of the observer, which all readers share. If the system has
// no observer, it panics; a property that calls it then fails.
func (o *Observer) Value(state uint32) any {
	if o == nil {
		panic("it reads the observer, but the system has none")
	}
	if o.values[state] == nil {
		o.values[state] = o.table.Caller.Memory(o.States[state])
	}
	return o.values[state]
}
