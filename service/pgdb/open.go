package pgdb

import (
	"database/sql"
	"testing"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/jackc/pgx/v5/stdlib"
)

// Open is like Pool, for database/sql. Its driver is pgx v5.
//
// If the program links another driver for PostgreSQL, a short search comes first. If the service looks for that driver's errors with
// errors.As there, they are converted, or else the test is refused. Other things still differ, so every verdict warns: see Dialer.
func (db *DB) Open(t testing.TB) *sql.DB {
	e := db.engine
	e.isOpen.Store(true)
	if len(e.drivers) > 0 {
		db.warn("Open uses pgx v5, but this program also links " + printable.Enumerate(e.drivers, "and") + "; if the service uses that, " +
			"its values differ and its type assertions of errors fail, so this verdict can be wrong: give its driver the Dialer of the database")
	}
	pool := sql.OpenDB(e.errors.Connector(stdlib.GetConnector(*db.Config().ConnConfig)))
	t.Cleanup(func() { pool.Close() })
	return pool
}

// StartWatching reports whether the service can be using Open in place of its own driver. A New without a client so far can call
// Open later. This method and the next are the Watcher of service.Engine.
func (e *engine) StartWatching(learned func()) bool {
	return (e.isOpen.Load() || !e.hasClient.Load()) && e.errors.Start(learned)
}

// StopWatching returns an error if the service needs its own driver.
func (e *engine) StopWatching() error { return e.errors.Stop() }
