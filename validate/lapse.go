package validate

import (
	"bytes"
	"errors"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A node that is down loses its leases, but does no work. Only the handlers of its expiries say what
// the end of a lease changes, and they can do both. So a lapse makes each expiry, and sorts the
// changes. One is stored if it still shows after a restart.

// lapse has the encoded states of a silent node, in the types of its own machine.
type lapse struct {
	m    *machine.Machine
	last tracelog.Point // its last durable step

	traced []byte // after that step
	alive  []byte // after all expiries so far
	lapsed []byte // traced, without what those expiries have removed that store nothing new
	fresh  []byte // of a new agent

	// work has the expiries that have stored something new, in the order of their first time.
	work []string

	// keepsRising has the path of each leaf that such an expiry has raised, and says whether the
	// expiry raises the leaf every time: see terms.go.
	keepsRising map[string]bool
}

func newLapse(last *record, traced []byte) lapse {
	l := lapse{m: last.machine, last: last.Point, traced: traced, alive: traced, lapsed: traced, keepsRising: map[string]bool{}}
	l.fresh = l.reincarnated(tracelog.Wipe, nil, traced)
	return l
}

// execute calls the handler of a step. If that makes choices, it takes the first alternatives.
func (l *lapse) execute(step tracelog.Step, before []byte) (o machine.Outcome, hasChosen bool, err error) {
	o, err = l.m.Execute(&step, before)
	if len(o.Chosen.Indexes) == 0 {
		return o, false, err
	}
	step.Choices = o.Chosen.Indexes // Execute has missed them in the step
	o, err = l.m.Execute(&step, before)
	return o, true, err
}

// reincarnated returns the state after a restart or a wipe, or another one if the handler fails.
func (l *lapse) reincarnated(move string, disk, otherwise []byte) []byte {
	first := tracelog.Point{Agent: l.last.Agent, Incarnation: l.last.Incarnation + 1, Seq: 1}
	o, _, err := l.execute(tracelog.Step{Point: first, Move: move}, disk)
	if err != nil {
		return otherwise
	}
	return o.After
}

// restarted returns what a restart leaves of a state.
func (l *lapse) restarted(state []byte) []byte {
	if !l.m.Sys.Node(l.last.Agent).Persists() {
		return l.fresh
	}
	disk, err := l.m.Kept(l.last.Agent, state)
	if err != nil {
		return state
	}
	return l.reincarnated(tracelog.Restart, disk, disk)
}

func (l *lapse) decode(state []byte) reflect.Value { return decodeState(l.m, l.last.Agent, state) }

func decodeState(m *machine.Machine, id model.ID, state []byte) reflect.Value {
	codec := m.States[id-1]
	return variable(codec.Type(), codec.MustDecode(string(state)))
}

// encode returns a mix of valid states. If that is too large, the traced state takes its place.
func (l *lapse) encode(state reflect.Value) []byte {
	encoded, err := l.m.States[l.last.Agent-1].Append([]byte{}, state.Interface())
	if err != nil {
		return l.traced
	}
	return encoded
}

// change is that of one field by expiries.
type change struct {
	field                     reflect.Value // in a copy of the lapsed state
	before, after, fresh      reflect.Value
	storedBefore, storedAfter reflect.Value // what a restart makes of before and after
}

// isStored is false if a restart undoes the change, or itself ends the old value but keeps the new.
func (c change) isStored() bool {
	endsAtRestart := !isSame(c.before, c.storedBefore) && isSame(c.after, c.storedAfter)
	return !isSame(c.storedBefore, c.storedAfter) && !endsAtRestart
}

func (c change) storesNews() bool { return !isRemoval(c.storedBefore, c.storedAfter, c.fresh) }

// mix returns the lapsed state after a call of edit for each field that differs in two states.
func (l *lapse) mix(before, after []byte, edit func(change)) []byte {
	if bytes.Equal(before, after) { // as after a heartbeat
		return l.lapsed
	}
	mixed := l.decode(l.lapsed)
	eachField(func(f []reflect.Value) {
		c := change{f[0], f[1], f[2], f[3], f[4], f[5]}
		if !isSame(c.before, c.after) {
			edit(c)
		}
	}, mixed, l.decode(before), l.decode(after), l.decode(l.fresh), l.decode(l.restarted(before)), l.decode(l.restarted(after)))
	return l.encode(mixed)
}

// follow takes the state after an expiry, and reports whether that has stored something new.
func (l *lapse) follow(action string, after []byte) (isWork bool) {
	l.mix(l.alive, after, func(c change) { isWork = isWork || c.storesNews() })
	l.lapsed = l.mix(l.alive, after, func(c change) {
		endsLease := !isWork && isRemoval(c.field, c.after, c.fresh)
		if endsLease || isCountdown(c.field) {
			c.field.Set(c.after)
		}
	})
	if isWork {
		l.noteRises(action, after)
	}
	l.alive = after
	if isWork && !slices.Contains(l.work, action) {
		l.work = append(l.work, action)
		l.lapsed = l.withoutCountdown(l.lapsed, action)
	}
	return isWork
}

// unstored returns the lapsed state with all changes that are not stored.
func (l *lapse) unstored() []byte {
	return l.mix(l.traced, l.alive, func(c change) {
		if !c.isStored() && !isCountdown(c.field) {
			c.field.Set(c.after)
		}
	})
}

// stored returns the lapsed state with all changes that store something new.
func (l *lapse) stored() []byte {
	return l.mix(l.traced, l.alive, func(c change) {
		if c.isStored() && c.storesNews() {
			c.field.Set(c.after)
		}
	})
}

// withoutCountdown returns a state in which the countdown of an expiry does not run. No type says which
// field that is, so it stops each in turn, until the expiry is no longer possible.
func (l *lapse) withoutCountdown(state []byte, action string) []byte {
	step, _ := l.expiry(action)
	decoded := l.decode(state)
	eachField(func(f []reflect.Value) {
		if !isCountdown(f[0]) || !isPossible(l.m, step, l.encode(decoded)) {
			return
		}
		value := f[0].Uint()
		f[0].SetZero()
		if isPossible(l.m, step, l.encode(decoded)) {
			f[0].SetUint(value)
		}
	}, decoded)
	return l.encode(decoded)
}

func isPossible(m *machine.Machine, step tracelog.Step, state []byte) bool {
	_, err := m.Execute(&step, state)
	return !errors.Is(err, machine.ErrDisabled)
}

// expiry returns the step of an expiry, as a trace and as a property would have it.
func (l *lapse) expiry(action string) (tracelog.Step, model.Move) {
	id := l.last.Agent
	return tracelog.Step{Point: l.last, Move: tracelog.Act, Action: action}, model.Move{Kind: model.Act, From: id, To: id, Action: action}
}
