package relay

import (
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5"
)

func TestRun(t *testing.T) {
	server, err := cluster.Start("fsync=off")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Stop()
	target := Target{server.Socket(), cluster.User, "template1", strings.NewReplacer("'a'", "'b'").Replace}
	var left *pgx.Conn
	err = target.Run(func(url string) error {
		guessed := regexp.MustCompile(`:\w+@`).ReplaceAllString(url, ":guess@")
		if _, err := pgx.Connect(t.Context(), guessed); err == nil || !strings.Contains(err.Error(), "28P01") {
			t.Errorf("with a wrong password: %v", err)
		}
		left, err = pgx.Connect(t.Context(), strings.NewReplacer("template1", "other", "disable", "prefer").Replace(url))
		if err != nil {
			return err
		}
		for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeSimpleProtocol} {
			var got string
			if err := left.QueryRow(t.Context(), "SELECT 'a' || current_database()", mode).Scan(&got); err != nil || got != "btemplate1" {
				t.Errorf("%v: %q, %v", mode, got, err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if left.Ping(t.Context()) == nil {
		t.Error("a connection has outlived Run")
	}
}
