package pgdb

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
)

// Dialer connects to a database, whatever the address. With it, a service keeps its own driver:
//
//	connector.Dialer(db.Dialer())             // lib/pq
//	config.DialFunc = db.Dialer().DialContext // pgx v4
//	config.Dialer = db.Dialer()               // bun's pgdriver
//
// Give the driver the host 127.0.0.1, which it need not look up, and sslmode=disable.
type Dialer func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer returns a dialer for any driver. In a search, only the code of the service may dial.
func (db *DB) Dialer() Dialer {
	db.engine.hasClient.Store(true)
	return func(ctx context.Context, _, _ string) (net.Conn, error) {
		if err := service.Connect(ctx, db.Fake); err != nil {
			return nil, err
		}
		return db.engine.connect(&fakeLink{db: db}), nil
	}
}

// DSN returns a URL of the database, for a service that takes only a connection string. Any driver can use it. Test.New calls
// DSN with its t, and the test needs caulk check: see service.Address.
func (db *DB) DSN(t testing.TB) string {
	t.Helper()
	return "postgres://postgres:none@" + service.Address(t, db, db.Dialer()) + "/postgres?sslmode=disable"
}

func (e *engine) connect(l link) net.Conn {
	c := newConn(e, l)
	return socket{service.NewConn(c.serve, l.release), &c.readers}
}

// DialContext calls d.
func (d Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return d(ctx, network, address)
}

// Dial calls d without a deadline.
func (d Dialer) Dial(network, address string) (net.Conn, error) {
	return d(context.Background(), network, address)
}

// DialTimeout calls d with a deadline.
func (d Dialer) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return d(ctx, network, address)
}
