package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"
)

// comparisons whose names start with a version need that.
var comparisons = []struct {
	name, script string
	statements   []string // the last one returns a text
	params       map[string]string
}{
	{"restart identity", "CREATE TABLE t (id serial); INSERT INTO t DEFAULT VALUES", []string{"TRUNCATE t RESTART IDENTITY", "INSERT INTO t DEFAULT VALUES RETURNING id::text"}, nil},
	{"identity", "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (START 7 INCREMENT -1 MAXVALUE 9), d int GENERATED ALWAYS AS (id*2) STORED)", []string{"INSERT INTO t DEFAULT VALUES", "INSERT INTO t DEFAULT VALUES", "SELECT string_agg(d::text, ',' ORDER BY id) FROM t"}, nil},
	{"partitions", "CREATE TABLE t (k int) PARTITION BY LIST (k); CREATE TABLE a PARTITION OF t FOR VALUES IN (1); CREATE TABLE b PARTITION OF t DEFAULT; INSERT INTO t VALUES (1)", []string{"UPDATE t SET k = 2", "SELECT count(*)::text FROM b"}, nil},
	{"dropped column", "CREATE TABLE t (a int, b int, c text); ALTER TABLE t DROP b", []string{`INSERT INTO t VALUES (1, E'"\\ ,()')`, "UPDATE t SET a = 2", "SELECT t::text FROM t"}, nil},
	{"odd values", "CREATE TYPE p AS (x int, y text); CREATE TABLE t (f float8, j json, a int[], p p, b bytea, i interval, r tstzrange, m money, v tsvector)", []string{`INSERT INTO t VALUES ('-0', '{"a":  1,"a":2}', '[0:1]={1,NULL}', (NULL, ''), '\x00ff', '1 mon -2 days', '[2001-01-01,)', 1.5, 'a:1 b')`, "UPDATE t SET f = f", "SELECT t::text FROM t"}, nil},
	{"one composite column", "CREATE TYPE p AS (x int, y text); CREATE TABLE t (p p)", []string{"INSERT INTO t VALUES ((1, 'a'))", "INSERT INTO t VALUES (NULL)", "SELECT count(p)::text FROM t"}, nil},
	{"check not valid", "CREATE TABLE t (a int); INSERT INTO t VALUES (-1); ALTER TABLE t ADD CHECK (a > 0) NOT VALID", []string{"INSERT INTO t VALUES (1)", "SELECT count(*)::text FROM t"}, nil},
	{"check with now", "CREATE TABLE t (at timestamptz CHECK (at <= now()))", []string{"INSERT INTO t VALUES (now())", "INSERT INTO t VALUES (now())", "SELECT count(*)::text FROM t"}, nil},
	{"check with current_date", "CREATE TABLE t (born date CHECK (born <= current_date))", []string{"INSERT INTO t VALUES ('1990-01-01')", "INSERT INTO t VALUES ('1991-01-01')", "SELECT count(*)::text FROM t"}, nil},
	{"enum with today", "CREATE TYPE due AS ENUM ('today', 'later'); CREATE TABLE t (d due)", []string{"SELECT count(*)::text FROM t"}, nil},
	{"a column called xmin", `CREATE TABLE t (x_min int); CREATE TABLE box ("XMin" int)`, []string{`SELECT count("XMin")::text FROM box`}, nil},
	{"a table called age", "CREATE TABLE age (n int)", []string{"INSERT INTO age (n) VALUES (1)", "SELECT n::text FROM age"}, nil},
	{"a table called lo_", "CREATE TABLE lo_orders (n int)", []string{"INSERT INTO lo_orders (n) VALUES (1)", "SELECT n::text FROM lo_orders"}, nil},
	{"a column called idle_timeout", "CREATE TABLE t (idle_timeout int); INSERT INTO t VALUES (1)", []string{"UPDATE t SET idle_timeout = 5", "SELECT idle_timeout::text FROM t"}, nil},
	{"merge with idle_timeout", "CREATE TABLE t (k int, idle_timeout int); INSERT INTO t VALUES (1, 1)", []string{"MERGE INTO t USING (SELECT 1 k) s ON s.k = t.k WHEN MATCHED THEN UPDATE SET idle_timeout = 5", "SELECT idle_timeout::text FROM t"}, nil},
	{"unique order", "CREATE TABLE t (n int UNIQUE DEFERRABLE INITIALLY DEFERRED); INSERT INTO t VALUES (1), (2)", []string{"UPDATE t SET n = 1"}, nil},
	{"exclusion", "CREATE EXTENSION btree_gist; CREATE TABLE t (r int, d int4range, EXCLUDE USING gist (r WITH =, d WITH &&))", []string{"INSERT INTO t VALUES (1, '[1,5)')", "INSERT INTO t VALUES (1, '[4,6)')"}, nil},
	{"cascade", "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (a int REFERENCES a ON DELETE CASCADE); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)", []string{"DELETE FROM a", "SELECT count(*)::text FROM b"}, nil},
	{"citext and a schema", "CREATE SCHEMA app; CREATE EXTENSION citext SCHEMA app; CREATE TABLE app.t (e app.citext PRIMARY KEY)", []string{"INSERT INTO app.t VALUES ('A')", "INSERT INTO app.t VALUES ('b')", "SELECT count(*)::text FROM t WHERE e = 'a'"}, map[string]string{"search_path": "app"}},
	{"function in a check, other schema", "CREATE SCHEMA app; SET search_path = app; CREATE FUNCTION g(n int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT n > 0'; CREATE FUNCTION f(n int) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN g(n); END'; CREATE TABLE t (n int CHECK (f(n)))", []string{"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "SELECT count(*)::text FROM t"}, map[string]string{"search_path": "app"}},
	{"lower of an accent", "CREATE TABLE t (e text); CREATE UNIQUE INDEX ON t (lower(e))", []string{"INSERT INTO t VALUES ('élise')", "INSERT INTO t VALUES ('Élise')", "SELECT count(*)::text FROM t"}, nil},
	{"ilike of an accent", "", []string{"SELECT ('É' ILIKE 'é')::text"}, nil},
	{"options", "", []string{"SHOW search_path"}, map[string]string{"options": "-c search_path=app"}},
	{"application_name", "", []string{"SELECT current_setting('application_name')"}, map[string]string{"application_name": "shop"}},
	{"time zone", "", []string{"SELECT '2001-01-01 00:00+00'::timestamptz::text"}, map[string]string{"timezone": "Asia/Tokyo"}},
	{"reset to the parameter", "", []string{"SET timezone = 'Europe/Paris'", "RESET timezone", "SHOW timezone"}, map[string]string{"timezone": "Asia/Tokyo"}},
	{"name of current_timestamp", "CREATE TABLE t (a timestamptz DEFAULT CURRENT_TIMESTAMP(0), b date DEFAULT CURRENT_DATE)", []string{"INSERT INTO t DEFAULT VALUES", "SELECT (a::date = b)::text FROM t"}, nil},
	{"now in the primary key", "CREATE TABLE t (at timestamptz PRIMARY KEY)", []string{"INSERT INTO t SELECT clock_timestamp() FROM generate_series(1, 1)", "SELECT count(*)::text FROM t"}, nil},
	{"materialized view", "CREATE TABLE t (a int); INSERT INTO t VALUES (1); CREATE MATERIALIZED VIEW m AS TABLE t", []string{"DELETE FROM t", "SELECT count(*)::text FROM m"}, nil},
	{"dump with rows", "CREATE TABLE t (a int);\nSELECT pg_catalog.set_config('search_path', '', false);\nINSERT INTO public.t VALUES (1)", []string{"SELECT count(*)::text FROM t"}, nil},
	{"domain not null, generated", "CREATE DOMAIN d AS int NOT NULL; CREATE TABLE t (a d, b int GENERATED ALWAYS AS (a + 1) STORED)", []string{"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "SELECT sum(b)::text FROM t"}, nil},
	{"temporary table in the script", "CREATE TEMP TABLE x AS SELECT 1 a; CREATE TABLE t AS TABLE x", []string{"SELECT a::text FROM t"}, nil},
	{"18: virtual column", "CREATE TABLE t (a int, b int GENERATED ALWAYS AS (a + 1) VIRTUAL)", []string{"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "SELECT sum(b)::text FROM t"}, nil},
	{"18: uuidv7", "CREATE TABLE t (id uuid PRIMARY KEY DEFAULT uuidv7(), n int)", []string{"INSERT INTO t (n) VALUES (1)", "INSERT INTO t (n) VALUES (2)", "SELECT string_agg(n::text, '' ORDER BY id) FROM t"}, nil},
	{"18: returning old", "CREATE TABLE t (a int); INSERT INTO t VALUES (1)", []string{"UPDATE t SET a = 2 RETURNING old.a::text"}, nil},
	{"18: not null not valid", "CREATE TABLE t (a int); INSERT INTO t VALUES (NULL); ALTER TABLE t ADD CONSTRAINT n NOT NULL a NOT VALID", []string{"INSERT INTO t VALUES (1)", "SELECT count(*)::text FROM t"}, nil},
	{"restart and roll back", "CREATE TABLE t (id serial); INSERT INTO t SELECT FROM generate_series(1, 3)", []string{"BEGIN", "TRUNCATE t RESTART IDENTITY", "INSERT INTO t DEFAULT VALUES", "ROLLBACK", "INSERT INTO t DEFAULT VALUES RETURNING id::text"}, nil},
	{"restart and commit", "CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (START 7)); INSERT INTO t SELECT FROM generate_series(1, 3)", []string{"BEGIN", "TRUNCATE t RESTART IDENTITY", "INSERT INTO t DEFAULT VALUES", "COMMIT", "INSERT INTO t DEFAULT VALUES RETURNING id::text"}, nil},
	{"setval", "CREATE SEQUENCE s", []string{"SELECT setval('s', 40)", "SELECT 1", "SELECT nextval('s')::text"}, nil},
	{"setval, not called", "CREATE SEQUENCE s", []string{"SELECT setval('s', 40, false)", "SELECT 1", "SELECT setval('s', 50, false)", "SELECT 2", "SELECT nextval('s')::text"}, nil},
	{"setval survives a rollback", "CREATE SEQUENCE s", []string{"BEGIN", "SELECT setval('s', 40, false)", "ROLLBACK", "SELECT nextval('s')::text"}, nil},
	{"check not valid, still checked", "CREATE TABLE t (a int); INSERT INTO t VALUES (-1); ALTER TABLE t ADD CHECK (a > 0) NOT VALID", []string{"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (-2)"}, nil},
	{"check of another table", "CREATE TABLE t (a int); CREATE TABLE u (a int); CREATE FUNCTION known(int) RETURNS bool RETURN $1 IN (TABLE u); ALTER TABLE t ADD CHECK (known(a))", []string{"INSERT INTO u VALUES (1)", "INSERT INTO t VALUES (1)", "DELETE FROM u", "UPDATE t SET a = 1"}, nil},
	{"domain with now", "CREATE DOMAIN past AS timestamptz CHECK (VALUE <= now()); CREATE TABLE t (at past)", []string{"INSERT INTO t VALUES (now())", "INSERT INTO t VALUES ('1999-01-01')", "INSERT INTO t VALUES ('2999-01-01')"}, nil},
	{"function in an index, other schema", "CREATE SCHEMA app; SET search_path = app; CREATE FUNCTION g(n int) RETURNS int IMMUTABLE RETURN -n; CREATE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN g(n); END'; CREATE TABLE t (n int); CREATE UNIQUE INDEX ON t (f(n))", []string{"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (1)"}, map[string]string{"search_path": "app"}},
	{"today as a value", "CREATE TYPE due AS ENUM ('today', 'tomorrow'); CREATE TABLE t (id serial, d due DEFAULT 'today' CHECK (d >= 'today'), s text DEFAULT 'now', at date); INSERT INTO t (d, s) VALUES ('tomorrow', 'today')", []string{"INSERT INTO t DEFAULT VALUES", "UPDATE t SET s = 'yesterday' WHERE d = 'today'", "SELECT string_agg(t::text, '' ORDER BY id) FROM t"}, nil},
	{"a function called lo_", "CREATE FUNCTION lo_price(int) RETURNS int RETURN $1 - 1", []string{"SELECT lo_price(3)::text"}, nil},
	{"options and a parameter", "", []string{"SELECT current_setting('my.a') || current_setting('work_mem')"}, map[string]string{"options": `--my.a=x\ y -c work_mem=1MB`, "work_mem": "2MB"}},
	{"a wrong parameter", "", []string{"SELECT 'connected'"}, map[string]string{"timezone": "Nowhere"}},
	{"a user with policies", "CREATE ROLE compared LOGIN; CREATE TABLE t (owner text); INSERT INTO t VALUES ('compared'), ('other'); GRANT SELECT ON t TO compared; ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (owner = current_user)", []string{"SELECT count(*)::text FROM t"}, map[string]string{"user": "compared"}},
	{"a local setting that is reported", "", []string{"BEGIN", "SET LOCAL timezone = 'Asia/Tokyo'", "ROLLBACK", "SELECT 1", "SHOW timezone"}, nil},
	{"timeouts", "", []string{"SET statement_timeout = 60000", "BEGIN", "SET LOCAL lock_timeout TO '90s'", "SELECT set_config('statement_timeout', '1h', true)", "COMMIT", "SELECT current_setting('statement_timeout') || current_setting('lock_timeout')"}, map[string]string{"options": "--lock-timeout=2000"}},
	{"a wrong timeout", "", []string{"SET lock_timeout = 'soon'", "SELECT 'set'"}, nil},
	{"a timeout of the database", "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET statement_timeout = 5000', current_database()); END $$", []string{"SHOW statement_timeout"}, nil},
	{"moddatetime", "CREATE EXTENSION moddatetime; CREATE TABLE t (n int[], j json, at timestamptz, local timestamp); INSERT INTO t VALUES ('{1}', '{ }'); CREATE TRIGGER a BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime(at); CREATE TRIGGER b BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION moddatetime(local)", []string{"UPDATE t SET n = n || 2 RETURNING concat(n, j, at = now(), local = localtimestamp)"}, map[string]string{"timezone": "Asia/Tokyo"}},
	{"common extensions", "CREATE EXTENSION pgcrypto; CREATE EXTENSION \"uuid-ossp\"; CREATE EXTENSION pg_trgm; CREATE EXTENSION hstore; CREATE EXTENSION ltree; CREATE EXTENSION unaccent", []string{"SELECT concat(digest('a', 'md5'), crypt('a', 'xy'), uuid_generate_v5(uuid_ns_url(), 'a'), similarity('ab', 'abc'), 'ab' % 'abc', akeys(hstore('a', 'b')), nlevel('a.b'), unaccent('é'))"}, nil},
	{"a column called lock_timeout", "CREATE TABLE t AS SELECT 1 AS lock_timeout", []string{"UPDATE t SET lock_timeout = 5", "SELECT lock_timeout::text FROM t"}, nil},
	{"a time for each transaction", "CREATE TABLE t (at timestamptz PRIMARY KEY DEFAULT now())", []string{"INSERT INTO t DEFAULT VALUES", "BEGIN", "INSERT INTO t DEFAULT VALUES", "SELECT count(*)::text FROM t WHERE at = now() AND at < clock_timestamp()"}, nil},
}

// plainServer starts a server that has nothing of caulk, and returns a function that creates a database there.
func plainServer(t *testing.T) (create func(script string) (*pgx.ConnConfig, error)) {
	server, err := cluster.Start("fsync=off", "timezone=UTC")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	exec := func(database, sql string) error {
		conn, err := server.Connect(database)
		if err != nil {
			return err
		}
		defer conn.Close()
		_, err = conn.Exec(sql)
		return err
	}
	count := 0
	return func(script string) (*pgx.ConnConfig, error) {
		count++
		name := fmt.Sprint("plain", count)
		if err := errors.Join(exec("postgres", "CREATE DATABASE "+name+" STRATEGY file_copy"), exec(name, script)); err != nil {
			return nil, err
		}
		config, err := pgx.ParseConfig("port=5432 user=postgres sslmode=disable dbname=" + name)
		if err == nil {
			config.Host = filepath.Dir(server.Socket())
			config.Fallbacks = nil
		}
		return config, err
	}
}

// lastText returns the result of the last statement, or the first error.
func lastText(config *pgx.ConnConfig, params map[string]string, statements []string) (text string) {
	config.RuntimeParams = maps.Clone(params)
	db := stdlib.OpenDB(*config)
	db.SetMaxOpenConns(1)
	defer db.Close()
	conn, err := db.Conn(context.Background())
	if err != nil {
		return "connecting: " + codeOf(err)
	}
	defer conn.Close()
	for i, s := range statements {
		if i == len(statements)-1 {
			err = conn.QueryRowContext(context.Background(), s).Scan(&text)
		} else {
			_, err = conn.ExecContext(context.Background(), s)
		}
		if err != nil {
			return fmt.Sprintf("statement %d: %s", i+1, codeOf(err))
		}
	}
	return text
}

func codeOf(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code != "0A000" {
		return e.Severity + " " + e.Code
	}
	return err.Error()
}

// To compare with another version, set CAULK_POSTGRES_BIN.
func TestSameAsPostgreSQL(t *testing.T) {
	create := plainServer(t)
	version := lastText(pgdb.New("db", "").Config().ConnConfig, nil, []string{"SHOW server_version"})
	for _, c := range comparisons {
		t.Run(c.name, func(t *testing.T) {
			if strings.HasPrefix(c.name, "18: ") && version < "18" {
				t.Skip("the server has the version", version)
			}
			plain, err := create(c.script)
			if err != nil {
				t.Fatal(err)
			}
			got := lastText(pgdb.New("db", c.script).Config().ConnConfig, c.params, c.statements)
			if want := lastText(plain, c.params, c.statements); got != want {
				t.Errorf("pgdb has %q, and PostgreSQL %q", got, want)
			}
		})
	}
}
