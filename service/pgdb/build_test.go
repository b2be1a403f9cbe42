package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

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

// A row with Go's time would be newer than all that the jobs write.
func TestBuildStoresRealTime(t *testing.T) {
	db := pgdb.Build("db", func(url string) error {
		conn, err := pgx.Connect(t.Context(), url)
		if err != nil {
			return err
		}
		now := time.Now().Truncate(time.Second).Add(time.Millisecond)
		_, err1 := conn.Exec(t.Context(), "CREATE TABLE t (created timestamptz, sql timestamptz, fixed timestamp, token jsonb)")
		_, err2 := conn.Exec(t.Context(), "INSERT INTO t VALUES ($1, now(), $2, $3)", now, now.Truncate(time.Hour), map[string]any{"expires": now.AddDate(0, 1, 0)})
		return errors.Join(err1, err2)
	})
	r, _ := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{alone("read", "TABLE t")}})
	if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, "warning: db: Build has stored the real time in t.created and t.token, but") {
		t.Error(notes)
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
