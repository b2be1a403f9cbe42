package service

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// ErrContinue is returned by the function of a Command that is only partly done. Its changes to the data stay, the
// caller waits, and the function is called again in a later step. Paths show the reason in
// fmt.Errorf("%w: waits for a lock", ErrContinue).
var ErrContinue = fake.ErrContinue

// Clock returns the time, truncated to a resolution. A call turns on the clock of the search, which multiplies its
// states, and a resolution below a millisecond multiplies them again.
type Clock func(resolution time.Duration) time.Time

// Command is a call that an engine outside the service answers, such as a real database server. See docs/services/own-fakes.md.
type Command[D, A any] struct {
	Name     string
	Args     []any    // plain values; shown in paths, after the name
	Session  *Session // to which it belongs, or nil
	ReadOnly bool     // Do never changes the data

	// Private says that the command matters only to its own connection, as BEGIN does. So it never takes effect after its caller
	// has gone, and a kept path may lack it. If the command is also ReadOnly, its answer must not depend on the data or the clock;
	// it then costs few states.
	Private bool

	// Do performs one atomic step. It must depend only on the data, the clock, and the fields above, and must not refer
	// to memory that changes. It runs outside of the service, about once for each value of the data, and can use the
	// network.
	//
	// Errors of the server are a part of the answer. Do can return ErrWait or ErrContinue; or ErrConflict beside its answer,
	// so that a job which fails after it is repeated. Any other error means that the test cannot be checked, and says why.
	Do func(data *D, now Clock) (A, error)
}

// Send makes the call. Besides ErrConflict, its errors are those of a failed call. Outside of a search, it runs Do
// until that no longer returns ErrContinue, and returns any error.
func (c Command[D, A]) Send(ctx context.Context, f *Fake[D]) (A, error) {
	r := c.request(f)
	host := f.base.hostFor(ctx)
	var result any
	var err error
	if host != nil {
		result, err = host.Call(ctx, r)
	} else {
		result, err = f.base.runNow(r)
	}
	typed, _ := result.(A)
	return typed, err
}

func (c Command[D, A]) request(f *Fake[D]) *fake.Request {
	r := &fake.Request{Fake: &f.base.Fake, Method: c.Name, Args: c.Args, Traits: detached}
	r.Remote = func(data any, now fake.Clock) (any, error) { return c.Do(&data.(*state[D]).Data, now) }
	if c.ReadOnly {
		r.Traits |= fake.ReadOnly
	}
	if c.Private {
		r.Traits |= fake.Private
	}
	if c.Session != nil {
		r.Session = c.Session.name
	}
	return r
}

// runNow performs a command outside of a search.
func (f *core) runNow(r *fake.Request) (any, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := func(resolution time.Duration) time.Time { return time.Now().Truncate(resolution) }
	if f.Age != nil {
		f.Age.Remote(f.data, now)
	}
	for {
		data := value.Clone(f.data)
		result, err := r.Remote(data, now)
		if errors.Is(err, ErrWait) || errors.Is(err, ErrContinue) && value.Equal(data, f.data) {
			return nil, ErrWait
		}
		value.MakeMaps(data)
		f.data = data
		if !errors.Is(err, ErrContinue) {
			return value.Clone(result), err
		}
	}
}

// Session stands for what a server keeps for a connection, such as an open transaction.
type Session struct {
	name  string
	close func()
}

// NewSession starts a session, without a call. ctx is that of the caller.
//
// When the session is closed, or its process crashes, end removes from the data what the session has left. This is a step
// of its own, which no fault can prevent. Commands of the session that are still on their way arrive before it, or never.
// end has the same contract as Command.Do. If end would change nothing, that must stay true whatever other sessions do.
//
// While a session holds something and has no open command, the server can end it, at the cost of one of Faults.Timeouts.
// Its later commands then fail as with a reset connection. See Fake.KeepSessions.
//
// A search cannot exchange processes that have sessions, so it has more states.
func NewSession[D any](ctx context.Context, f *Fake[D], end func(data *D, session string, now Clock) error) *Session {
	s := &Session{}
	request := func(name string) *fake.Request {
		s.name = name
		do := func(data *D, now Clock) (struct{}, error) { return struct{}{}, end(data, name, now) }
		r := Command[D, struct{}]{Name: "disconnect", Session: s, Do: do}.request(f)
		r.Traits |= fake.EndsSession
		return r
	}
	host := f.base.hostFor(ctx)
	if host != nil {
		s.close = sync.OnceFunc(host.OpenSession(ctx, request))
		return s
	}
	r := request(fmt.Sprint(f.base.sessions.Add(1)))
	s.close = sync.OnceFunc(func() { f.base.runNow(r) })
	return s
}

// Name returns a name that no other session of the execution has. It is the same in every replay.
func (s *Session) Name() string { return s.name }

// Close ends the session, without waiting. None of its commands may be open, or be sent later.
func (s *Session) Close() { s.close() }

// KeepSessions declares that the server never ends the session of a live client, as it can after an idle timeout or a
// failover. So a lock of a session lasts until its client has had an error. The verdict says so. KeepSessions returns the fake.
func (f *Fake[D]) KeepSessions() *Fake[D] {
	f.base.KeepsSessions = true
	return f
}

// OverNetwork declares that each call is a request on a connection, as a Command is. A call that has lost its caller then takes
// effect within Assume.RequestLifetime, or never. Without OverNetwork, it can take effect at any later time. OverNetwork returns the fake.
func (f *Fake[D]) OverNetwork() *Fake[D] {
	f.base.IsOverNetwork = true
	return f
}

// OnTime registers a function that changes the data as time passes, such as one that deletes expired keys. It runs whenever
// the clock has advanced, and is like the function of a Command. OnTime returns the fake.
func (f *Fake[D]) OnTime(do func(data *D, now Clock)) *Fake[D] {
	f.base.Age = Command[D, struct{}]{Name: "OnTime", Do: func(data *D, now Clock) (struct{}, error) {
		do(data, now)
		return struct{}{}, nil
	}}.request(f)
	return f
}
