package pgdb_test

import (
	"context"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
)

// The server ends the session that holds an advisory lock. Another connection then gets the lock, and a ping reveals the loss.
func TestLostSession(t *testing.T) {
	for pings, want := range map[bool]string{false: "db, and does not notice", true: ""} {
		db := pgdb.New("db", schema)
		hold := func(ctx context.Context, p pool) error {
			holder, err := p.Acquire(ctx)
			if err != nil {
				return err
			}
			defer holder.Release()
			if _, err := holder.Exec(ctx, "SELECT pg_advisory_lock(1)"); err != nil {
				return err
			}
			var isFree bool
			err = p.QueryRow(ctx, "SELECT pg_try_advisory_xact_lock(1)").Scan(&isFree)
			if pings && err == nil {
				err = holder.Ping(ctx)
			}
			if isFree && err == nil {
				return service.Reject("the lock is free")
			}
			return err
		}
		r, story := service.Explore(t, service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{once(job{Name: "hold", Do: hold})}, Faults: &service.Faults{Timeouts: 1},
		})
		t.Log(story)
		expect(t, r, story, want)
	}
}

// The complete search ends a dead session at once, unless the repeat can find its lock and go on.
func TestDeadSessionHoldsLock(t *testing.T) {
	for _, c := range []struct{ statement, want string }{
		{"UPDATE cells SET v = 2 WHERE k = 1", ""},
		{"UPDATE cells SET v = 2 WHERE k IN (SELECT k FROM cells WHERE k = 1 FOR UPDATE SKIP LOCKED)", "it is 1 1"},
		{"UPDATE cells SET v = 2 WHERE k = 1 AND pg_try_advisory_xact_lock(1)", "it is 1 1"},
	} {
		db := pgdb.New("db", schema)
		test := service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{inTx("work", c.statement)}, Faults: &service.Faults{Crashes: 1},
			Properties: endsWith(db, cells, "2 1"),
		}
		test.Options.Depth = new(1000) // no random executions
		r, story := service.Explore(t, test)
		expect(t, r, story, c.want)
		if strings.Contains(story, "Bounds.DeadSessions") != (c.want == "") {
			t.Errorf("%s:\n%s", c.statement, story)
		}
	}
}

// A snapshot shows a dead transaction, and its predicate locks can make a serializable one fail.
func TestDeadSessionIsVisible(t *testing.T) {
	for statement, db := range map[string]*pgdb.DB{
		"SELECT pg_current_snapshot()": pgdb.New("db", schema).NoMerging(),
		cells:                          pgdb.New("db", schema).Serializable(),
	} {
		r, story := service.Explore(t, service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{inTx("work", statement, set(1, 2))}, Faults: &service.Faults{Crashes: 1},
		})
		expect(t, r, story, "")
		if strings.Contains(story, "Bounds.DeadSessions") {
			t.Errorf("%s:\n%s", statement, story)
		}
	}
}
