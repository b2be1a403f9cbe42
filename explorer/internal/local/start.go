package local

import (
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Start is a start state of the system.
type Start struct {
	States   []uint32 // by agent
	Sent     []uint32 // in order
	Observer uint32   // the observer's state
	Slots    []uint32 // of the Environment
}

// Starts creates all agents, in order of ID, for each of the system's AllStarts. It must be called
// first, and only once.
func (t *Table) Starts() (starts []Start, err error) {
	err = t.Caller.Watched(func() error {
		if t.Connections != nil {
			if err := t.Connections.learnSignals(); err != nil {
				return err
			}
		}
		for i := range t.Model.AllStarts() {
			s, err := t.start(i)
			if err != nil {
				return err
			}
			starts = append(starts, s)
		}
		return nil
	})
	return starts, err
}

// start creates all agents for the start with an index.
func (t *Table) start(i int) (s Start, err error) {
	var begun []call.Outcome
	if t.Env != nil {
		s.Slots = make([]uint32, len(t.Env.Limits))
		t.Log.digestText(t.Env.String())
	}
	for a := range t.Agents {
		if t.IsPaused() {
			return s, ErrPaused
		}
		o, err := t.Caller.Begin(i, model.ID(a+1))
		if err != nil {
			return s, err
		}
		next, err := t.state(a, &o, hashOf(o.Next))
		if err != nil {
			return s, err
		}
		sent, err := t.sent(o.Sent)
		if err != nil {
			return s, err
		}
		effect := &Effect{Sent: sent, Timing: o.Timing}
		t.addVersionStart(a, next, effect)
		if t.Env != nil {
			t.Env.Apply(s.Slots, a, effect)
		}
		t.Log.digestMoves(t, a, []Transition{{Next: next, Effect: effect}})
		begun, s.States, s.Sent = append(begun, o), append(s.States, next), append(s.Sent, sent...)
	}
	if t.Observer != nil {
		if s.Observer, err = t.Observer.start(begun); err != nil {
			return s, err
		}
		t.Log.digestText(t.Caller.UnmarkedMemory(t.Observer.States[s.Observer]))
	}
	return s, nil
}

// Begun is called after the start states have been created; see Log.begin.
func (t *Table) Begun() {
	t.Log.begin()
	t.Results = 0
}
