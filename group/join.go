package group

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"slices"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Join takes part in the search of the host at an address, "HOST:PORT", until it is complete. It waits for the host if
// necessary. The address is ignored if the options name a server. system returns the system for a setting.
// If the context is cancelled, Join returns its error, and the host waits for another process.
func Join(ctx context.Context, address string, o Options, system func(trace.Setting) (model.System, error)) error {
	listen := ":0"
	if host, _, _ := net.SplitHostPort(address); host == "localhost" || net.ParseIP(host).IsLoopback() {
		listen = "127.0.0.1:0"
	}
	l, err := connect(listen, address, o.Server, &o)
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
	err = awaitOrders(ctx, l, orders, o.log, system)
	_ = l.sendJSON("host", hello{ID: l.id, Leaves: true}) // the host notices anyway, but later
	return err
}

// awaitOrders announces the process to the host, until an order ends this.
func awaitOrders(ctx context.Context, l *link, orders <-chan order, log func(string), system func(trace.Setting) (model.System, error)) error {
	began := time.Now()
	var heard time.Time // from the host
	tick := time.NewTimer(0)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case next := <-orders:
			switch {
			case next.End:
				return nil
			case next.Refused != "":
				return errors.New(next.Refused)
			case slices.Contains(next.Members, l.id):
				takePart(ctx, l, next, system)
			}
			heard = time.Now()
			continue
		case <-tick.C:
			tick.Reset(helloEvery)
		}
		if ctx.Err() != nil { // before the host counts on this process again
			return ctx.Err()
		}
		if err := l.sendJSON("host", hello{ID: l.id, Process: os.Getpid(), Program: l.program}); err != nil {
			return err
		}
		switch {
		case !heard.IsZero() && time.Since(heard) > patience:
			return errors.New("the machine that started the search does not answer")
		case heard.IsZero() && !began.IsZero() && time.Since(began) > patience/3:
			log("still waiting: check that the search is running, that its address is right, and that the secret is the same")
			began = time.Time{}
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
