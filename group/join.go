package group

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Join takes part in the search of a host with the same server and secret, until it is complete. It waits for the host if
// necessary. system returns the system for a setting.
// If the context is cancelled, Join returns its error, and the host waits for another process.
//
// If the host stops answering, Join returns an error after ten minutes.
func Join(ctx context.Context, o Options, system func(trace.Setting) (model.System, error)) error {
	l, err := connect(o)
	if err != nil {
		return err
	}
	defer l.close()
	orders := make(chan order, 100)
	err = l.subscribe("order."+l.id, func(data []byte) {
		var next order
		if json.Unmarshal(data, &next) == nil {
			select {
			case orders <- next:
			default: // it repeats what matters
			}
		}
	})
	if err != nil {
		return err
	}
	err = awaitOrders(ctx, l, orders, newWaiter(o, time.Now()), system)
	_ = l.sendJSON("host", hello{ID: l.id, Leaves: true}) // the host notices anyway, but later
	return err
}

// awaitOrders announces the process to the hosts, and takes part in their searches, until no host needs it.
func awaitOrders(ctx context.Context, l *link, orders <-chan order, w *waiter, system func(trace.Setting) (model.System, error)) error {
	tick := time.NewTimer(0)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case next := <-orders:
			before := w.reservation(time.Now())
			w.hear(next, time.Now())
			if slices.Contains(next.Members, l.id) && next.Host == w.reserver {
				takePart(ctx, l, next, system)
				w.serve(next.Host, time.Now())
			}
			if next.End || w.reservation(time.Now()) != before { // the host waits for the answer
				tick.Reset(0)
			}
			continue
		case <-tick.C:
			tick.Reset(helloEvery)
		}
		if ctx.Err() != nil { // before the host counts on this process again
			return ctx.Err()
		}
		if isDone, err := w.check(time.Now()); isDone {
			return err
		}
		if err := l.failure(); err != nil {
			return err
		}
		if l.conn.IsConnected() { // otherwise, the client would save all hellos of an outage
			_ = l.sendJSON("host", hello{ID: l.id, Program: l.program, Host: w.reservation(time.Now())}) // it is repeated
		}
	}
}

// helloEvery is the time between two messages of a process that is ready.
const helloEvery = 200 * time.Millisecond

// takePart takes part in one search. The host handles errors.
func takePart(ctx context.Context, l *link, next order, system func(trace.Setting) (model.System, error)) {
	m := newMember(l, next.Epoch, next.Members)
	defer context.AfterFunc(ctx, func() { m.end(&lostError{"a process was stopped"}) })()
	err := m.begin(context.Background())
	if err == nil {
		var sys model.System
		if sys, err = system(next.Setting); err == nil {
			next.Options.Group = m
			_, err = explorer.Explore(context.WithoutCancel(ctx), sys, next.Options)
		}
	}
	m.leave(err)
}
