package pgdb

import (
	"context"
	"errors"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// link takes the requests of one connection to the data.
type link interface {
	send(ctx context.Context, r request) (answer, error)

	// visit is a request that no other connection can notice. It fails if the server has ended the session. If it is timed, it
	// returns the time of a new transaction.
	visit(ctx context.Context, title string, isTimed bool) (oracle.Time, error)

	// wait returns when the data meets a condition for the session.
	wait(ctx context.Context, title string, until func(d *Data, session string) bool) error

	// receive takes the notifications for the session.
	receive(ctx context.Context) (notifications, error)

	// cancel asks, on another connection, to interrupt the request that send has begun.
	cancel(ctx context.Context) error

	release() // the connection is closed or broken
}

// fakeLink makes each request a call of the fake.
type fakeLink struct {
	db      *DB
	session *service.Session // nil before the first request
}

func (l *fakeLink) open(ctx context.Context) *service.Session {
	e := l.db.engine
	if l.session == nil {
		l.session = service.NewSession(ctx, l.db.Fake, func(d *Data, name string, _ service.Clock) error { return e.disconnect(d, name) })
	}
	return l.session
}

func (l *fakeLink) send(ctx context.Context, r request) (answer, error) {
	e := l.db.engine
	name := l.open(ctx).Name()
	l.db.noteLimits(r)
	a, err := service.Command[Data, answer]{
		Name:    e.title(r),
		Args:    []any{r},
		Session: l.session,
		Do:      func(d *Data, now service.Clock) (answer, error) { return e.advance(d, name, r, now) },
	}.Send(ctx, l.db.Fake)
	if errors.Is(err, service.ErrConflict) {
		err = nil
	}
	return a, err
}

// receipt is the answer to a private command.
type receipt struct{ time oracle.Time }

func (receipt) String() string { return "ok" }

func (l *fakeLink) visit(ctx context.Context, title string, isTimed bool) (oracle.Time, error) {
	do := func(d *Data, now service.Clock) (r receipt, _ error) {
		if isTimed {
			r.time = d.nextTime(now, true)
			d.latest = r.time
		}
		return r, nil
	}
	r, err := service.Command[Data, receipt]{Name: title, Session: l.open(ctx), Private: true, ReadOnly: !isTimed, Do: do}.Send(ctx, l.db.Fake)
	return r.time, err
}

func (l *fakeLink) wait(ctx context.Context, title string, until func(*Data, string) bool) error {
	name := l.session.Name()
	do := func(d *Data, _ service.Clock) (receipt, error) {
		if !until(d, name) {
			return receipt{}, service.ErrWait
		}
		return receipt{}, nil
	}
	_, err := service.Command[Data, receipt]{Name: title, Session: l.session, ReadOnly: true, Do: do}.Send(ctx, l.db.Fake)
	return err
}

func (l *fakeLink) receive(ctx context.Context) (notifications, error) {
	name := l.session.Name()
	do := func(d *Data, _ service.Clock) (notifications, error) { return d.take(name), nil }
	return service.Command[Data, notifications]{Name: "receives", Session: l.session, Private: true, Do: do}.Send(ctx, l.db.Fake)
}

// target is the name of a session as an argument, which paths do not show.
type target string

func (target) String() string { return "" }

func (l *fakeLink) cancel(ctx context.Context) error {
	e := l.db.engine
	e.noticesLocks.Store(true)
	name := l.session.Name()
	do := func(d *Data, _ service.Clock) (receipt, error) {
		e.interrupt(d, name)
		return receipt{}, nil
	}
	_, err := service.Command[Data, receipt]{Name: "cancel request", Args: []any{target(name)}, Private: true, Do: do}.Send(ctx, l.db.Fake)
	return err
}

func (l *fakeLink) release() {
	if l.session != nil {
		l.session.Close()
	}
}

// readLink runs each request on a copy of the data, which has no sessions.
type readLink struct {
	engine *engine
	data   Data
}

func (l readLink) send(_ context.Context, r request) (answer, error) {
	d := l.data
	for {
		a, err := l.engine.advance(&d, "property", r, nil)
		if !errors.Is(err, service.ErrContinue) {
			return a, err
		}
	}
}

func (l readLink) visit(context.Context, string, bool) (oracle.Time, error) { return 0, nil }

func (l readLink) wait(ctx context.Context, _ string, _ func(*Data, string) bool) error {
	<-ctx.Done() // nobody else changes the copy
	return ctx.Err()
}

func (l readLink) receive(context.Context) (notifications, error) { return nil, nil }

func (l readLink) cancel(context.Context) error { return nil }

func (l readLink) release() {}
