package service

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Failure is a way in which a server fails, such as an error that it replies while it shuts down. Each costs one of
// Faults.Timeouts. Unless Bounds.RareFaults is set, only random executions try it, and the verdict says so.
//
// Any call can have its connection reset. A call through NewConn can also get io.EOF, or meet an outage. These need no Failure.
type Failure struct {
	// Err is what the call returns. Behind a connection, serve turns it into a reply. Paths show its text.
	Err error

	// Before and After say whether the failed call has an effect:
	//
	//   - Only Before: the server rejects the call, which has no effect.
	//   - Only After: the call has had its effect, and returns its result beside Err, so that a reply can break off.
	//   - Both: the call has had none, a part or all of its effect, and will have no more.
	//   - Neither: as after a reset, the call can also take effect later.
	Before, After bool

	// Lasts makes it an outage: later calls can fail in the same way at no cost, until one of them takes effect,
	// Assumptions.OutageCalls have failed, or everything has settled.
	Lasts bool

	// Applies reports whether a call can fail so, and must depend only on its arguments. nil: every call can.
	Applies func(name string, args []any) bool
}

// Failures adds ways in which calls of the fake can fail. It returns the fake, and panics if one has no Err.
func (f *Fake[D]) Failures(failures ...Failure) *Fake[D] {
	for _, failure := range failures {
		if failure.Err == nil {
			panic("service: a Failure of " + f.base.Name + " has no Err")
		}
		f.base.Failures = append(f.base.Failures, fake.Failure(failure))
	}
	return f
}

// Errors adds errors with which any call of the fake can fail, before or after its effect, as it can with a reset
// connection. Each such failure costs one of Faults.Timeouts. The complete search tries them, too. Errors returns the fake.
func (f *Fake[D]) Errors(errs ...error) *Fake[D] {
	f.base.Errors = append(f.base.Errors, errs...)
	return f
}

// Connect lets a dial fail: it returns the error of the dial, or nil. A dialer calls it before NewConn.
//
// A dial is a step that can fail in two cases: in Test.New, until the fake has answered for the first time, and in a process whose last
// call of the fake has failed in an outage. Otherwise Connect returns nil at once, and the first request can fail instead.
func Connect[D any](ctx context.Context, f *Fake[D]) error {
	host := f.base.hostFor(ctx)
	if host == nil {
		return nil
	}
	isFirst := process.IsFirstContact(ctx, host, &f.base.Fake)
	if !isFirst && !process.SeesOutage(ctx, host, &f.base.Fake) {
		return nil
	}
	accept := func(*D, Clock) (struct{}, error) { return struct{}{}, nil }
	r := Command[D, struct{}]{Name: "connect", ReadOnly: true, Private: isFirst, Do: accept}.request(f)
	r.Traits |= fake.Dials
	_, err := host.Call(ctx, r)
	if errors.Is(err, fake.ErrReset) {
		err = os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}
	if err != nil {
		return &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	return nil
}
