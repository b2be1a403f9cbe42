package user

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

func TestInsert(t *testing.T) {
	db := sqldb.New("db", "CREATE TABLE orders (id int PRIMARY KEY)")
	insert := func(ctx context.Context, pool *sql.DB) error {
		_, err := pool.ExecContext(ctx, "INSERT INTO orders VALUES (1) ON CONFLICT DO NOTHING")
		return err
	}
	service.Check(t, service.Test[*sql.DB]{
		New:    db.Open,
		Fakes:  []service.AnyFake{db},
		Jobs:   []service.Job[*sql.DB]{{Name: "insert", Do: insert}},
		Faults: &service.Faults{Crashes: 1},
		Properties: []model.Property{model.AtEnd("one order", func(v model.View) error {
			var n int
			if err := db.QueryRow(v, "SELECT count(*) FROM orders").Scan(&n); err != nil || n == 1 {
				return err
			}
			return fmt.Errorf("%d orders", n)
		})},
	})
}
