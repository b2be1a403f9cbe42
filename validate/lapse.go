package validate

import (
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
//   - nothing, if it stores something new and starts its own countdown again. That is recurring work,
//     such as a campaign for the next term.
//   - otherwise, what it changes in memory. That is the end of a lease which also keeps a record.
//
// A change is stored if it still shows after a restart. Countdowns always follow the expiries.

// lapse has the encoded states of a silent node, in the types of its own machine.
type lapse struct {
	m    *machine.Machine
	last tracelog.Point // its last durable step

	traced []byte // after that step
	alive  []byte // after all expiries so far
	lapsed []byte // with what is kept of them
	fresh  []byte // of a new agent
}

func newLapse(last *record, traced []byte) lapse {
	l := lapse{m: last.machine, last: last.Point, traced: traced, alive: traced, lapsed: traced}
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

func (l *lapse) decode(state []byte) reflect.Value {
	codec := l.m.States[l.last.Agent-1]
	return variable(codec.Type(), codec.MustDecode(string(state)))
}

// follow takes the state after an expiry, and whether that has started its own countdown again. It
// reports whether the lapsed state has all its changes.
func (l *lapse) follow(after []byte, recurs bool) (isWhole bool, err error) {
	storedBefore, storedAfter := l.decode(l.restarted(l.alive)), l.decode(l.restarted(after))
	isWhole = true
	eachField(func(f []reflect.Value) {
		before, after, fresh := f[0], f[1], f[2]
		isNew := !isCountdown(after) && !isSame(before, after) && !isRemoval(before, after, fresh)
		isWhole = isWhole && !isNew
	}, storedBefore, storedAfter, l.decode(l.fresh))

	lapsed := l.decode(l.lapsed)
	eachField(func(f []reflect.Value) {
		kept, before, after := f[0], f[1], f[2]
		endsLeaseInMemory := !recurs && isSame(f[3], f[4])
		isKept := isWhole || endsLeaseInMemory || isCountdown(kept)
		if isKept && !isSame(before, after) {
			kept.Set(after)
		}
	}, lapsed, l.decode(l.alive), l.decode(after), storedBefore, storedAfter)

	l.alive = after
	l.lapsed, err = l.m.States[l.last.Agent-1].Append([]byte{}, lapsed.Interface())
	return isWhole, err
}

// bare returns the traced state without what the lapsed state has lost, and without what that has
// gained.
func (l *lapse) bare() ([]byte, error) {
	bare := l.decode(l.traced)
	eachField(func(f []reflect.Value) {
		if traced, lapsed, fresh := f[0], f[1], f[2]; isRemoval(traced, lapsed, fresh) {
			traced.Set(lapsed)
		}
	}, bare, l.decode(l.lapsed), l.decode(l.fresh))
	return l.m.States[l.last.Agent-1].Append([]byte{}, bare.Interface())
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
