package service

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
)

// Fake simulates something that a service calls, such as a database, a queue or a bank. Its data is
// a plain value of type D. Each call is one atomic step on this data.
//
// To fake an interface of the service, embed a *Fake in a type, and implement each method with Call
// or Do:
//
//	type Bank struct{ *service.Fake[map[string]int] }
//
//	func (b Bank) Charge(ctx context.Context, account string, amount int) error {
//		return service.Do(ctx, b.Fake, "Charge", func(charged *map[string]int) error {
//			(*charged)[account] += amount
//			return nil
//		}, account, amount)
//	}
//
// Outside of a search, calls change the data immediately, so a Fake also works in ordinary unit
// tests. Several goroutines can then call it.
type Fake[D any] struct{ base *fake }

// fake is a Fake without its type. In a search, it is an agent.
type fake struct {
	name   string
	start  string                 // the initial data, encoded, so that nothing can change it
	open   func(start string) any // decodes data, and returns a *D
	encode func(data any) string
	ticks  []tick
	crash  func(data any, process string) // or nil

	mu    sync.Mutex
	data  any    // used outside of a search; a *D
	world *world // the current search, or nil
	id    model.ID
}

// tick is a step of a fake without a call.
type tick struct {
	name string
	do   func(data any) bool
}

// NewFake returns a fake with this initial data. The name is shown in paths.
func NewFake[D any](name string, data D) *Fake[D] {
	types := canonical.NewTypes()
	f := &fake{name: name, open: func(b string) any { return new(decode[D](types, b)) }}
	f.encode = func(data any) string { return encode(types, "the data of "+name, *data.(*D)) }
	f.start = f.encode(&data)
	f.data = f.open(f.start)
	return &Fake[D]{f}
}

// Tick adds a step that the fake can take at any time without a call, such as the expiry of a
// lease. do returns false if the step is not possible. In a search, each such step costs one of
// Faults.Timeouts; outside of a search, there are none. Tick returns the fake.
func (f *Fake[D]) Tick(name string, do func(*D) bool) *Fake[D] {
	f.base.ticks = append(f.base.ticks, tick{name, func(data any) bool { return do(data.(*D)) }})
	return f
}

// In returns the fake's data in a state of a search, for properties.
func (f *Fake[D]) In(v model.View) D {
	if f.base.world == nil {
		panic("it reads " + f.base.name + notListed)
	}
	return *f.base.open(model.StateOf[fakeState](v, f.base.id).Data).(*D)
}

const notListed = ", which is not among the Fakes of the test"

// Data returns the fake's data outside of a search, for unit tests. The caller must not modify it.
func (f *Fake[D]) Data() D {
	f.base.mu.Lock()
	defer f.base.mu.Unlock()
	return *f.base.data.(*D)
}

// AnyFake is a *Fake, or a type that embeds one.
type AnyFake interface{ any() *fake }

func (f *Fake[D]) any() *fake { return f.base }

// ErrWait is returned by the function of a Call that must wait. Its changes to the data are undone,
// the caller waits, and the function is called again whenever the fake's data has changed. Outside
// of a search, the caller receives the error.
var ErrWait = errors.New("service: the call has to wait")

// Call performs one atomic step on a fake's data. do can modify the data, and Call returns its
// results. The name and the arguments are shown in paths.
//
// The result must be a plain value. errors.Is works with the error. do can be called several times
// for one call, so it must have no other side effects.
func Call[D, A any](ctx context.Context, f *Fake[D], name string, do func(*D) (A, error), args ...any) (A, error) {
	return perform(ctx, f, name, do, args, false)
}

// Do is a Call without a result.
func Do[D any](ctx context.Context, f *Fake[D], name string, do func(*D) error, args ...any) error {
	_, err := Call(ctx, f, name, func(data *D) (struct{}, error) { return struct{}{}, do(data) }, args...)
	return err
}

// CallExact is a Call for a function do that depends only on the name and the arguments. The
// histories of the callers then do not matter, which gives far fewer states. If do depends on
// anything else, the results of the search are wrong.
func CallExact[D, A any](ctx context.Context, f *Fake[D], name string, do func(*D) (A, error), args ...any) (A, error) {
	return perform(ctx, f, name, do, args, true)
}

// doExact is a CallExact without a result.
func doExact[D any](ctx context.Context, f *Fake[D], name string, do func(*D) error, args ...any) error {
	_, err := CallExact(ctx, f, name, func(data *D) (struct{}, error) { return struct{}{}, do(data) }, args...)
	return err
}

// write is a doExact that cannot fail.
func write[D any](ctx context.Context, f *Fake[D], name string, do func(*D), args ...any) error {
	return doExact(ctx, f, name, func(data *D) error { do(data); return nil }, args...)
}

