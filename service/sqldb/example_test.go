package sqldb_test

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

// payIn is the code under test. It is safe to repeat, because the payment has a key.
func payIn(ctx context.Context, pool *sql.DB) error {
	_, err := pool.ExecContext(ctx, "INSERT INTO payments VALUES ('p1', 10) ON CONFLICT DO NOTHING")
	return err
}

func testPayIn(t *testing.T) {
	db := sqldb.New("db", "CREATE TABLE payments (id TEXT PRIMARY KEY, amount INTEGER)")
	paidOnce := func(v model.View) error {
		var n int
		if err := db.QueryRow(v, "SELECT count(*) FROM payments").Scan(&n); err != nil {
			return err
		}
		if n != 1 {
			return fmt.Errorf("there are %d payments", n)
		}
		return nil
	}
	service.Check(t, service.Test[*sql.DB]{
		New:        db.Open,
		Fakes:      []service.AnyFake{db},
		Jobs:       []service.Job[*sql.DB]{{Name: "pay in", Do: payIn}},
		Faults:     &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("paid once", paidOnce)},
	})
}

// In your own package, call the function TestPayIn.
func Example() { _ = testPayIn }
