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
// the end of a lease changes, and they can do both. So a lapse makes each expiry, and keeps of it:
//
//   - everything, if it stores nothing new. It may still remove a lease from the disk.
//   - only that its countdown has ended, if it stores something new and starts that countdown again.
//     That is recurring work, such as a campaign for the next term.
//   - otherwise, what it changes in memory. That is the end of a lease which also keeps a record.
//
// A change is stored if it still shows after a restart. Other countdowns follow each expiry.

// lapse has the encoded states of a silent node, in the types of its own machine.
type lapse struct {
	m    *machine.Machine
	last tracelog.Point // its last durable step

	traced []byte // after that step
	alive  []byte // after all expiries so far
	lapsed []byte // with what is kept of them
	quiet  []byte // the same, without the expiries that send a message
	fresh  []byte // of a new agent

	stored reflect.Value // what a restart leaves of alive

	// work has the expiries that have stored something new, in the order of their first time.
	work []string
}

func newLapse(last *record, traced []byte) lapse {
	l := lapse{m: last.machine, last: last.Point, traced: traced, alive: traced, lapsed: traced, quiet: traced}
	l.fresh = l.reincarnated(tracelog.Wipe, nil, traced)
	l.stored = l.decode(l.restarted(traced))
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

func (l *lapse) decode(state []byte) reflect.Value {
	codec := l.m.States[l.last.Agent-1]
	return variable(codec.Type(), codec.MustDecode(string(state)))
}

func (l *lapse) encode(state reflect.Value) ([]byte, error) {
	return l.m.States[l.last.Agent-1].Append([]byte{}, state.Interface())
}

// follow takes the outcome of an expiry. It reports whether the lapsed state has all its changes.
func (l *lapse) follow(action string, o machine.Outcome) (isWhole bool, err error) {
	if bytes.Equal(o.After, l.alive) { // such as a heartbeat
		return true, nil
	}
	stored := l.decode(l.restarted(o.After))
	isWhole = true
	eachField(func(f []reflect.Value) { isWhole = isWhole && isRemoval(f[0], f[1], f[2]) }, l.stored, stored, l.decode(l.fresh))
	isRecurringWork := !isWhole && l.recurs(action, o.Timing)

	before, after := l.decode(l.alive), l.decode(o.After)
	keep := func(state []byte) ([]byte, error) {
		kept := l.decode(state)
		eachField(func(f []reflect.Value) {
			field, before, after := f[0], f[1], f[2]
			endsLeaseInMemory := !isRecurringWork && isSame(f[3], f[4])
			isKept := isWhole || endsLeaseInMemory || isCountdown(field)
			if isKept && !isSame(before, after) {
				field.Set(after)
			}
		}, kept, before, after, l.stored, stored)
		return l.encode(kept)
	}
	l.lapsed, err = keep(l.lapsed)
	if err == nil && len(o.Sent) == 0 {
		l.quiet, err = keep(l.quiet)
	}
	if err == nil && !isWhole && !slices.Contains(l.work, action) {
		l.work = append(l.work, action)
		l.lapsed, err = l.withoutCountdown(l.lapsed, action)
	}
	l.alive, l.stored = o.After, stored
	return isWhole, err
}

// withoutCountdown returns a state in which the countdown of an expiry does not run. No type says which
// field that is, so it stops each in turn, until the expiry is no longer possible.
func (l *lapse) withoutCountdown(state []byte, action string) ([]byte, error) {
	step, _ := l.expiry(action)
	isStopped := func(state []byte) bool {
		_, _, err := l.execute(step, state)
		return errors.Is(err, machine.ErrDisabled)
	}
	if isStopped(state) {
		return state, nil
	}
	var countdowns []reflect.Value
	decoded := l.decode(state)
	eachField(func(f []reflect.Value) {
		if isCountdown(f[0]) {
			countdowns = append(countdowns, f[0])
		}
	}, decoded)
	for _, field := range countdowns {
		value := field.Uint()
		field.SetZero()
		candidate, err := l.encode(decoded)
		if err != nil || isStopped(candidate) {
			return candidate, err
		}
		field.SetUint(value)
	}
	return state, nil
}

// bare returns the traced state without what another state has lost, and without what that has gained.
func (l *lapse) bare(other []byte) ([]byte, error) {
	bare := l.decode(l.traced)
	eachField(func(f []reflect.Value) {
		if traced, other, fresh := f[0], f[1], f[2]; isRemoval(traced, other, fresh) {
			traced.Set(other)
		}
	}, bare, l.decode(other), l.decode(l.fresh))
	return l.encode(bare)
}

// recurs reports whether an expiry has started its own countdown again.
func (l *lapse) recurs(action string, t model.Timing) bool {
	expiries := model.Countdowns(l.m.Sys.Node(l.last.Agent))
	i := slices.IndexFunc(expiries, func(a model.NodeAction) bool { return a.Name == action })
	return t.Started>>i&1 != 0
}

// expiry returns the step of an expiry, as a trace and as a property would have it.
func (l *lapse) expiry(action string) (tracelog.Step, model.Move) {
	id := l.last.Agent
	return tracelog.Step{Point: l.last, Move: tracelog.Act, Action: action}, model.Move{Kind: model.Act, From: id, To: id, Action: action}
}
