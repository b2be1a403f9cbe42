package pgdb_test

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5/pgxpool"
)

// payIn is the code under test. It is safe to repeat, because the payment has a key.
func payIn(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := pool.Exec(ctx, "INSERT INTO payments VALUES ('p1', 10) ON CONFLICT DO NOTHING")
	return err
}

func testPayIn(t *testing.T) {
	db := pgdb.New("db", "CREATE TABLE payments (id text PRIMARY KEY, amount int)")
	service.Check(t, service.Test[*pgxpool.Pool]{
		New:        db.Pool,
		Fakes:      []service.AnyFake{db},
		Jobs:       []service.Job[*pgxpool.Pool]{{Name: "pay in", Do: payIn}},
		Faults:     &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("paid once", db.Returns("SELECT sum(amount)::int FROM payments", 10))},
	})
}

// In your own package, call the function TestPayIn.
func Example() { _ = testPayIn }
