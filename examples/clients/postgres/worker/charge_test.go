package worker

import (
	"context"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

type charge struct{}

func (charge) Kind() string { return "charge" }

type handler func(context.Context, *pgxpool.Pool, *river.Job[charge]) error

const insert = "INSERT INTO charges VALUES ($1)"

// together charges in the transaction that completes the job.
func together(ctx context.Context, pool *pgxpool.Pool, job *river.Job[charge]) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, insert, job.ID); err != nil {
			return err
		}
		_, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job)
		return err
	})
}

// apart uses the pool in place of the transaction, so the charge stays if the job is not completed.
func apart(ctx context.Context, pool *pgxpool.Pool, job *river.Job[charge]) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := pool.Exec(ctx, insert, job.ID); err != nil {
			return err
		}
		_, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job)
		return err
	})
}

func TestRiverWorker(t *testing.T) {
	if !service.UnderCheck() {
		t.Skip("needs caulk check: the client pauses for a time from math/rand/v2")
	}
	t.Run("broken", func(t *testing.T) {
		test := chargedOnce(apart)
		test.Effort = 3 // it ends at the violation, so a margin costs little
		r, story := service.Explore(t, test)
		if r.Violation == nil || !strings.Contains(r.Violation.Reason, "2 charges") {
			t.Fatalf("the second charge is not found: %s, %+v\n%s", r.Verdict, r.Violation, story)
		}
		t.Log(story)
	})
	t.Run("fixed", func(t *testing.T) { service.Check(t, chargedOnce(together)) })
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
