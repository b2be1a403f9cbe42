package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type (
	pool = *pgxpool.Pool
	job  = service.Job[pool]
)

// schema serves most tests, because each new script costs a database.
const schema = `
CREATE TABLE cells (k int PRIMARY KEY, v int);
INSERT INTO cells VALUES (1, 1), (2, 1);
CREATE TABLE notes (id serial PRIMARY KEY, note text);
CREATE SCHEMA other;
CREATE TABLE other.cells (k int PRIMARY KEY, v text);
CREATE TABLE leases (name text PRIMARY KEY, until timestamptz DEFAULT CURRENT_TIMESTAMP + interval '30 seconds');
CREATE TABLE links (k int REFERENCES cells DEFERRABLE INITIALLY DEFERRED);`

const (
	cells = "SELECT string_agg(v::text, ' ' ORDER BY k) FROM cells"
	notes = "SELECT coalesce(string_agg(id || ':' || note, ' ' ORDER BY id), '') FROM notes"
)

// inTx returns a job that runs statements in a transaction.
func inTx(name string, statements ...string) job {
	return job{Name: name, Do: func(ctx context.Context, p pool) error {
		return pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
			for _, s := range statements {
				if _, err := tx.Exec(ctx, s); err != nil {
					return err
				}
			}
			return nil
		})
	}}
}

// alone returns a job that runs statements on one connection, without a transaction.
func alone(name string, statements ...string) job {
	return job{Name: name, Do: func(ctx context.Context, p pool) error {
		return p.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
			for _, s := range statements {
				if _, err := c.Exec(ctx, s); err != nil {
					return err
				}
			}
			return nil
		})
	}}
}

func once(j job) job {
	j.NoRetry = true
	return j
}

// outcomes returns the results of a query at all ends of a search that holds.
func outcomes[S any](t *testing.T, db *pgdb.DB, query string, test service.Test[S]) string {
	t.Helper()
	var mu sync.Mutex
	seen := map[string]bool{}
	test.Fakes = append(test.Fakes, db)
	test.Properties = []model.Property{model.AtEnd("outcome", func(v model.View) error {
		var text string
		err := db.QueryRow(v, query).Scan(&text)
		mu.Lock()
		defer mu.Unlock()
		seen[text] = true
		return err
	})}
	if r, story := service.Explore(t, test); r.Verdict != explorer.Holds {
		t.Fatalf("%v %+v\n%s", r.Verdict, r.Violation, story)
	}
	return strings.Join(slices.Sorted(maps.Keys(seen)), " / ")
}

func endsWith(db *pgdb.DB, query, want string) []model.Property {
	return []model.Property{model.AtEnd("result", func(v model.View) error {
		var got string
		if err := db.QueryRow(v, query).Scan(&got); err != nil || got == want {
			return err
		}
		return errors.New("it is " + got)
	})}
}

// endsWithEach requires that a query has each of some results, and no other at the end. Unlike outcomes, it is not misled by a
// search that has to start again.
func endsWithEach(db *pgdb.DB, query string, results ...string) []model.Property {
	result := func(v model.View) (text string) {
		if err := db.QueryRow(v, query).Scan(&text); err != nil {
			return err.Error()
		}
		return text
	}
	properties := []model.Property{model.AtEnd("result", func(v model.View) error {
		if got := result(v); !slices.Contains(results, got) {
			return errors.New("it is " + got)
		}
		return nil
	})}
	for _, want := range results {
		properties = append(properties, model.Sometimes(want, func(v model.View) bool { return result(v) == want }))
	}
	return properties
}

// set appends a digit to a cell.
func set(k, digit int) string {
	return fmt.Sprintf("UPDATE cells SET v = v * 10 + %d WHERE k = %d", digit, k)
}

