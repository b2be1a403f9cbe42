package worker

import (
	"context"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type client = *river.Client[pgx.Tx]

// chargedOnce returns a test in which two clients work, and one of them enqueues a job.
func chargedOnce(work handler) service.Test[client] {
	db := pgdb.Build("db", func(url string) error {
		pool := must(pgxpool.New(context.Background(), url))
		defer pool.Close()
		must(must(rivermigrate.New(riverpgxv5.New(pool), nil)).Migrate(context.Background(), rivermigrate.DirectionUp, nil))
		_, err := pool.Exec(context.Background(), "CREATE TABLE charges (job bigint)")
		return err
	})
	enqueue := func(ctx context.Context, c client) error {
		_, err := c.Insert(ctx, charge{}, nil)
		return err
	}
	return service.Test[client]{
		New: func(t testing.TB) client {
			pool, workers := db.Pool(t), river.NewWorkers()
			river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[charge]) error { return work(ctx, pool, job) }))
			c := must(river.NewClient(riverpgxv5.New(pool), &river.Config{Workers: workers, Queues: map[string]river.QueueConfig{"default": {MaxWorkers: 1}}}))
			must(c, c.Start(t.Context()))
			return c
		},
		Fakes:  []service.AnyFake{db},
		Effort: 1,
		Jobs:   []service.Job[client]{{Name: "enqueue", NoRetry: true, Do: enqueue}, {Name: "other", Do: func(context.Context, client) error { return nil }}},
		Properties: []model.Property{
			model.Sometimes("charged", func(v model.View) bool { return charges(db, v) > 0 }),
			model.Always("charged once", func(v model.View) error {
				if n := charges(db, v); n > 1 {
					return fmt.Errorf("%d charges", n)
				}
				return nil
			}),
		},
	}
}

func charges(db *pgdb.DB, v model.View) (n int) {
	must(db, db.QueryRow(v, "SELECT count(*) FROM charges").Scan(&n))
	return n
}
