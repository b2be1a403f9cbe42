package pgdb

import (
	"context"
	"errors"

	"github.com/caulk-go/caulk/service"
)

// link takes the requests of one connection to the data.
type link interface {
	send(ctx context.Context, r request) (answer, error)
	ping(ctx context.Context) error // fails if the server has ended the session
	release()                       // the connection is closed or broken
}

// fakeLink makes each request a call of the fake.
type fakeLink struct {
	db      *DB
	session *service.Session // nil before the first request
}

func (l *fakeLink) send(ctx context.Context, r request) (answer, error) {
	e := l.db.engine
	if l.session == nil {
		l.session = service.NewSession(ctx, l.db.Fake, func(d *Data, name string, _ service.Clock) error { return e.disconnect(d, name) })
	}
	name := l.session.Name()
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

func (l *fakeLink) ping(ctx context.Context) error {
	do := func(*Data, service.Clock) (struct{}, error) { return struct{}{}, nil }
	_, err := service.Command[Data, struct{}]{Name: "ping", Session: l.session, ReadOnly: true, Do: do}.Send(ctx, l.db.Fake)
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

func (l readLink) ping(context.Context) error { return nil }

func (l readLink) release() {}
