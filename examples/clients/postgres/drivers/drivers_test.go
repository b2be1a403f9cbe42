package drivers

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgconn"
	"github.com/jackc/pgx/v4"
	"github.com/jackc/pgx/v4/stdlib"
	"github.com/lib/pq"
	"github.com/uptrace/bun/driver/pgdriver"
)

const address = "postgres://postgres@127.0.0.1/postgres?sslmode=disable"

func openPQ(db *pgdb.DB, t testing.TB) *sql.DB {
	connector, err := pq.NewConnector(address)
	if err != nil {
		t.Fatal(err)
	}
	connector.Dialer(db.Dialer())
	return closing(t, sql.OpenDB(connector))
}

func openPgx4(db *pgdb.DB, t testing.TB) *sql.DB {
	config, err := pgx.ParseConfig(address)
	if err != nil {
		t.Fatal(err)
	}
	config.DialFunc = db.Dialer().DialContext
	return closing(t, stdlib.OpenDB(*config))
}

func openBun(db *pgdb.DB, t testing.TB) *sql.DB {
	connector := pgdriver.NewConnector(pgdriver.WithDSN(address))
	connector.Config().Dialer = db.Dialer()
	return closing(t, sql.OpenDB(connector))
}

func closing(t testing.TB, pool *sql.DB) *sql.DB {
	t.Cleanup(func() { pool.Close() })
	return pool
}

// driver is a way to connect, and to read the SQLSTATE of an error.
type driver struct {
	name string
	open func(*pgdb.DB, testing.TB) *sql.DB
	code func(error) string
}

func codeBy[E error](code func(E) string) func(error) string {
	return func(err error) string {
		if e, ok := errors.AsType[E](err); ok {
			return code(e)
		}
		return ""
	}
}

var (
	libPQ   = driver{"lib/pq", openPQ, codeBy(func(e *pq.Error) string { return string(e.Code) })}
	pgx4    = driver{"pgx v4", openPgx4, codeBy(func(e *pgconn.PgError) string { return e.Code })}
	bun     = driver{"bun's pgdriver", openBun, codeBy(func(e pgdriver.Error) string { return e.Field('C') })}
	drivers = []driver{libPQ, pgx4, bun}
)

const (
	schema       = "CREATE TABLE claims (code text PRIMARY KEY); CREATE TABLE grants AS SELECT 0 AS n"
	duplicateKey = "23505"
)

// claim takes a duplicate key for its own earlier success, and so grants a coupon twice.
func (d driver) claim(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, "INSERT INTO claims VALUES ($1)", "coupon")
	if err != nil && d.code(err) != duplicateKey {
		return err
	}
	_, err = db.ExecContext(ctx, "UPDATE grants SET n = n + 1")
	return err
}

// pay is correct: a second request finds its key taken, and succeeds.
func (d driver) pay(ctx context.Context, db *sql.DB) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	_, err = tx.ExecContext(ctx, "INSERT INTO claims VALUES ($1)", "o1")
	if d.code(err) == duplicateKey {
		return nil
	}
	if err != nil {
		return err
	}
	return tx.Commit()
}

func (d driver) twice(faults service.Faults, do func(context.Context, *sql.DB) error) (*pgdb.DB, service.Test[*sql.DB]) {
	db := pgdb.New("db", schema)
	return db, service.Test[*sql.DB]{
		New:    func(t testing.TB) *sql.DB { return d.open(db, t) },
		Fakes:  []service.AnyFake{db},
		Faults: &faults,
		Jobs:   []service.Job[*sql.DB]{{Name: "job", Times: 2, Do: do}},
	}
}

func (d driver) claims() service.Test[*sql.DB] {
	db, test := d.twice(service.Faults{}, d.claim)
	test.Properties = []model.Property{model.AtEnd("granted once", func(v model.View) error {
		var n int
		if err := db.QueryRow(v, "SELECT n FROM grants").Scan(&n); err != nil || n == 1 {
			return err
		}
		return fmt.Errorf("%d grants", n)
	})}
	return test
}

func (d driver) payments(faults service.Faults) service.Test[*sql.DB] {
	_, test := d.twice(faults, d.pay)
	test.Properties = []model.Property{model.AtEnd("both succeed", func(v model.View) error {
		return errors.Join(service.ResultOf(v, "job #1").Err, service.ResultOf(v, "job #2").Err)
	})}
	return test
}

func TestErrorsHaveTheTypesOfTheDriver(t *testing.T) {
	for _, d := range drivers {
		t.Run(d.name, func(t *testing.T) {
			r, story := service.Explore(t, d.claims())
			if r.Violation == nil || r.Violation.Reason != "2 grants" || strings.Contains(story, "warning") {
				t.Errorf("%s\n%s", r.Verdict, story)
			}
			service.Check(t, d.payments(service.Faults{Timeouts: 1}))
		})
	}
}

// When its context ends, lib/pq asks the server to cancel the statement, and waits for the error.
func TestCancelRequest(t *testing.T) {
	_, test := libPQ.twice(service.Faults{}, func(ctx context.Context, db *sql.DB) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.Exec("UPDATE grants SET n = 1"); err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if _, err := db.ExecContext(limited, "UPDATE grants SET n = 2"); libPQ.code(err) != "57014" {
			return service.Reject("the second update returns %v", err)
		}
		return nil
	})
	test.Jobs[0].Times = 1
	service.Check(t, test)
}

func TestCopyIn(t *testing.T) {
	db := pgdb.New("db", schema)
	pool := openPQ(db, t)
	tx, err := pool.Begin()
	if err != nil {
		t.Fatal(err)
	}
	rows, err := tx.Prepare("COPY claims (code) FROM STDIN")
	if err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]any{{"a"}, {"b\tc"}, nil} {
		if _, err := rows.Exec(args...); err != nil {
			t.Fatal(err)
		}
	}
	var got string
	err = errors.Join(rows.Close(), tx.Commit(), pool.QueryRow("SELECT string_agg(code, ' ' ORDER BY code) FROM claims").Scan(&got))
	if err != nil || got != "a b\tc" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestBuildWithEachDriver(t *testing.T) {
	for _, name := range []string{"postgres", "pgx/v4", "pg"} {
		db := pgdb.Build("db", func(url string) error {
			pool, err := sql.Open(name, url)
			if err != nil {
				return err
			}
			defer pool.Close()
			_, err = pool.Exec("CREATE TABLE t AS SELECT CURRENT_DATE::text AS day")
			return err
		})
		var day string
		if err := openPQ(db, t).QueryRow("TABLE t").Scan(&day); err != nil || day != "2000-01-01" {
			t.Errorf("%s: %q, %v", name, day, err)
		}
	}
}
