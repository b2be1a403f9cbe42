package drivers

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/lib/pq"
)

// awaitGrant waits with lib/pq's Listener, which connects again by itself. It then sends nil, because notifications can be lost.
func awaitGrant(ctx context.Context, db *pgdb.DB, pool *sql.DB, looksAgain bool) error {
	listener := pq.NewDialListener(db.Dialer(), address, time.Second, time.Minute, nil)
	defer listener.Close()
	if err := listener.Listen("granted"); err != nil {
		return err
	}
	for looks := true; ; {
		if looks {
			var n int
			if err := pool.QueryRowContext(ctx, "SELECT n FROM grants").Scan(&n); err != nil || n > 0 {
				return err
			}
		}
		select {
		case notification := <-listener.Notify:
			looks = notification != nil || looksAgain
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func TestListener(t *testing.T) {
	test := func(looksAgain bool) service.Test[*sql.DB] {
		db, test := libPQ.twice(service.Faults{Timeouts: 1}, nil)
		test.Jobs = []service.Job[*sql.DB]{
			{Name: "wait", Do: func(ctx context.Context, pool *sql.DB) error { return awaitGrant(ctx, db, pool, looksAgain) }},
			{Name: "grant", Do: func(ctx context.Context, pool *sql.DB) error {
				_, err := pool.ExecContext(ctx, "UPDATE grants SET n = 1; NOTIFY granted")
				return err
			}},
		}
		return test
	}
	r, story := service.Explore(t, test(false))
	if r.Violation == nil || !strings.Contains(r.Violation.Reason, "waits for ever") || strings.Count(story, "LISTEN") != 2 {
		t.Errorf("the lost notification is not found: %s\n%s", r.Verdict, story)
	}
	correct := test(true)
	correct.Faults = &service.Faults{}
	service.Check(t, correct)
}
