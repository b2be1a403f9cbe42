package pgdb_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5/pgxpool"
)

const traps = schema + `
CREATE EXTENSION pgcrypto;
CREATE EXTENSION "uuid-ossp";
CREATE EXTENSION tcn;
CREATE TABLE told (k int PRIMARY KEY);
CREATE TRIGGER tell AFTER DELETE ON told FOR EACH ROW EXECUTE FUNCTION triggered_change_notification();
CREATE FUNCTION nap() RETURNS void LANGUAGE sql AS 'SELECT pg_sleep(1)';
CREATE FUNCTION quoted() RETURNS date LANGUAGE sql AS 'SELECT CURRENT_DATE';
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.note := CURRENT_DATE; RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE FUNCTION hidden() RETURNS text LANGUAGE plpgsql AS $$ DECLARE t text; BEGIN EXECUTE 'SELECT n' || 'ow()' INTO t; RETURN t; END $$;
CREATE PROCEDURE commits() LANGUAGE plpgsql AS $$ BEGIN COMMIT; END $$;
CREATE TABLE parts (k int, v text GENERATED ALWAYS AS (k || '"\') STORED, a text[], b bytea) PARTITION BY LIST (k);
CREATE TABLE part PARTITION OF parts DEFAULT;`

// Outside of a search, a refusal is the error of the statement.
func TestRefused(t *testing.T) {
	db := pgdb.New("db", traps).Open(t)
	for _, c := range [][2]string{
		{"DO $$ BEGIN LISTEN jobs; END $$", "LISTEN or UNLISTEN in a function or DO is not supported"},
		{"DO $$ BEGIN EXECUTE 'LISTEN jobs'; END $$", "LISTEN or UNLISTEN in a function"},
		{"DO $$ BEGIN UNLISTEN *; END $$", "LISTEN or UNLISTEN in a function"},
		{"COPY cells FROM 'cells.csv'", "COPY with a file or a program is not supported"},
		{"SELECT 1; COPY cells FROM STDIN", "COPY FROM STDIN is supported only as a simple query of its own"},
		{"SELECT lo_creat(-1)", "lo_creat is not supported"},
		{"INSERT INTO leases VALUES ('a', 'tomorrow')", "the constant 'tomorrow' can read the real clock"},
		{"SELECT 'today'::text::date", "the constant 'today' can read the real clock"},
		{"DO $$ BEGIN INSERT INTO leases VALUES ('a', 'now'); END $$", "the constant 'now' can read the real clock"},
		{"DECLARE c CURSOR FOR TABLE cells", "DECLARE is not supported"},
		{"CREATE TABLE t (k int)", "a change of the schema"},
		{"SELECT 1 INTO TEMP t", "a change of the schema"},
		{"DO $$ BEGIN DROP TABLE links; END $$", "a change of the schema"},
		{"ALTER TABLE cells ADD IF NOT EXISTS w int", "a change of the schema"},
		{"ALTER TABLE cells ALTER v TYPE int USING v + 1", "a change of the schema"},
		{"ALTER TABLE cells ALTER v SET DEFAULT 1", "a change of the schema"},
		{"ALTER TABLE leases ALTER until DROP DEFAULT", "a change of the schema"},
		{"ALTER TABLE cells ADD UNIQUE (k, v)", "a change of the schema"},
		{"ALTER TABLE cells DISABLE TRIGGER ALL", "a change of the schema"},
		{"ALTER TABLE links ALTER CONSTRAINT links_k_fkey NOT DEFERRABLE", "a change of the schema"},
		{"DO $$ BEGIN ALTER TABLE cells ALTER k TYPE int; END $$", "a change of the schema"},
		{"ALTER TABLE cells DROP v", "a change of the schema"},
		{"COMMENT ON TABLE cells IS 'new'", "a change of the schema"},
		{"CREATE OR REPLACE FUNCTION hidden() RETURNS text RETURN ''", "a change of the schema"},
		{"DROP TRIGGER IF EXISTS stamp ON notes", "a change of the schema"},
		{"CREATE ROLE r", "a change of the schema"},
		{"DO $$ BEGIN SET LOCAL lock_timeout = '1s'; END $$", "lock_timeout in a function or DO is not supported"},
		{"SELECT set_config('deadlock_timeout', '5', true)", "deadlock_timeout is not supported"},
		{"BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE", "DEFERRABLE"},
		{"BEGIN; COMMIT AND CHAIN", "AND CHAIN"},
		{"BEGIN READ ONLY; SELECT random()", "a random value in a read-only transaction"},
		{"SELECT xmin FROM cells", "xmin is not repeatable"},
		{"SELECT 1 FROM cells WHERE k = 1 FOR UPDATE; SELECT xmax FROM cells", "different results on equal data"},
		{"SELECT pg_backend_pid()", "pg_backend_pid is not repeatable"},
		{"SELECT * FROM pg_stat_activity", "pg_stat_activity is not repeatable"},
		{"SELECT 'now'::timestamptz", "the constant 'now' can read the real clock"},
		{"SELECT txid_current()", "call NoMerging"},
		{"SELECT lastval()", "use RETURNING"},
		{"SELECT nap()", "in the definition of nap, pg_sleep is not supported"},
		{"SELECT quoted()", "CURRENT_DATE in a string reads the real clock"},
		{"SELECT hidden()", "it reads the clock in a way that its text does not show"},
		{"SELECT real_clock_timestamp()", "different results on equal data"},
		{"SELECT real_clock_timestamp()", "different results on equal data"}, // a search can have dropped the first error
		{"SELECT gen_salt('bf')", "gen_salt is a volatile function that is not written in SQL"},
		{"SELECT uuid_generate_v1()", "with CREATE OR REPLACE FUNCTION"},
		{"DELETE FROM told", "in the definition of told, triggered_change_notification is a volatile function"},
		{"UPDATE pg_catalog.pg_settings SET setting = '5' WHERE name = 'lock_timeout'", "UPDATE pg_settings is not supported: use SET"},
		{"REFRESH MATERIALIZED VIEW v", "REFRESH is not supported: make the materialized view a table"},
		{"CALL commits()", "COMMIT or ROLLBACK in a procedure"},
	} {
		if _, err := db.Exec(c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: %v", c[0], err)
		}
	}
	if _, err := db.Exec("SELECT $1::timestamptz", "now"); err == nil || !strings.Contains(err.Error(), "the argument 'now'") {
		t.Error(err)
	}
}

