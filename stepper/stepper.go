// Package stepper computes the moves of a single state.
//
// It is simple and slow: it neither packs states nor caches results. Package explorer replays every
// path with it before showing it. Replays and readable reports use it too.
//
// Errors come from user code, which is called twice, with private copies and a time limit: a
// handler is not pure, times out, or returns values that are not plain. If a handler panics, this
// is not an error but a Choice with Panic set, because a path can lead there.
package stepper

import (
	"cmp"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// Stepper computes the moves of one system. It is not safe for concurrent use.
type Stepper struct {
	sys   *model.System
	call  *call.Caller
	limit time.Duration
	env   *environment
	plain *call.Plain // nil unless it is from AsPlainGo
}

// New returns a Stepper for a system, which must not be modified afterwards. It returns a one-line
// error if the system fails its Check, or if a type cannot have plain values. The limit applies to
// each call of user code; 0: 10 s.
func New(sys *model.System, limit time.Duration) (*Stepper, error) {
	c, err := call.New(sys, limit)
	if err != nil {
		return nil, err
	}
	return With(c, sys, limit), nil
}

// With is New with an existing caller for the same system, which must not be used concurrently.
// States and messages have the caller's encoding.
func With(c *call.Caller, sys *model.System, limit time.Duration) *Stepper {
	return &Stepper{sys: sys, call: c, limit: cmp.Or(limit, call.DefaultLimit), env: newEnvironment(sys)}
}

// System returns the system, which must not be modified.
func (s *Stepper) System() *model.System { return s.sys }

// Start returns the first start state.
func (s *Stepper) Start() (State, error) { return s.StartAt(0) }

// StartAt returns the start state for one of System.AllStarts. If Fresh or Start of an agent panics,
// this is an error: a *call.PanicError.
func (s *Stepper) StartAt(number int) (st State, err error) {
	st.left = s.sys.Budgets
	begin := s.call.Begin
	if s.plain != nil {
		begin = s.plain.Begin
	}
	memory, original, err := s.observerStart()
	if err != nil {
		return State{}, err
	}
	var begun []call.Outcome
	for _, id := range s.sys.Population() {
		o, err := begin(number, id)
		if err != nil {
			return State{}, err
		}
		begun = append(begun, o)
		st.locals = append(st.locals, o.Next)
		st.network = send(s.sys.Network, st.network, id, o)
		st.originals = st.originals.withState(s, id, o)
		st.elapsed = s.env.timed(st.elapsed, id, o.Timing)
	}
	st.memory, st.originals.memory = memory, original
	for i, o := range begun {
		e := call.Event{Kind: model.Beginning, Agent: model.ID(i + 1), After: o.Next, Sent: o.Sent}
		if st.memory, st.originals.memory, err = s.observe(st, e, o.Originals); err != nil {
			return State{}, err
		}
	}
	return st, nil
}

// observerStart returns the first state of the observer, or "" without one, and as plain Go its original.
func (s *Stepper) observerStart() (memory string, original any, err error) {
	switch {
	case s.sys.Observer == nil:
		return "", nil, nil
	case s.plain != nil:
		return s.plain.ObserverStart()
	}
	memory, err = s.call.ObserverStart()
	return memory, nil, err
}

// observe is observerStart for the state after a move from st, whose results have some originals.
func (s *Stepper) observe(st State, e call.Event, after *call.Originals) (memory string, original any, err error) {
	switch {
	case s.sys.Observer == nil:
		return "", nil, nil
	case s.plain == nil:
		memory, err = s.call.Observe(st.memory, e)
		return memory, nil, err
	}
	var before any
	if e.Kind != model.Beginning {
		before = s.originalState(st, e.Agent)
	}
	return s.plain.Observe(st.memory, s.originalMemory(st), e, before, s.originalInFlight(st, e.Message), after)
}
