package sqldb_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

type sqlJob = service.Job[*sql.DB]

// inTransaction returns a job that executes statements in one transaction.
func inTransaction(name string, statements ...string) sqlJob {
	return sqlJob{Name: name, Do: func(ctx context.Context, db *sql.DB) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		for _, s := range statements {
			rows, err := tx.QueryContext(ctx, s)
			if err != nil {
				return err
			}
			rows.Close()
		}
		return tx.Commit()
	}}
}

// alone returns a job with one statement outside of any transaction.
func alone(name, statement string) sqlJob {
	return sqlJob{Name: name, Do: func(ctx context.Context, db *sql.DB) error {
		_, err := db.ExecContext(ctx, statement)
		return err
	}}
}

func TestOverlappingTransactionsGetAWarning(t *testing.T) {
	const read, write = "SELECT amount FROM orders", "UPDATE orders SET amount = amount + 1"
	for _, c := range []struct {
		name  string
		jobs  []sqlJob
		warns bool
	}{
		{"two writers", []sqlJob{inTransaction("a", write), inTransaction("b", write)}, true},
		{"a writer between two reads", []sqlJob{inTransaction("a", read, read), alone("b", write)}, true},
		{"a writer beside one read", []sqlJob{inTransaction("a", read), alone("b", write)}, false},
		{"only readers", []sqlJob{inTransaction("a", read, read), inTransaction("b", read, read)}, false},
		{"no transaction", []sqlJob{alone("a", write), alone("b", write)}, false},
		{"a single job", []sqlJob{inTransaction("a", read, write, read)}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := sqldb.New("db", schema)
			r, notes := service.Explore(t, service.Test[*sql.DB]{New: db.Open, Fakes: []service.AnyFake{db}, Jobs: c.jobs, Faults: &service.Faults{}})
			if r.Verdict != explorer.Holds || strings.Contains(notes, "warning: db: transactions can overlap") != c.warns {
				t.Errorf("%v, and a warning is due: %t\n%s", r.Verdict, c.warns, notes)
			}
		})
	}
}
