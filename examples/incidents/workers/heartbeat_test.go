// Source: brendanlong/lion-reader 917. A worker that has lost its job still renews and ends it, under the feet of its successor.

package workers

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const heartbeatSchema = `
CREATE TABLE jobs (
	id bigserial PRIMARY KEY, feed text NOT NULL UNIQUE, state text NOT NULL DEFAULT 'due',
	attempt int NOT NULL DEFAULT 0, ended_by int, alive_at timestamptz, result text,
	created_at timestamptz NOT NULL DEFAULT now());`

type fetcher struct {
	db    *pgxpool.Pool
	http  *http.Client
	fixed bool
}

func (f *fetcher) Enqueue(ctx context.Context, feed string) error {
	_, err := f.db.Exec(ctx, `INSERT INTO jobs (feed) VALUES ($1) ON CONFLICT DO NOTHING`, feed)
	return err
}

func (f *fetcher) Run(ctx context.Context) {
	every(ctx, 10*time.Second, func() {
		if err := f.next(ctx); err != nil && ctx.Err() == nil {
			slog.Warn("job failed", "err", err)
		}
	})
}

func (f *fetcher) next(ctx context.Context) error {
	var id, attempt int
	var feed string
	err := f.db.QueryRow(ctx, `UPDATE jobs SET state = 'running', attempt = attempt + 1, alive_at = now()
		WHERE id = (SELECT id FROM jobs WHERE state = 'due' OR state = 'running' AND alive_at < now() - interval '5 minutes'
			ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
		RETURNING id, attempt, feed`).Scan(&id, &attempt, &feed)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	} else if err != nil {
		return err
	}
	mine := `id = $1 AND state = 'running' AND $2::int > 0`
	if f.fixed {
		mine = `id = $1 AND state = 'running' AND attempt = $2`
	}
	work, stop := context.WithCancel(ctx)
	defer stop()
	go every(work, 64*time.Second, func() {
		if tag, err := f.db.Exec(work, `UPDATE jobs SET alive_at = now() WHERE `+mine, id, attempt); err == nil && tag.RowsAffected() == 0 {
			stop()
		}
	})
	result, err := post(work, f.http, "https://feeds.test/fetch", "", feed)
	stop()
	if err != nil {
		_, undo := f.db.Exec(ctx, `UPDATE jobs SET state = 'due' WHERE `+mine, id, attempt)
		return errors.Join(err, undo)
	}
	_, err = f.db.Exec(ctx, `UPDATE jobs SET state = 'done', ended_by = $2, result = $3 WHERE `+mine, id, attempt, result)
	return err
}

func heartbeatTest(fixed bool) service.Test[*fetcher] {
	db := pgdb.New("db", heartbeatSchema)
	feeds := httpfake.New("feeds", 0, func(*int) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("entries")) })
	})
	return service.Test[*fetcher]{
		New: func(t testing.TB) *fetcher {
			f := &fetcher{db.Pool(t), &http.Client{Transport: feeds, Timeout: 30 * time.Second}, fixed}
			go f.Run(t.Context())
			return f
		},
		Fakes:  []service.AnyFake{db, feeds},
		Jobs:   []service.Job[*fetcher]{{Name: "subscribe", Times: 2, Do: func(ctx context.Context, f *fetcher) error { return f.Enqueue(ctx, "news") }}},
		Effort: 1,
		Properties: []model.Property{
			model.Always("only the owner ends a job", db.Returns(`SELECT count(*) FROM jobs WHERE ended_by <> attempt`, 0)),
			model.AtEnd("the job is done", db.Returns(`SELECT count(*) FROM jobs WHERE state = 'done'`, 1)),
		},
	}
}

func TestHeartbeatBroken(t *testing.T) {
	wantViolation(t, "only the owner ends a job", heartbeatTest(false))
}
func TestHeartbeatFixed(t *testing.T) { service.Check(t, heartbeatTest(true)) }

// TestHeartbeatTurnsBroken shows that the bug is within reach: each turn of a worker is a job, and nothing polls.
func TestHeartbeatTurnsBroken(t *testing.T) {
	test := heartbeatTest(false)
	db, feeds := test.Fakes[0].(*pgdb.DB), test.Fakes[1].(http.RoundTripper)
	test.New = func(t testing.TB) *fetcher {
		return &fetcher{db.Pool(t), &http.Client{Transport: feeds, Timeout: 30 * time.Second}, false}
	}
	test.Jobs[0].Times = 1
	test.Jobs = append(test.Jobs, service.Job[*fetcher]{Name: "turn", Times: 2, After: []string{"subscribe"},
		Do: func(ctx context.Context, f *fetcher) error { return f.next(ctx) }})
	test.Properties = test.Properties[:1]
	wantViolation(t, "only the owner ends a job", test)
}