// Two connections would store the same PID.
func TestPIDIsRefused(t *testing.T) {
	p := pgdb.New("db", schema).Pool(t)
	for _, sql := range []string{"SELECT $1::int", "SELECT $1::bigint", "SELECT $1::text"} {
		err := p.AcquireFunc(t.Context(), func(c *pgxpool.Conn) error {
			var pid any = c.Conn().PgConn().PID()
			if strings.HasSuffix(sql, "text") {
				pid = fmt.Sprint("worker-", pid)
			}
			_, err := c.Exec(t.Context(), sql, pid)
			return err
		})
		if err == nil || !strings.Contains(err.Error(), "has the PID of a connection") {
			t.Errorf("%s: %v", sql, err)
		}
	}
}

func TestBadScript(t *testing.T) {
	for _, c := range [][2]string{
		{"SELECT 1;\n-- file: 2_b.sql\nSELECT 2; CREATE TABEL t ()", `pgdb: db: the statement "CREATE TABEL t ()" of 2_b.sql fails: ERROR: syntax error`},
		{"CREATE TABLE t (d date DEFAULT 'today')", "the constant 'today' can read the real clock"},
		{"BEGIN; CREATE TABLE t (d date); INSERT INTO t VALUES ('today')", "the constant 'today' can read the real clock"},
		{"CREATE TABLE t (k int); COPY t FROM stdin;\n1\n", "its rows must follow it"},
		{"ALTER SYSTEM SET work_mem = '1MB'", "ALTER SYSTEM is not supported: use ALTER ROLE ALL SET work_mem"},
		{"CREATE SEQUENCE s CACHE 5", "the sequence s has a CACHE"},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, c[1]) {
					t.Errorf("%s: %s", c[0], got)
				}
			}()
			pgdb.New("db", c[0])
		}()
	}
}
