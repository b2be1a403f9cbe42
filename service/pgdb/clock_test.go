package pgdb_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
)

const journal = `
CREATE TABLE entries (n serial PRIMARY KEY, at timestamptz DEFAULT now());
CREATE TABLE locks AS SELECT 1 AS k`

func TestTimesOfTransactions(t *testing.T) {
	const (
		order  = "SELECT string_agg(n::text, '' ORDER BY at) || ' at ' || count(DISTINCT at) || ' times' FROM entries"
		lock   = "SELECT FROM locks FOR UPDATE"
		insert = "INSERT INTO entries DEFAULT VALUES"
		later  = "INSERT INTO entries (at) VALUES (clock_timestamp())"
	)
	for _, c := range []struct {
		name, want string
		jobs       []job
	}{
		{"single statements", "12 at 2 times", []job{alone("a", insert), alone("b", insert)}},
		{"one transaction", "12 at 1 times", []job{inTx("a", insert, insert)}},
		{"the lock comes after BEGIN", "12 at 2 times / 21 at 2 times", []job{inTx("a", lock, insert), inTx("b", lock, insert)}},
		{"the same with BEGIN in a batch", "12 at 2 times / 21 at 2 times",
			[]job{alone("a", "BEGIN; SELECT 1", lock, insert, "COMMIT"), alone("b", "BEGIN; SELECT 1", lock, insert, "COMMIT")}},
		{"clock_timestamp comes after the lock", "12 at 2 times", []job{inTx("a", lock, later), inTx("b", lock, later)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := pgdb.New("db", journal)
			service.Check(t, service.Test[pool]{New: db.Pool, Fakes: []service.AnyFake{db}, Faults: &service.Faults{}, Jobs: c.jobs,
				Properties: endsWithEach(db, order, strings.Split(c.want, " / ")...)})
		})
	}
}

// The time of a query lies strictly between the writes before and after it.
func TestTimeOfQuery(t *testing.T) {
	db := pgdb.New("db", journal)
	got := outcomes(t, db, "SELECT k FROM locks", service.Test[pool]{New: db.Pool, Faults: &service.Faults{}, Jobs: []job{{Name: "job",
		Do: func(ctx context.Context, p pool) error {
			var between time.Time
			p.Exec(ctx, "INSERT INTO entries DEFAULT VALUES")
			p.QueryRow(ctx, "SELECT now()").Scan(&between)
			p.Exec(ctx, "INSERT INTO entries DEFAULT VALUES")
			_, err := p.Exec(ctx, "UPDATE locks SET k = (SELECT sum(n) FROM entries WHERE n = 1 AND at < $1 OR n = 2 AND at > $1)", between)
			return err
		}}}})
	if got != "3" {
		t.Error(got)
	}
}
