package pgdb_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
)

// A constructor that compares its tables with the schema sends more queries than a process may make calls without a pause.
func TestConstructorReadsCatalog(t *testing.T) {
	db := pgdb.New("db", schema)
	inspect := func(t testing.TB) pool {
		p := db.Pool(t)
		for range 100 {
			var columns int
			var database, version string
			err := p.QueryRow(t.Context(), "SELECT count(*) FROM information_schema.columns WHERE table_name = $1", "notes").Scan(&columns)
			if err == nil {
				err = p.QueryRow(t.Context(), "SELECT current_database()").Scan(&database)
			}
			if err == nil {
				err = p.QueryRow(t.Context(), "SHOW server_version_num").Scan(&version)
			}
			if err != nil || columns != 2 {
				t.Fatal(columns, err)
			}
		}
		return p
	}
	test := service.Test[pool]{New: inspect, Faults: &service.Faults{}, Jobs: []job{alone("a", set(1, 2)), alone("b", set(1, 3))}}
	if got := outcomes(t, db, cells, test); got != "123 1 / 132 1" {
		t.Error(got)
	}
}

func TestHealthChecksCanFail(t *testing.T) {
	for _, query := range []string{"SELECT 1", "SELECT version()"} {
		db := pgdb.New("db", schema)
		r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{Timeouts: 1},
			Jobs:       []job{once(alone("check", query))},
			Properties: []model.Property{model.AtEnd("no error", func(v model.View) error { return service.ResultOf(v, "check").Err })}})
		expect(t, r, story, query)
	}
}

func TestGoroutinesRunDuringCatalogQuery(t *testing.T) {
	db := pgdb.New("db", schema)
	look := job{Name: "look", Do: func(ctx context.Context, p pool) error {
		for range 100 {
			var hasRun atomic.Bool
			go hasRun.Store(true)
			if _, err := p.Exec(ctx, "SELECT current_database()"); err != nil {
				return err
			}
			if !hasRun.Load() {
				return service.Reject("the goroutine has not run")
			}
		}
		return nil
	}}
	r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{look}})
	expect(t, r, story, "")
}

// Both processes define the schema again: beside another statement, on its own, and in a transaction.
func TestConstructorRepeatsSchema(t *testing.T) {
	for _, script := range []string{`
		CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY);
		ALTER TABLE t ADD IF NOT EXISTS n decimal;
		ALTER TABLE t ALTER n TYPE decimal USING n::decimal;
		ALTER TABLE t ALTER n SET DEFAULT 7;
		COMMENT ON COLUMN t.n IS 'a number';
		CREATE TABLE IF NOT EXISTS u (id int UNIQUE REFERENCES t CHECK (id > 0), kind char(3) DEFAULT 'abc', twice int GENERATED ALWAYS AS (n * 2) STORED, n int);
		ALTER TABLE u ALTER kind TYPE char(3) USING kind::char(3);
		COMMENT ON INDEX t_pkey IS 'a key';
		ALTER TABLE t ALTER id TYPE int USING id::int;
		ALTER TABLE u ALTER id TYPE int`, `
		CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY, n decimal);
		CREATE INDEX IF NOT EXISTS by_n ON t (n);
		CREATE OR REPLACE FUNCTION seven() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n := 7; RETURN NEW; END $$;
		CREATE OR REPLACE TRIGGER seven BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION seven();
		CREATE OR REPLACE VIEW ids AS SELECT id FROM t`,
	} {
		db := pgdb.New("db", script)
		migrate := func(t testing.TB) pool {
			p := db.Pool(t)
			_, err1 := p.Exec(t.Context(), "SELECT pg_advisory_xact_lock(1);"+script)
			_, err2 := p.Exec(t.Context(), script)
			if err := errors.Join(err1, err2, inTx("", script).Do(t.Context(), p)); err != nil {
				t.Fatal(err)
			}
			return p
		}
		test := service.Test[pool]{New: migrate, Faults: &service.Faults{}, Jobs: []job{alone("a", "INSERT INTO t VALUES (1)"), alone("b", "INSERT INTO t VALUES (2)")}}
		if got := outcomes(t, db, "SELECT sum(n) FROM t", test); got != "14" {
			t.Error(got)
		}
	}
}

// In code, the server runs a definition. The second of two can then fail, as on a plain server.
func TestConcurrentDefinitions(t *testing.T) {
	const define = "DO $$ BEGIN CREATE OR REPLACE FUNCTION one() RETURNS int RETURN 1; END $$"
	db := pgdb.New("db", define)
	r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{},
		Jobs:       []job{alone("a", define), alone("b", define)},
		Properties: []model.Property{model.AtEnd("no error", func(v model.View) error { return service.ResultOf(v, "b").Err })}})
	expect(t, r, story, "tuple concurrently updated")
}

// Each of these queries names the catalog, and yet depends on the state. It must see what came before it.
func TestCatalogWithData(t *testing.T) {
	const script = schema + `
		CREATE FUNCTION hidden() RETURNS text STABLE LANGUAGE plpgsql AS $$
		BEGIN RAISE '%', (SELECT v FROM cells WHERE k = 1); EXCEPTION WHEN raise_exception THEN RETURN SQLERRM; END $$`
	for _, c := range []struct{ before, query, want string }{
		{set(1, 2), "SELECT v::text FROM cells, pg_class WHERE k = 1 AND relname = 'notes'", "12"},
		{set(1, 2), "SELECT hidden() FROM pg_class LIMIT 1", "12"},
		{set(1, 2), "SELECT table_to_xml(oid, true, true, '')::text FROM pg_class WHERE oid = 'cells'::regclass", "<v>12</v>"},
		{"INSERT INTO notes DEFAULT VALUES", "SELECT coalesce(last_value, 0)::text FROM pg_sequences WHERE sequencename = 'notes_id_seq'", "1"},
		{"SET search_path = other", "SELECT current_schema::text", "other"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE", "SHOW transaction_isolation", "serializable"},
	} {
		if got := lastText(pgdb.New("db", script).Config().ConnConfig, nil, []string{c.before, c.query}); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.query, got, c.want)
		}
	}
}