func perform[D, A any](ctx context.Context, fake *Fake[D], name string, do func(*D) (A, error), args []any, exact bool) (A, error) {
	if fake == nil {
		panic(replay.Misuse("calls " + name + " on a fake that is nil"))
	}
	f := fake.base
	w := f.world
	if w == nil {
		if replay.InJob(ctx) {
			panic(replay.Misuse("calls " + f.name + notListed))
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		return do(f.data.(*D))
	}
	got, err := w.replayer.Call(ctx, replay.Request{To: f.id, Fake: f.name, Name: name, Args: args, Exact: exact, ReturnsAtEnd: f.crash != nil, Do: func(data any) replay.Answer {
		a, err := do(data.(*D))
		return answerOf(w, a, err)
	}})
	if err != nil || got.TimedOut {
		var none A
		return none, cmp.Or(err, context.DeadlineExceeded)
	}
	failed, _ := w.errors.Load(got.Err)
	err, _ = failed.(error)
	return decode[A](w.types, got.Value), err
}

// fakeState is the state of a fake in a search.
type fakeState struct {
	Data    string           // encoded
	Waiting []replay.Message // calls that must wait, in order of arrival
}

func (f *fake) Fresh(model.ID, []model.ID, int) (fakeState, []envelope) {
	return fakeState{Data: f.start}, nil
}

func (f *fake) Receive(h fakeState, m envelope) (fakeState, []envelope) {
	h.Waiting = append(h.Waiting, m.Body)
	return f.serve(h)
}

// serve answers all calls that do not have to wait, the oldest first.
func (f *fake) serve(h fakeState) (fakeState, []envelope) {
	var sent []envelope
	for i := 0; i < len(h.Waiting); i++ {
		m, data := h.Waiting[i], f.open(h.Data)
		if isCrash(m) {
			f.crash(data, m.Does)
		} else {
			got := f.world.replayer.Serve(m, data)
			if got.Err == mustWait {
				continue
			}
			m.Does, m.Answer = "", &got
			sent = append(sent, envelope{To: m.Process, Body: m})
		}
		h.Data, h.Waiting = f.encode(data), slices.Concat(h.Waiting[:i], h.Waiting[i+1:])
		i = -1 // the new data can unblock earlier calls
	}
	return h, sent
}

func (f *fake) Actions() []model.Action[fakeState, replay.Message] {
	var actions []model.Action[fakeState, replay.Message]
	if f.world.Faults.Timeouts == 0 {
		return nil
	}
	for _, t := range f.ticks {
		actions = append(actions, model.Action[fakeState, replay.Message]{Name: t.name, Kind: model.Timer, Do: func(h fakeState) (fakeState, []envelope, bool) {
			data := f.open(h.Data)
			if !t.do(data) {
				return h, nil, false
			}
			h.Data = f.encode(data)
			h, sent := f.serve(h)
			return h, sent, true
		}})
	}
	return actions
}

// Label is empty, because the labels of the processes suffice.
func (f *fake) Label(fakeState) string { return "" }

func (f *fake) Present(h fakeState) any {
	data := reflect.ValueOf(f.open(h.Data)).Elem().Interface()
	if len(h.Waiting) > 0 {
		return map[string]any{"Data": data, "Waiting": h.Waiting}
	}
	return data
}

// OnCrash registers a function that changes the fake's data when a process that could have called
// it crashes: the connections are closed, and a database rolls back uncommitted transactions. The
// names of the callers in that process, as returned by Caller, start with process. Calls that they
// have sent can still arrive. OnCrash returns the fake.
//
// Use OnCrash for a fake behind a library that holds locks during calls, such as database/sql. At
// the end of a replay, open calls of such a fake return an error, so that the locks are released.
// For other fakes, the goroutine of the caller ends.
func (f *Fake[D]) OnCrash(do func(data *D, process string)) *Fake[D] {
	f.base.crash = func(data any, process string) { do(data.(*D), process) }
	return f
}

// Caller returns the name of the attempt at a job that calls with this context. The name is
// different after a crash of the process. Outside of a search, it is empty.
func (f *Fake[D]) Caller(ctx context.Context) string {
	w := f.base.world
	if w == nil {
		return ""
	}
	return w.replayer.Caller(ctx)
}

// isCrash reports whether a message is not a call, but the crash of the process named in Does.
func isCrash(m replay.Message) bool { return m.N == 0 }

// closeConnections tells the fakes with an OnCrash function that a process has crashed.
func (w *world) closeConnections(h replay.History) (sent []envelope) {
	crash := replay.Message{CallText: replay.CallText{Name: "connection closed"}, Process: h.Process, Does: h.ProcessName()}
	for _, f := range w.Fakes {
		if f.any().crash != nil {
			sent = append(sent, envelope{To: f.any().id, Body: crash})
		}
	}
	return sent
}
