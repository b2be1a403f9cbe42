package pgdb_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// observations returns all that a job can return after one fault, including the rare ones.
func observations(t *testing.T, observe func(context.Context, pool) string) []string {
	db := pgdb.New("db", schema)
	var mu sync.Mutex
	seen := map[string]bool{}
	test := service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{Timeouts: 1}}
	test.Bounds.RareFaults = true
	test.Assume.OutageCalls = 3
	test.Jobs = []job{{Name: "job", NoRetry: true}}
	test.Jobs[0].Do = func(ctx context.Context, p pool) error {
		if text := observe(ctx, p); text != "" {
			return errors.New(text)
		}
		return nil
	}
	test.Properties = []model.Property{model.AtEnd("observed", func(v model.View) error {
		mu.Lock()
		defer mu.Unlock()
		if err := service.ResultOf(v, "job").Err; err != nil {
			seen[err.Error()] = true
		}
		return nil
	})}
	service.Check(t, test)
	return slices.Sorted(maps.Keys(seen))
}

// kindOf returns the SQLSTATE of an error, or a word.
func kindOf(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	if _, ok := errors.AsType[*pgconn.ConnectError](err); ok {
		return "refused"
	}
	if err != nil {
		return "broken"
	}
	return "ok"
}

func TestFailures(t *testing.T) {
	for _, c := range []struct {
		name    string
		observe func(context.Context, pool) string
		want    string
	}{
		{"BEGIN", func(ctx context.Context, p pool) string {
			tx, err := p.Begin(ctx)
			if err != nil {
				return kindOf(err)
			}
			tx.Rollback(ctx)
			return ""
		}, "57P01, broken"},
		{"rows", func(ctx context.Context, p pool) string {
			rows, _ := p.Query(ctx, "SELECT k FROM cells ORDER BY k")
			n := 0
			for rows.Next() {
				n++
			}
			if rows.Err() == nil {
				return ""
			}
			return fmt.Sprint(n, " ", kindOf(rows.Err()))
		}, "0 57P01, 0 broken, 1 broken"},
		{"a write, and the next", func(ctx context.Context, p pool) string {
			if _, err := p.Exec(ctx, set(1, 2)); err != nil {
				_, next := p.Exec(ctx, set(2, 2))
				return kindOf(err) + " " + kindOf(next)
			}
			return ""
		}, "25006 25006, 25006 ok, 57P01 ok, broken ok, broken refused"},
		{"only the first write of a transaction is read-only, and aborts it", func(ctx context.Context, p pool) (text string) {
			pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
				for i, sql := range []string{cells, set(1, 2), set(2, 2)} {
					if _, err := tx.Exec(ctx, sql); kindOf(err) == "25006" || text != "" {
						text += fmt.Sprintf("%d:%s ", i, kindOf(err))
					}
				}
				return nil
			})
			return strings.TrimSpace(text)
		}, "1:25006 2:25P02"},
		{"any statement of a request is too slow, and its first write is read-only", func(ctx context.Context, p pool) string {
			c, err := p.Acquire(ctx)
			if err != nil {
				return ""
			}
			defer c.Release()
			conn := c.Conn().PgConn()
			results, err := conn.Exec(ctx, "BEGIN; SET LOCAL statement_timeout = 1000; SELECT 1;"+set(1, 2)+"; SELECT 2; COMMIT").ReadAll()
			if kind := kindOf(err); kind == "57014" || kind == "25006" {
				return fmt.Sprintf("%s after %d %c", kind, len(results), conn.TxStatus())
			}
			return ""
		}, "25006 after 3 E, 57014 after 2 E, 57014 after 3 E, 57014 after 4 E"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := strings.Join(observations(t, c.observe), ", "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// After a failover, the open connections of a real pool can stay with the former primary. This one never closes them.
func TestADemotedPrimaryIsNamed(t *testing.T) {
	db := pgdb.New("db", schema)
	_, notes := service.Explore(t, service.Test[*sql.DB]{
		New: db.Open, Fakes: []service.AnyFake{db}, Faults: &service.Faults{Timeouts: 1},
		Jobs: []service.Job[*sql.DB]{{Name: "write", Do: func(ctx context.Context, d *sql.DB) error {
			_, err := d.ExecContext(ctx, set(1, 2))
			return err
		}}},
	})
	if !strings.Contains(notes, "leaves open connections read-only for good") {
		t.Errorf("the verdict does not name it:\n%s", notes)
	}
}

// A verdict names these limits only if its test meets them.
func TestLimitsThatAreMet(t *testing.T) {
	const copying, batch, stable = "while its client produces the rows", "after the first 16 of a batch", "the STABLE functions of tablefunc not"
	for _, c := range []struct {
		script string
		job    job
		want   string
	}{
		{schema, alone("read", cells), ""},
		{schema, job{Name: "copy", Do: func(ctx context.Context, p pool) error {
			_, err := p.CopyFrom(ctx, pgx.Identifier{"cells"}, []string{"k"}, pgx.CopyFromRows([][]any{{3}}))
			return err
		}}, copying},
		{schema, alone("batch", "SET statement_timeout = 1000"+strings.Repeat("; SELECT 1", 17)), batch},
		{"CREATE EXTENSION tablefunc; CREATE EXTENSION pg_trgm", alone("read", "SELECT 1"), stable},
	} {
		db := pgdb.New("db", c.script)
		_, notes := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{c.job}})
		for _, limit := range []string{copying, batch, stable} {
			if strings.Contains(notes, limit) != (limit == c.want) {
				t.Errorf("%q is wrong in:\n%s", limit, notes)
			}
		}
	}
}

// This constructor goes on without its database.
func TestPingInNewFails(t *testing.T) {
	for faults, want := range map[service.Faults]string{{}: "", {Timeouts: 1}: "db.connect"} {
		db := pgdb.New("db", schema)
		open := func(t testing.TB) pool {
			if p := db.Pool(t); p.Ping(t.Context()) == nil {
				return p
			}
			return nil
		}
		use := job{Name: "use", Do: func(_ context.Context, p pool) error {
			if p == nil {
				return service.Reject("there is no database")
			}
			return nil
		}}
		r, story := service.Explore(t, service.Test[pool]{New: open, Fakes: []service.AnyFake{db}, Faults: &faults, Jobs: []job{use}})
		expect(t, r, story, want)
	}
}
