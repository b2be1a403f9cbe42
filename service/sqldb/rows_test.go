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
