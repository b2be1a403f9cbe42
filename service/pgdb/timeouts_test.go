package pgdb_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// One connection holds a lock for 10 s, and another wants it after 1 s.
func TestTimeouts(t *testing.T) {
	hold := job{Name: "hold", Do: func(ctx context.Context, p pool) error {
		return pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, set(1, 2))
			time.Sleep(10 * time.Second)
			return err
		})
	}}
	for _, c := range []struct {
		params     map[string]string
		statements []string
		want       string
	}{
		{nil, []string{"SET lock_timeout = '2s'", set(1, 3)}, "55P03 after 2s"},
		{nil, []string{"SET lock_timeout = '20s'", set(1, 3)}, "ok after 9s"},
		{nil, []string{"BEGIN; SET LOCAL statement_timeout = 3000; LOCK cells"}, "57014 after 3s"},
		{nil, []string{"BEGIN; SET LOCAL lock_timeout = 3000; COMMIT", set(1, 3)}, "ok after 9s"},
		{map[string]string{"statement_timeout": "4s", "lock_timeout": "5s"}, []string{set(1, 3)}, "57014 after 4s"},
		{map[string]string{"options": "-c statement_timeout=4s"}, []string{"SELECT set_config('lock_timeout', '1s', false)", set(1, 3)}, "55P03 after 1s"},
	} {
		db := pgdb.New("db", schema)
		want := job{Name: "want", Do: func(ctx context.Context, _ pool) error {
			time.Sleep(time.Second)
			config := db.Config().ConnConfig
			config.RuntimeParams = c.params
			conn, err := pgx.ConnectConfig(ctx, config)
			began := time.Now()
			for i := 0; err == nil && i < len(c.statements); i++ {
				_, err = conn.Exec(ctx, c.statements[i])
			}
			conn.Close(ctx)
			if got := fmt.Sprint(kindOf(err), " after ", time.Since(began).Round(time.Second)); got != c.want {
				return service.Reject("%s", got)
			}
			return nil
		}}
		r, story := service.Explore(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: []job{hold, want}})
		if r.Verdict != explorer.Holds {
			t.Errorf("%v %q: %+v, want %s\n%s", c.params, c.statements, r.Violation, c.want, story)
		}
	}
}

// Under statement_timeout, a statement can also be too slow without a lock.
func TestSlowStatement(t *testing.T) {
	for setting, want := range map[string]bool{"statement_timeout": true, "lock_timeout": false} {
		seen := observations(t, func(ctx context.Context, p pool) string {
			err := p.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
				if _, err := c.Exec(ctx, "SET "+setting+" = '1s'"); err != nil {
					return err
				}
				_, err := c.Exec(ctx, cells)
				return err
			})
			return strings.TrimPrefix(kindOf(err), "ok")
		})
		if slices.Contains(seen, "57014") != want {
			t.Errorf("%s: %s", setting, strings.Join(seen, ", "))
		}
	}
}

// Every failure can also come while a statement waits under a timeout.
func TestFailuresDuringTimeout(t *testing.T) {
	seen := observations(t, func(ctx context.Context, p pool) (text string) {
		pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, set(1, 2)); err != nil {
				return err
			}
			_, err := p.Exec(ctx, "SET LOCAL lock_timeout = '2s'; SELECT FROM cells FOR UPDATE")
			text = kindOf(err)
			return err
		})
		return text
	})
	// It is "ok" if the first connection has lost its session.
	if got := strings.Join(seen, ", "); got != "55P03, 57P01, broken, ok" {
		t.Error(got)
	}
}

// These never pass, but any user can set and read them.
func TestIdleTimeouts(t *testing.T) {
	const show = "SELECT current_setting('idle_in_transaction_session_timeout') || ' ' || current_setting('idle_session_timeout')"
	db := pgdb.New("db", "CREATE ROLE idler LOGIN; ALTER ROLE idler SET idle_session_timeout = 1")
	for _, c := range []struct {
		params     map[string]string
		statements []string
		want       string
	}{
		{nil, []string{"SET idle_in_transaction_session_timeout = 60000", show}, "1min 1ms"},
		{nil, []string{"BEGIN; SET LOCAL idle_in_transaction_session_timeout = 1", show}, "1ms 1ms"},
		{map[string]string{"idle_session_timeout": "3s", "options": "-cwork_mem=1MB --idle-in-transaction-session-timeout=2s"}, []string{show}, "2s 3s"},
	} {
		config := db.Config().ConnConfig
		config.User = "idler"
		if got := lastText(config, c.params, c.statements); got != c.want {
			t.Errorf("%v %q: got %q, want %q", c.params, c.statements, got, c.want)
		}
	}
}
