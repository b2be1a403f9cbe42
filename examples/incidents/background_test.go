package incidents

import (
	"context"
	"database/sql"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/caulk-go/caulk/service/redisdb"
	"github.com/redis/go-redis/v9"
)

// increments returns a test of two requests that count, and then do something else. Unless they are atomic, one can be lost.
func increments(db *pgdb.DB, isAtomic bool, then func(context.Context, *sql.DB) error) service.Test[*sql.DB] {
	increment := func(ctx context.Context, pool *sql.DB) error {
		if isAtomic {
			_, err := pool.ExecContext(ctx, "UPDATE counters SET n = n + 1")
			return err
		}
		var n int
		if err := pool.QueryRowContext(ctx, "SELECT n FROM counters").Scan(&n); err != nil {
			return err
		}
		_, err := pool.ExecContext(ctx, "UPDATE counters SET n = $1", n+1)
		return err
	}
	return service.Test[*sql.DB]{
		New:    db.Open,
		Fakes:  fakes{db},
		Faults: &service.Faults{},
		Jobs: []service.Job[*sql.DB]{{Name: "increment", Times: 2, Do: func(ctx context.Context, pool *sql.DB) error {
			if err := increment(ctx, pool); err != nil {
				return err
			}
			return then(ctx, pool)
		}}},
		Properties: []model.Property{model.AtEnd("both count", isTrue(db, "SELECT n = 2 FROM counters"))},
	}
}

const counters = "CREATE TABLE counters (id bigint PRIMARY KEY, n bigint); INSERT INTO counters VALUES (1, 0);"

// Each request ends with a random pause, as libraries make them to spread their load, and one more statement.
func TestJitter(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check: go test refuses math/rand/v2")
	}
	twins(t, "both count", func(fixed bool) service.Test[*sql.DB] {
		return increments(pgdb.New("db", counters), fixed, func(ctx context.Context, pool *sql.DB) error {
			time.Sleep(rand.N(time.Second))
			_, err := pool.ExecContext(ctx, "SELECT 1")
			return err
		})
	})
}

// Beside the requests, each process has three loops that report that it is alive, in a table that no job or property reads.
func TestHeartbeats(t *testing.T) {
	twins(t, "both count", func(fixed bool) service.Test[*sql.DB] {
		db := pgdb.New("db", counters+"CREATE TABLE beats (loop int PRIMARY KEY, at timestamptz)")
		test := increments(db, fixed, func(context.Context, *sql.DB) error { return nil })
		test.New = func(t testing.TB) *sql.DB {
			pool := db.Open(t)
			for loop, period := range []time.Duration{1100 * time.Millisecond, 5 * time.Second, 31 * time.Second} {
				go func() {
					for t.Context().Err() == nil {
						pool.ExecContext(t.Context(), "INSERT INTO beats VALUES ($1, now()) ON CONFLICT (loop) DO UPDATE SET at = now()", loop)
						time.Sleep(period)
					}
				}()
			}
			return pool
		}
		return test
	})
}

// A job starts a worker, lets it run, and stops it. The worker tries again at once after an error, so it would spin if
// t.Cleanup closed its client.
func TestWorkerKeepsItsClient(t *testing.T) {
	db := redisdb.New("redis", "RPUSH tasks a")
	service.Check(t, service.Test[*redis.Client]{
		New:    func(t testing.TB) *redis.Client { return redisClient(t, db) },
		Fakes:  fakes{db},
		Faults: &service.Faults{},
		Jobs: []service.Job[*redis.Client]{{Name: "serve", Times: 2, Do: func(_ context.Context, c *redis.Client) error {
			running, stop := context.WithCancel(context.Background())
			done := make(chan struct{})
			go func() {
				defer close(done)
				for running.Err() == nil {
					if c.LPop(context.Background(), "tasks").Err() == redis.Nil {
						time.Sleep(time.Second)
					}
				}
			}()
			time.Sleep(1500 * time.Millisecond)
			stop()
			<-done
			return nil
		}}},
	})
}
