package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
)

func TestBuild(t *testing.T) {
	db := pgdb.Build("db", func(url string) error {
		ctx := context.Background()
		conn, err := pgx.Connect(ctx, url)
		if err != nil {
			return err
		}
		_, err1 := conn.Exec(ctx, "CREATE TABLE t (k int, at timestamptz DEFAULT CURRENT_TIMESTAMP)")
		_, err2 := conn.CopyFrom(ctx, pgx.Identifier{"t"}, []string{"k"}, pgx.CopyFromRows([][]any{{1}}))
		_, err3 := conn.Exec(ctx, "BEGIN; LOCK t; INSERT INTO t VALUES (9)") // and it leaves the connection open
		return errors.Join(err1, err2, err3)
	})
	test := service.Test[pool]{New: db.Pool, Faults: &service.Faults{}, Jobs: []job{alone("add", "INSERT INTO t VALUES (2) RETURNING at")}}
	if got := outcomes(t, db, "SELECT string_agg(k || ' ' || at::date, ', ' ORDER BY k) FROM t", test); got != "1 2000-01-01, 2 2000-01-01" {
		t.Error(got)
	}
}

func TestBuildFails(t *testing.T) {
	defer func() {
		if got := fmt.Sprint(recover()); got != "pgdb: db: version 3 is dirty" {
			t.Error(got)
		}
	}()
	pgdb.Build("db", func(string) error { return errors.New("version 3 is dirty") })
}
