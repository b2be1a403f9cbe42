package sqldb_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

const (
	counter   = "CREATE TABLE counter (n INTEGER, until TEXT); INSERT INTO counter VALUES (0, '')"
	increment = "UPDATE counter SET n = n + 1"
)

func transact(ctx context.Context, db *sql.DB, o *sql.TxOptions, statements ...string) error {
	tx, err := db.BeginTx(ctx, o)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	for _, s := range statements {
		if _, err := tx.ExecContext(ctx, s); err != nil {
			return err
		}
	}
	return tx.Commit()
}

// countOnce checks whether a job leaves the counter at 1.
func countOnce(t *testing.T, faults service.Faults, want explorer.Verdict, do func(context.Context, *sql.DB) error) {
	t.Helper()
	db := sqldb.New("db", counter)
	r, story := service.Explore(t, service.Test[*sql.DB]{
		New:    db.Open,
		Fakes:  []service.AnyFake{db},
		Jobs:   []service.Job[*sql.DB]{{Name: "count", Do: do}},
		Faults: &faults,
		Properties: []model.Property{model.AtEnd("once", func(v model.View) error {
			return db.QueryRow(v, "SELECT n FROM counter WHERE n = 1").Scan(new(int))
		})},
	})
	if r.Verdict != want || r.Violation != nil && r.Violation.Property != "once" || want == explorer.Holds && !strings.Contains(story, "SQLite") {
		t.Errorf("%+v: %s, %+v\n%s", faults, r.Verdict, r.Violation, story)
	}
}

func TestFaultsReleaseTheLock(t *testing.T) {
	for _, faults := range []service.Faults{{Timeouts: 2}, {Crashes: 1, Timeouts: 1}, {Cancels: 1}} {
		countOnce(t, faults, explorer.Holds, func(ctx context.Context, db *sql.DB) error {
			return transact(ctx, db, nil, increment+" WHERE n = 0")
		})
	}
}

func TestDeadlineReleasesTheLock(t *testing.T) {
	countOnce(t, service.Faults{Timeouts: 1}, explorer.Holds, func(ctx context.Context, db *sql.DB) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		return transact(ctx, db, nil, increment+" WHERE n = 0")
	})
}

// The COMMIT of the first attempt arrives after the second has read the counter.
func TestLateCommit(t *testing.T) {
	for _, faults := range []service.Faults{{Timeouts: 1}, {Crashes: 1}} {
		countOnce(t, faults, explorer.Violated, func(ctx context.Context, db *sql.DB) error {
			var n int
			if err := db.QueryRowContext(ctx, "SELECT n FROM counter").Scan(&n); err != nil || n > 0 {
				return err
			}
			return transact(ctx, db, nil, increment)
		})
	}
}

func TestLeaseExpires(t *testing.T) {
	countOnce(t, service.Faults{Crashes: 1}, explorer.Violated, func(ctx context.Context, db *sql.DB) error {
		_, err := db.ExecContext(ctx, increment+", until = datetime('now', '+30 seconds') WHERE until < CURRENT_TIMESTAMP")
		return err
	})
}

func TestPingAndPrepareInNew(t *testing.T) {
	type store struct {
		pool *sql.DB
		set  *sql.Stmt
	}
	db := sqldb.New("db", counter)
	service.Check(t, service.Test[store]{
		New: func(t testing.TB) store {
			pool := db.Open(t)
			if err := pool.PingContext(t.Context()); err != nil {
				t.Fatal(err)
			}
			set, err := pool.Prepare("UPDATE counter SET n = 1")
			if err != nil {
				t.Fatal(err)
			}
			return store{pool, set}
		},
		Fakes: []service.AnyFake{db},
		Jobs: []service.Job[store]{{Name: "set", Do: func(ctx context.Context, s store) error {
			_, err := s.set.ExecContext(ctx)
			return err
		}}},
	})
}

// A write of an equal value takes the lock, also against a transaction of another pool.
func TestEqualWriteLocks(t *testing.T) {
	db := sqldb.New("db", counter)
	tx, err := db.Open(t).Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	if _, err := tx.Exec("UPDATE counter SET n = n"); err != nil {
		t.Fatal(err)
	}
	if err := transact(t.Context(), db.Open(t), nil, increment); !errors.Is(err, service.ErrWait) {
		t.Errorf("the second writer gets %v", err)
	}
}
