package sqldb_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

func TestRowsCanFail(t *testing.T) {
	for checks, want := range map[bool]explorer.Verdict{false: explorer.Violated, true: explorer.Holds} {
		db := sqldb.New("db", "CREATE TABLE items (n INTEGER); INSERT INTO items VALUES (1)")
		list := func(ctx context.Context, pool *sql.DB) error {
			rows, err := pool.QueryContext(ctx, "SELECT n FROM items")
			if err != nil {
				return err
			}
			defer rows.Close()
			found := rows.Next()
			if found || checks && rows.Err() != nil {
				return rows.Err()
			}
			return service.Reject("there are no items")
		}
		r, story := service.Explore(t, service.Test[*sql.DB]{New: db.Open, Fakes: []service.AnyFake{db}, Jobs: []service.Job[*sql.DB]{{Name: "list", Do: list}}})
		if r.Verdict != want {
			t.Errorf("%s, want %s\n%s", r.Verdict, want, story)
		}
	}
}

// Each job is rejected only after one way to fail.
func TestRareFailures(t *testing.T) {
	for name, fails := range map[string]func(context.Context, *sql.DB) bool{
		"the last row is missing": func(ctx context.Context, pool *sql.DB) bool {
			rows, err := pool.QueryContext(ctx, "SELECT n FROM items")
			if err != nil {
				return false
			}
			defer rows.Close()
			return rows.Next() && !rows.Next()
		},
		"an outage outlasts three tries": func(ctx context.Context, pool *sql.DB) bool {
			for range 3 {
				if _, err := pool.ExecContext(ctx, "DELETE FROM items"); err == nil {
					return false
				}
			}
			return true
		},
		"BEGIN fails": func(ctx context.Context, pool *sql.DB) bool {
			tx, err := pool.BeginTx(ctx, nil)
			if err == nil {
				tx.Rollback()
			}
			return err != nil
		},
	} {
		db := sqldb.New("db", "CREATE TABLE items (n INTEGER); INSERT INTO items VALUES (1), (2)")
		test := service.Test[*sql.DB]{New: db.Open, Fakes: []service.AnyFake{db}, Faults: &service.Faults{Timeouts: 1}, Bounds: service.Bounds{RareFaults: true}}
		test.Jobs = []service.Job[*sql.DB]{{Name: "job", Do: func(ctx context.Context, pool *sql.DB) error {
			if fails(ctx, pool) {
				return service.Reject("%s", name)
			}
			return nil
		}}}
		if r, story := service.Explore(t, test); r.Verdict != explorer.Violated {
			t.Errorf("%s: %s\n%s", name, r.Verdict, story)
		}
	}
}

// Two transactions take both connections, and each waits for a third.
func TestTransactionQueriesItsPool(t *testing.T) {
	db := sqldb.New("db", "CREATE TABLE items (n INTEGER)")
	r, story := service.Explore(t, service.Test[*sql.DB]{
		New: func(t testing.TB) *sql.DB {
			pool := db.Open(t)
			pool.SetMaxOpenConns(2)
			return pool
		},
		Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, OneProcess: true,
		Jobs: []service.Job[*sql.DB]{{Name: "count", Times: 2, Do: func(ctx context.Context, pool *sql.DB) error {
			tx, err := pool.BeginTx(ctx, nil)
			if err != nil {
				return err
			}
			defer tx.Rollback()
			return pool.QueryRowContext(ctx, "SELECT count(*) FROM items").Scan(new(int))
		}}},
	})
	if r.Violation == nil || r.Violation.Property != "every job ends" {
		t.Errorf("%s\n%s", r.Verdict, story)
	}
}
