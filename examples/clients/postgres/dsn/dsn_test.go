package dsn

import (
	"context"
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
)

// increment reads and writes without a lock, so two at once can lose an update.
func increment(ctx context.Context, db *sql.DB) error {
	var n int
	if err := db.QueryRowContext(ctx, "SELECT n FROM counters").Scan(&n); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE counters SET n = $1", n+1)
	return err
}

// set can be repeated. After its timeout, the driver dials again, to cancel the statement.
func set(ctx context.Context, db *sql.DB) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err := db.ExecContext(ctx, "UPDATE counters SET n = 2")
	return err
}

func countsToTwo(driver string, job service.Job[*sql.DB]) service.Test[*sql.DB] {
	db := pgdb.New("db", "CREATE TABLE counters AS SELECT 0 AS n")
	return service.Test[*sql.DB]{
		New: func(t testing.TB) *sql.DB {
			pool, err := sql.Open(driver, db.DSN(t))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { pool.Close() })
			return pool
		},
		Fakes:  []service.AnyFake{db},
		Jobs:   []service.Job[*sql.DB]{job},
		Effort: 1,
		Properties: []model.Property{model.AtEnd("two", func(v model.View) error {
			var n int
			if err := db.QueryRow(v, "SELECT n FROM counters").Scan(&n); err != nil || n == 2 {
				return err
			}
			return fmt.Errorf("the counter is %d", n)
		})},
	}
}

func TestConstructorTakesDSN(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check")
	}
	for _, driver := range []string{"postgres", "pgx"} {
		t.Run(driver+"/lost update", func(t *testing.T) {
			test := countsToTwo(driver, service.Job[*sql.DB]{Name: "increment", Times: 2, Do: increment})
			test.Faults = &service.Faults{}
			r, story := service.Explore(t, test)
			if r.Violation == nil || r.Violation.Reason != "the counter is 1" {
				t.Errorf("the lost update is not found: %s\n%s", r.Verdict, story)
			}
		})
		t.Run(driver+"/faults", func(t *testing.T) {
			service.Check(t, countsToTwo(driver, service.Job[*sql.DB]{Name: "set", Do: set}))
		})
	}
}
