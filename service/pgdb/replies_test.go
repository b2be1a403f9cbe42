package pgdb_test

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// A search restores rows and sequences far more often than a unit test does.
func TestRestoredInSearch(t *testing.T) {
	for _, c := range []struct {
		name, script, want string
		statements         []string
	}{
		{"check with now", "CREATE TABLE t (at timestamptz CHECK (at <= now()))", "2", []string{"INSERT INTO t VALUES (now())"}},
		{"not valid", "CREATE TABLE t (a int); INSERT INTO t VALUES (-1); ALTER TABLE t ADD CHECK (a > 0) NOT VALID", "3", []string{"INSERT INTO t VALUES (1)"}},
		{"accents", "CREATE TABLE t (e text); CREATE UNIQUE INDEX ON t (lower(e))", "1", []string{"INSERT INTO t VALUES ('élise'), ('Élise') ON CONFLICT DO NOTHING"}},
		{"restart identity", "CREATE TABLE t (id serial PRIMARY KEY); INSERT INTO t DEFAULT VALUES", "1 / 2", []string{"TRUNCATE t RESTART IDENTITY", "INSERT INTO t DEFAULT VALUES"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := pgdb.New("db", c.script)
			test := service.Test[pool]{New: db.Pool, Faults: &service.Faults{}, Jobs: []job{alone("a", c.statements...), alone("b", c.statements...)}}
			if got := outcomes(t, db, "SELECT count(*) FROM t", test); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// exchange sends messages, and returns the kinds of the replies up to ReadyForQuery, with their tags, codes and settings.
func exchange(t *testing.T, c *pgconn.PgConn, messages []pgproto3.FrontendMessage) (kinds []string) {
	for _, m := range messages {
		c.Frontend().Send(m)
	}
	if err := c.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		reply, err := c.ReceiveMessage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		kind := fmt.Sprintf("%T", reply)
		switch m := reply.(type) {
		case *pgproto3.CommandComplete:
			kind += " " + string(m.CommandTag)
		case *pgproto3.ErrorResponse:
			kind += " " + m.Code + " " + m.Message
		case *pgproto3.RowDescription:
			kind += " " + string(m.Fields[0].Name)
		case *pgproto3.ParameterStatus:
			kind += " " + m.Name + "=" + m.Value
		case *pgproto3.NotificationResponse:
			kind += fmt.Sprint(" ", m.Channel, m.Payload, m.PID == c.PID())
		case *pgproto3.CopyData:
			kind += " " + string(m.Data)
		case *pgproto3.ReadyForQuery:
			return append(kinds, string(m.TxStatus))
		}
		kinds = append(kinds, kind)
	}
}

// Drivers other than pgx are strict about the order and the kinds of messages.
func TestSameMessagesAsPostgreSQL(t *testing.T) {
	type messages = []pgproto3.FrontendMessage
	const repeated = "CREATE TABLE IF NOT EXISTS cells (); ALTER TABLE cells ADD IF NOT EXISTS v int; DROP TABLE IF EXISTS nothing"
	var requests []messages
	for _, sql := range []string{
		";", set(1, 2), cells, set(1, 3) + ";" + cells, "SELEC", "INSERT INTO links VALUES (9)",
		"BEGIN", "COMMIT", "START TRANSACTION READ ONLY", set(1, 4), cells, "COMMIT", "COMMIT", "BEGIN", "BEGIN", "ROLLBACK",
		"SET timezone = 'Asia/Tokyo'", "BEGIN", "SET LOCAL timezone = 'UTC'", "COMMIT", "RESET timezone", "COPY links TO STDOUT",
		"SET lock_timeout = 'soon'", "SHOW statement_timeout",
		"NOTIFY a", `LISTEN A; LISTEN "B"`, "NOTIFY a, '1'; NOTIFY b; NOTIFY a, '1'; SELECT pg_notify('B', '2')", "LISTEN",
		"BEGIN", "NOTIFY a, '3'", "SAVEPOINT s", "NOTIFY a, '4'", "ROLLBACK TO s", "COMMIT", "UNLISTEN a", "NOTIFY a", "UNLISTEN *", `NOTIFY "B"`,
		"BEGIN", "LISTEN a", "NOTIFY a, '5'", "ROLLBACK", "NOTIFY a", "BEGIN", "NOTIFY a, '6'", "LISTEN a", "SAVEPOINT s", "LISTEN b", "ROLLBACK TO s", "COMMIT",
		"NOTIFY a; NOTIFY b", "NOTIFY a; UNLISTEN a", "LISTEN a; UNLISTEN *; LISTEN a; NOTIFY a, '7'", "LISTEN b; SELECT 1/0", "NOTIFY b",
		"BEGIN READ ONLY; UNLISTEN a; LISTEN b", "SELECT 1/0", "LISTEN c", "COMMIT", "NOTIFY a; NOTIFY b", "BEGIN; LISTEN b; COMMIT; UNLISTEN a; NOTIFY a; NOTIFY b", "UNLISTEN *",
		repeated, repeated + "; SELECT 1/0;" + repeated, "LOCK cells;" + repeated, "INSERT INTO links VALUES (9);" + repeated, "BEGIN", repeated, "SELECT 1/0", repeated, "END",
		"SELECT relname FROM pg_class WHERE oid = 'cells'::regclass", "SELECT 'nothing'::regclass FROM pg_class", "SHOW search_path",
	} {
		requests = append(requests, messages{&pgproto3.Query{String: sql}})
	}
	copyIn, sync := &pgproto3.Query{String: "COPY cells FROM STDIN"}, &pgproto3.Sync{}
	requests = append(requests,
		messages{&pgproto3.Parse{Name: "s", Query: set(1, 5)}, &pgproto3.Describe{ObjectType: 'S', Name: "s"}, sync},
		messages{&pgproto3.Bind{PreparedStatement: "s"}, &pgproto3.Execute{}, sync},
		messages{&pgproto3.Bind{PreparedStatement: "s"}, &pgproto3.Describe{ObjectType: 'P'}, &pgproto3.Execute{}, sync},
		messages{&pgproto3.Close{ObjectType: 'S', Name: "s"}, sync},
		messages{copyIn, &pgproto3.CopyData{Data: []byte("3\t")}, &pgproto3.CopyData{Data: []byte("1\n")}, &pgproto3.CopyDone{}},
		messages{copyIn, &pgproto3.CopyData{Data: []byte("3\t1\n")}, &pgproto3.CopyDone{}},
		messages{copyIn, &pgproto3.CopyData{Data: []byte("4\t1\n")}, &pgproto3.CopyFail{Message: "no more"}},
		messages{&pgproto3.Query{String: "COPY (TABLE cells ORDER BY k) TO STDOUT"}})

	plain, err := plainServer(t)(schema)
	if err != nil {
		t.Fatal(err)
	}
	fake, err1 := pgconn.ConnectConfig(t.Context(), &pgdb.New("db", schema).Config().ConnConfig.Config)
	server, err2 := pgconn.ConnectConfig(t.Context(), &plain.Config)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	defer server.Close(t.Context())
	defer fake.Close(t.Context())
	for _, name := range []string{"server_version", "TimeZone", "DateStyle", "integer_datetimes"} {
		if got, want := fake.ParameterStatus(name), server.ParameterStatus(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for i, r := range requests {
		if got, want := exchange(t, fake, r), exchange(t, server, r); !slices.Equal(got, want) {
			t.Errorf("request %d, %+v:\npgdb       %q\nPostgreSQL %q", i, r[0], got, want)
		}
	}
}

func TestCopyFrom(t *testing.T) {
	db := pgdb.New("db", schema)
	load := job{Name: "load", Times: 2, Do: func(ctx context.Context, p pool) error {
		_, err := p.CopyFrom(ctx, pgx.Identifier{"cells"}, []string{"k", "v"}, pgx.CopyFromRows([][]any{{3, 7}, {4, 8}}))
		return err
	}}
	if got := outcomes(t, db, cells, service.Test[pool]{New: db.Pool, Faults: &service.Faults{Timeouts: 1}, Jobs: []job{load}}); got != "1 1 7 8" {
		t.Error(got)
	}
}

func TestOutputOfPgDump(t *testing.T) {
	plain, err := plainServer(t)(schema + `CREATE TYPE due AS ENUM ('today'); ALTER TABLE notes ADD d due DEFAULT 'today';
		INSERT INTO notes (note) VALUES (E'a\t''; --\n\\.'), (NULL)`)
	if err != nil {
		t.Fatal(err)
	}
	programs := lastText(plain, nil, []string{"SELECT setting FROM pg_config WHERE name = 'BINDIR'"})
	dump, err := exec.Command(filepath.Join(programs, "pg_dump"), "--no-owner", "-h", plain.Host, "-p", "5432", "-U", plain.User, plain.Database).Output()
	if err != nil {
		t.Fatal(err)
	}
	statements := []string{"INSERT INTO notes (note) VALUES ('x')", "SELECT string_agg(n::text, ' ' ORDER BY id) FROM notes n"}
	if got, want := lastText(pgdb.New("db", string(dump)).Config().ConnConfig, nil, statements), lastText(plain, nil, statements); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDumpWithRows(t *testing.T) {
	const dump = "\\restrict key\nSET statement_timeout = 0;\nSELECT pg_catalog.set_config('search_path', '', false);\n" +
		"CREATE TABLE public.t (id serial, s text);\n--\n-- Data for Name: t\n--\n\nCOPY public.t (id, s) FROM stdin;\n1\tit's; /* \\\\.\n2\t\\N\n\\.\n\n" +
		"SELECT pg_catalog.setval('public.t_id_seq', 2, true);\n\\unrestrict key\n"
	for _, script := range []string{dump, strings.ReplaceAll(dump, "\n", "\r\n"), strings.ReplaceAll(dump, "\n", "\r"), "\ufeff" + dump} {
		got := lastText(pgdb.New("db", script).Config().ConnConfig, nil,
			[]string{"INSERT INTO t (s) VALUES ('x')", "SELECT string_agg(id || coalesce(s, 'NULL'), ' ' ORDER BY id) FROM t"})
		if want := `1it's; /* \. 2NULL 3x`; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
