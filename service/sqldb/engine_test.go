package sqldb_test

import (
	"database/sql"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/service/sqldb"
)

// The engine reloads all rows between statements. That must not show: a plain SQLite answers the same.
func TestAgreesWithSQLite(t *testing.T) {
	const script = `PRAGMA foreign_keys = ON;
		CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT);
		CREATE TABLE carts (user INTEGER REFERENCES users ON DELETE CASCADE);
		CREATE TABLE bills (user INTEGER REFERENCES users);
		CREATE TABLE notes (user INTEGER REFERENCES users DEFERRABLE INITIALLY DEFERRED);
		INSERT INTO users (name) VALUES ('now'), ('bob');
		INSERT INTO carts VALUES (1), (2);
		INSERT INTO bills VALUES (1)`
	plain, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	if _, err := plain.Exec(script); err != nil {
		t.Fatal(err)
	}
	fake := sqldb.New("db", script).Open(t)
	for _, statements := range [][]string{
		{"SELECT 1"},
		{"INSERT INTO carts VALUES (9)"},
		{"DELETE FROM users WHERE id = 1"},
		{"DELETE FROM users WHERE id = 2"},
		{"INSERT INTO users (name) VALUES ('now() CURRENT_TIMESTAMP random() FOR UPDATE')"},
		{"INSERT INTO notes VALUES (7)", "INSERT INTO users VALUES (7, 'now')"},
		{"INSERT INTO notes VALUES (8)"},
	} {
		got := transact(t.Context(), fake, nil, statements...)
		want := transact(t.Context(), plain, nil, statements...)
		if (got == nil) != (want == nil) {
			t.Errorf("%q: error %v, want %v", statements, got, want)
		}
		for _, query := range []string{"SELECT group_concat(id || name) FROM users", "SELECT count(*) FROM carts", "SELECT count(*) FROM notes"} {
			if got, want := text(t, fake, query), text(t, plain, query); got != want {
				t.Errorf("after %q: %s: %s, want %s", statements, query, got, want)
			}
		}
	}
}

func text(t *testing.T, db *sql.DB, query string) (s string) {
	t.Helper()
	if err := db.QueryRow(query).Scan(&s); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return s
}

func TestClock(t *testing.T) {
	db := sqldb.New("db", "CREATE TABLE log (a TEXT DEFAULT CURRENT_TIMESTAMP, b TEXT DEFAULT now(), c TEXT DEFAULT 'now')")
	synctest.Test(t, func(t *testing.T) {
		pool := db.Open(t)
		time.Sleep(25 * time.Hour)
		if _, err := pool.Exec("SELECT date(?)", "now"); err == nil {
			t.Error("an argument reads the real clock")
		}
		for query, want := range map[string]string{
			"INSERT INTO log DEFAULT VALUES RETURNING a":     "2000-01-02 01:00:00",
			"INSERT INTO log DEFAULT VALUES RETURNING b":     "2000-01-02 01:00:00",
			"INSERT INTO log DEFAULT VALUES RETURNING c":     "now",
			"SELECT CURRENT_DATE || CURRENT_TIME":            "2000-01-0201:00:00",
			"SELECT datetime('NOW', '+1 minute')":            "2000-01-02 01:01:00",
			"SELECT unixepoch()":                             "946774800",
			"SELECT strftime('%d') || strftime('%H', 'now')": "0201",
			"SELECT time('subsec')":                          "01:00:00.000",
		} {
			if got := text(t, pool, query); got != want {
				t.Errorf("%s: %s, want %s", query, got, want)
			}
		}
	})
}

func TestReadOnly(t *testing.T) {
	db := sqldb.New("db", counter).Open(t)
	for query, allowed := range map[string]bool{
		"SELECT n FROM counter":            true,
		"SELECT n FROM counter FOR UPDATE": false,
		"DELETE FROM counter WHERE FALSE":  false,
		increment:                          false,
	} {
		err := transact(t.Context(), db, &sql.TxOptions{ReadOnly: true}, query)
		if (err == nil) != allowed {
			t.Errorf("%s: error %v", query, err)
		}
	}
	if err := transact(t.Context(), db, nil, increment); err != nil {
		t.Error(err)
	}
}
