package pgdb_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
)

// The defaults that a script sets apply to its database, in PostgreSQL's order of precedence, and to no other.
func TestDefaultsStayInTheirDatabase(t *testing.T) {
	const show = "SELECT concat_ws(' ', current_setting('transaction_isolation'), current_setting('lock_timeout'), current_setting('my.a', true), current_setting('my.b', true))"
	before := pgdb.New("db", schema)
	own := pgdb.New("db", `
		ALTER ROLE CURRENT_USER SET default_transaction_isolation = serializable;
		ALTER DATABASE postgres SET lock_timeout = '2s';
		ALTER ROLE ALL SET lock_timeout = '1s';
		ALTER ROLE ALL SET my.a = 'all';
		ALTER ROLE CURRENT_USER IN DATABASE postgres SET my.b = 'here';
		ALTER ROLE CURRENT_USER SET my.b = 'anywhere'`)
	func() {
		defer func() { recover() }()
		pgdb.New("db", "ALTER ROLE ALL SET my.a = 'failed'; BEGIN; SELECT 1 / 0")
	}()
	for db, want := range map[*pgdb.DB]string{before: "read committed 0", own: "serializable 2s all here", pgdb.New("db", "SELECT 'after'"): "read committed 0"} {
		if got := lastText(db.Config().ConnConfig, map[string]string{"application_name": "a new backend"}, []string{show}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSharedRolesAreNamed(t *testing.T) {
	db := pgdb.New("db", "CREATE ROLE named")
	_, notes := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{alone("read", "SELECT 1")}})
	if !strings.Contains(notes, "no other database of this program creating or altering its roles") {
		t.Error(notes)
	}
}
