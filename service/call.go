package service

import (
	"context"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/value"
)

// ErrWait is returned by the function of a Call that must wait. Its changes to the data are undone,
// the caller waits, and the function is called again whenever the fake's data has changed. Outside
// of a search, the caller receives the error.
var ErrWait = fake.ErrWait

// Call performs one atomic step on a fake's data. do can modify the data, and Call returns its
// results. The name and the arguments are shown in paths.
//
// The result must be a plain value. The caller gets the error as it is. do can read the clock, and
// assign to variables of its caller; it must have no other side effects.
func Call[D, A any](ctx context.Context, f *Fake[D], name string, do func(*D) (A, error), args ...any) (A, error) {
	return perform(ctx, f, name, 0, onData(do), args...)
}

// Do is a Call without a result.
func Do[D any](ctx context.Context, f *Fake[D], name string, do func(*D) error, args ...any) error {
	_, err := Call(ctx, f, name, func(data *D) (struct{}, error) { return struct{}{}, do(data) }, args...)
	return err
}

// CallExact is a Call for a function do that depends only on the fake's data, the name and the
// arguments. caulk then runs do only once for each combination of these, which makes a search quicker. If do
// depends on anything else, or assigns to variables of its caller, the results of the search are wrong.
func CallExact[D, A any](ctx context.Context, f *Fake[D], name string, do func(*D) (A, error), args ...any) (A, error) {
	return perform(ctx, f, name, fake.Exact, onData(do), args...)
}

// detached are the traits of a call whose function refers only to copies of its arguments.
const detached = fake.Exact | fake.Detached

// read makes a detached call that changes nothing.
func read[D, A any](ctx context.Context, f *Fake[D], name string, do func(*D) (A, error), args ...any) (A, error) {
	return perform(ctx, f, name, detached|fake.ReadOnly, func(s *state[D]) (A, error) { return do(&s.Data) }, args...)
}

// writeState makes a detached call without a result.
func writeState[D any](ctx context.Context, f *Fake[D], name string, do func(*state[D]) error, args ...any) error {
	_, err := perform(ctx, f, name, detached, func(s *state[D]) (struct{}, error) { return struct{}{}, do(s) }, args...)
	return err
}

// write is a writeState whose function needs only the data, and cannot fail.
func write[D any](ctx context.Context, f *Fake[D], name string, do func(*D), args ...any) error {
	return writeState(ctx, f, name, func(s *state[D]) error {
		do(&s.Data)
		return nil
	}, args...)
}

// perform makes a call.
func perform[D, A any](ctx context.Context, f *Fake[D], name string, traits fake.Traits, do func(*state[D]) (A, error), args ...any) (A, error) {
	if f == nil {
		panic(process.Misuse("calls " + name + " on a fake that is nil"))
	}
	if ctx == nil {
		ctx = context.Background()
	}
	host := f.base.hostFor(ctx)
	if host == nil {
		f.base.mu.Lock()
		defer f.base.mu.Unlock()
		value.MakeMaps(f.base.data)
		result, err := do(f.base.data.(*state[D]))
		return value.Clone(result), err
	}
	untyped := func(data any) (any, error) { return do(data.(*state[D])) }
	result, err := host.Call(ctx, &fake.Request{Fake: &f.base.Fake, Method: name, Args: args, Do: untyped, Traits: traits})
	typed, _ := result.(A) // nil is the zero A
	return typed, err
}
