package pgdb_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5"
)

// The random executions after a complete search get a share of its work, so their number shows what has been counted.
func TestWorkIsTheSameForKnownTransitions(t *testing.T) {
	db := pgdb.New("db", schema)
	var stories [2]string
	var computed [2]int
	for i := range stories {
		test := service.Test[pool]{
			New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{inTx("a", cells, set(1, 2))}, Faults: &service.Faults{Timeouts: 1},
		}
		_, stories[i] = service.Explore(t, test)
		computed[i] = db.Computed()
	}
	if computed[1] != computed[0] {
		t.Errorf("the second search has computed %d transitions", computed[1]-computed[0])
	}
	if stories[0] != stories[1] || !strings.Contains(stories[0], " random executions") {
		t.Errorf("first:\n%s\nsecond:\n%s", stories[0], stories[1])
	}
}

// Each connection keeps its own setting, and needs no session of the oracle for that.
func TestManyConnectionsWithSettings(t *testing.T) {
	db := pgdb.New("db", schema)
	connect := func(ctx context.Context, _ pool) error {
		conns := make([]*pgx.Conn, oracle.MaxSessions+2)
		for i := range conns {
			c, err := pgx.ConnectConfig(ctx, db.Config().ConnConfig)
			if err != nil {
				return err
			}
			defer c.Close(ctx)
			if _, err := c.Exec(ctx, fmt.Sprintf("SET application_name = 'c%d'", i)); err != nil {
				return err
			}
			conns[i] = c
		}
		for i, c := range conns {
			var name string
			if err := c.QueryRow(ctx, "SHOW application_name").Scan(&name); err != nil || name != fmt.Sprint("c", i) {
				return service.Reject("connection %d has the name %q: %v", i, name, err)
			}
		}
		return nil
	}
	r, story := service.Explore(t, service.Test[pool]{
		New: db.Pool, Fakes: []service.AnyFake{db}, Jobs: []job{once(job{Name: "connect", Do: connect})}, Faults: &service.Faults{},
	})
	expect(t, r, story, "")
}
