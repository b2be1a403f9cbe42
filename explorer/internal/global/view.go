package global

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// View is the view of a system state for properties. It records what a property reads, because the
// result applies to all states with the same values there.
type View struct {
	Reads
	Count int // of all reads since the last Reset

	sys   System
	state *State
}

// Reads describes which parts of a state were read.
type Reads struct {
	Agents   []bool // by agent
	Observer bool
	Network  bool // which messages are in flight
	Copies   bool // and how many copies of each
	Cuts     bool
}

// Unset stands for the state of an agent, of the observer or of the first cut, if that is not chosen
// yet. A view records the attempt to read it, and panics.
const Unset = ^uint32(0)

func mustBeSet(state uint32) {
	if state == Unset {
		panic("it reads a state that is not chosen yet")
	}
}

// View returns the view of a state.
func (s System) View(f *State) *View {
	return &View{Reads: Reads{Agents: make([]bool, len(s.Agents))}, sys: s, state: f}
}

// Reset makes v the view of another state, of which nothing has been read.
func (v *View) Reset(f *State) {
	clear(v.Agents)
	v.Reads = Reads{Agents: v.Agents}
	v.Count = 0
	v.state = f
}

// HasReadCopies reports whether a value that was read can behave unlike its original; see call.Prober.
func (v *View) HasReadCopies() bool {
	return v.sys.Caller.Prober.CanTell(v.Agents, v.Reads.Observer, v.Network)
}

// Test evaluates a condition of the user in a state, and returns what it has read. what names the
// condition in errors.
func (s System) Test(what string, condition func(model.View) bool, f *State) (holds bool, reads Reads, err error) {
	view := s.View(f)
	s.Caller.Usage.Evaluations++
	holds, err = s.test(what, condition, view)
	if err != nil || !view.HasReadCopies() || !s.Caller.Prober.IsDue(what, false) {
		return holds, view.Reads, err
	}
	usage := s.Caller.Usage // the probe does not count as work
	err = s.Caller.Prober.Check(func() call.Site { return call.Site{What: what} }, nil, func() (bool, error) {
		again, err := s.test(what, func(v model.View) bool { return condition(s.Caller.Prober.View(v)) }, s.View(f))
		return again == holds, err
	})
	s.Caller.Usage = usage
	return holds, view.Reads, err
}

func (s System) test(what string, condition func(model.View) bool, view *View) (bool, error) {
	return call.Within(s.Caller, func(w *call.Watch) (holds bool, err error) {
		where := func() call.Site { return call.Site{What: what} }
		if panicked := w.Call(where, func() { holds = condition(w.View(view)) }); panicked != nil {
			return false, panicked
		}
		return holds, nil
	})
}

// Population implements model.View.
func (v *View) Population() []model.ID { return v.sys.Model.Population() }

// StateType implements model.View.
func (v *View) StateType(id model.ID) reflect.Type {
	return v.sys.Model.Node(id).StateType()
}

// State implements model.View.
func (v *View) State(id model.ID) any {
	a := v.read(id)
	return version.Seen(v.sys.Value(a, v.state.Agents[a]))
}

// Crashed implements model.View.
func (v *View) Crashed(id model.ID) bool {
	raise(&v.sys.Asked.Crashed)
	a := v.read(id)
	return v.sys.Agents[a].States[v.state.Agents[a]].Crashed
}

// raise sets a flag. To write it each time would make the workers wait for each other.
func raise(flag *atomic.Bool) {
	if !flag.Load() {
		flag.Store(true)
	}
}

// read records that an agent's state is read, and returns the agent's index. It panics if there is
// no such agent; the property then fails.
func (v *View) read(id model.ID) int {
	if err := v.sys.Model.Has(id); err != nil {
		panic(fmt.Sprintf("it reads agent %d: %s", id, err))
	}
	a := int(id) - 1
	v.Reads.Agents[a] = true
	v.Count++
	mustBeSet(v.state.Agents[a])
	v.countRead(int(v.sys.Agents[a].States[v.state.Agents[a]].Size))
	return a
}

func (v *View) countRead(size int) {
	v.sys.Caller.Usage.BytesRead += int64(size)
}

// Observer implements model.View.
func (v *View) Observer() any {
	v.Reads.Observer = true
	v.Count++
	state := v.state.Component(v.sys.ObserverAt())
	mustBeSet(state)
	value := v.sys.ObserverValue(state)
	v.countRead(v.sys.Observer.Sizes[state])
	return value
}

// ActiveCuts is for model.CutsOf.
func (v *View) ActiveCuts() []model.Cut {
	raise(&v.sys.Asked.Cuts)
	v.Cuts = true
	v.Count++
	if v.sys.Env != nil && v.sys.Env.Overlap() > 0 {
		mustBeSet(v.state.Component(len(v.sys.Budgets)))
	}
	return EnvironmentOf(v.sys).ActiveCuts(*v.state)
}

// InFlight implements model.View. It returns private copies, sorted by sender and receiver. On
// ordered networks, each queue keeps its order.
func (v *View) InFlight() []model.Message[any] {
	v.Network, v.Copies = true, true
	net := v.sortedNetwork()
	messages := make([]model.Message[any], 0, net.Total())
	for _, c := range net {
		m := v.message(c.Message())
		for range c.Count() {
			messages = append(messages, m)
		}
	}
	return messages
}

// InFlightOnce is for model.AnyInFlight. It is InFlight without adjacent copies.
func (v *View) InFlightOnce() []model.Message[any] {
	v.Network = true
	net := v.sortedNetwork()
	messages := make([]model.Message[any], len(net))
	for i, c := range net {
		messages[i] = v.message(c.Message())
	}
	return messages
}

func (v *View) sortedNetwork() stateset.Network {
	v.Count++
	if v.state.UnpackNet != nil {
		v.state.UnpackNet()
	}
	s := v.sys
	net := s.Network(*v.state)
	if !s.Model.Network.Ordered() {
		sortByValue(s, net)
		return net
	}
	slices.SortStableFunc(net, func(x, y stateset.Copies) int {
		m, n := &s.Messages[x.Message()], &s.Messages[y.Message()]
		return cmp.Or(cmp.Compare(m.From, n.From), cmp.Compare(m.To, n.To))
	})
	return net
}

func (v *View) message(number uint32) model.Message[any] {
	e := &v.sys.Messages[number]
	body := version.Seen(v.sys.Caller.Body(e.Body))
	v.sys.Caller.Usage.Evaluations++ // decoding a message takes about as long
	v.countRead(e.Size)
	return model.Message[any]{From: model.VisibleSender(e.From, body), To: e.To, Body: body}
}