func TestOutcomes(t *testing.T) {
	claim := func(digit int, lock string) string {
		return fmt.Sprintf("UPDATE cells SET v = v * 10 + %d WHERE k = (SELECT k FROM cells WHERE v = 1 ORDER BY k LIMIT 1 %s)", digit, lock)
	}
	third := func(k int) string {
		return fmt.Sprintf("INSERT INTO cells SELECT %d, 0 WHERE (SELECT count(*) FROM cells) < 3", k)
	}
	const skip, xactLock, lock, unlock = "FOR UPDATE SKIP LOCKED", "SELECT pg_advisory_xact_lock(7)", "SELECT pg_advisory_lock(7)", "SELECT pg_advisory_unlock(7)"
	crash, timeout := service.Faults{Crashes: 1}, service.Faults{Timeouts: 1}
	for _, c := range []struct {
		name, query, want string
		faults            service.Faults
		jobs              []job
	}{
		{name: "each victim of a deadlock", want: "12 12 / 123 123 / 13 13 / 132 132",
			jobs: []job{once(inTx("a", set(1, 2), set(2, 2))), once(inTx("b", set(2, 3), set(1, 3)))}},
		{name: "the victim is repeated", want: "123 123 / 132 132", jobs: []job{inTx("a", set(1, 2), set(2, 2)), inTx("b", set(2, 3), set(1, 3))}},
		{name: "SKIP LOCKED", want: "12 13 / 13 12", jobs: []job{inTx("a", claim(2, skip)), inTx("b", claim(3, skip))}},
		{name: "no SKIP LOCKED", want: "12 13 / 123 1 / 13 12 / 132 1", jobs: []job{inTx("a", claim(2, "")), inTx("b", claim(3, ""))}},
		{name: "a single statement has locks", want: "12 13 / 123 1 / 13 12 / 132 1", jobs: []job{alone("a", claim(2, "")), alone("b", claim(3, ""))}},
		{name: "no lock", want: "1 1 0 / 1 1 0 0", jobs: []job{inTx("a", third(3)), inTx("b", third(4))}},
		{name: "lock of a transaction", want: "1 1 0", faults: crash, jobs: []job{inTx("a", xactLock, third(3)), inTx("b", xactLock, third(4))}},
		{name: "lock of a session", want: "1 1 0", faults: crash, jobs: []job{alone("a", lock, third(3), unlock), alone("b", lock, third(4), unlock)}},
		{name: "LOCK TABLE", want: "1 1 0", jobs: []job{inTx("a", "LOCK cells", third(3)), inTx("b", "LOCK cells", third(4))}},
		{name: "TRUNCATE", want: "5 / 52", jobs: []job{inTx("a", "TRUNCATE cells, links", "INSERT INTO cells VALUES (1, 5)"), alone("b", set(1, 2))}},
		{name: "savepoint releases a lock", want: "134 1 / 143 1",
			jobs: []job{inTx("a", "SAVEPOINT s", set(1, 2), "ROLLBACK TO s", set(1, 4)), inTx("b", set(1, 3))}},
		{name: "crash rolls back", want: "1 1 / 12 12", faults: crash, jobs: []job{once(inTx("a", set(1, 2), set(2, 2)))}},
		{name: "answer to COMMIT is lost", want: "12 1 / 122 1", faults: timeout, jobs: []job{inTx("a", set(1, 2))}},
		{name: "timeout of a statement", want: "1 1 / 12 1", faults: timeout, jobs: []job{once(alone("a", set(1, 2)))}},
		{name: "batch is a transaction", want: "1 1 / 12 12", faults: timeout, jobs: []job{once(alone("a", set(1, 2)+";"+set(2, 2)))}},
		{name: "batch is not atomic", want: "12 12 / 123 123 / 13 13 / 132 132",
			jobs: []job{once(alone("a", set(1, 2)+";"+set(2, 2))), once(alone("b", set(2, 3)+";"+set(1, 3)))}},
		{name: "sequences have gaps", query: notes, want: "1:x / 1:x 2:x / 2:x", faults: crash, jobs: []job{inTx("a", "INSERT INTO notes (note) VALUES ('x')")}},
		{name: "other schema", query: "SELECT string_agg(v, '') FROM other.cells", want: "a / b", jobs: []job{
			alone("a", "SET search_path = other", "INSERT INTO cells VALUES (1, 'a') ON CONFLICT DO NOTHING"),
			inTx("b", "INSERT INTO other.cells VALUES (1, 'b') ON CONFLICT DO NOTHING")}},
		{name: "deferred constraint", query: "SELECT count(*) || ' ' || (SELECT count(*) FROM cells) FROM links", want: "0 1 / 1 2",
			jobs: []job{alone("a", "INSERT INTO links VALUES (2)"), alone("b", "DELETE FROM cells WHERE k = 2")}},
		{name: "IF NOT EXISTS", want: "12 1", jobs: []job{alone("a", "CREATE TABLE IF NOT EXISTS cells (k int)", set(1, 2))}},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := pgdb.New("db", schema)
			if c.query == "" {
				c.query = cells
			}
			if got := outcomes(t, db, c.query, service.Test[pool]{New: db.Pool, Faults: &c.faults, Jobs: c.jobs}); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestReturns(t *testing.T) {
	db := pgdb.New("db", schema)
	for _, c := range []struct {
		query  string
		want   any
		reason string
	}{
		{"SELECT count(*) FROM cells", 2, ""},
		{"SELECT count(*) > 1 FROM cells", true, ""},
		{"SELECT max(id) FROM notes", nil, ""},
		{cells, "1 1", ""},
		{"SELECT max(v) FROM cells", 2, "SELECT max(v) FROM cells returns 1, not 2"},
		{"SELECT id FROM notes", nil, "SELECT id FROM notes returns 0 rows, not one with <nil>"},
		{"SELECT v FROM cells", 1, "SELECT v FROM cells returns 2 rows, not one with 1"},
		{"SELECT '{}'::jsonb", "{}", ""},
		{"SELECT NULL", "<nil>", "SELECT NULL returns <nil>, not <nil>"},
		{"SELECT 1, 2", 1, "sql: expected 2 destination arguments in Scan, not 1"},
		{"SELECT 1 / (2 - k) FROM cells", 1, "ERROR: division by zero (SQLSTATE 22012)"},
	} {
		r, _ := service.Explore(t, service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{alone("read", cells)},
			Properties: []model.Property{model.AtEnd("it", db.Returns(c.query, c.want))},
		})
		reason := ""
		if r.Violation != nil {
			reason = r.Violation.Reason
		}
		if reason != c.reason {
			t.Errorf("%s: %q, want %q", c.query, reason, c.reason)
		}
	}
}
