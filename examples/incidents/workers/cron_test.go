// Source: getpaseo/paseo 2819. Ticks of a scheduler overlap. One acts on a list that it read before another finished the run,
// so a slot runs twice and the next one is skipped. The report has only the symptom; the cause here is a guess.

package workers

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const cronSchema = `
CREATE TABLE schedules (name text PRIMARY KEY, next_run timestamptz NOT NULL, advanced int NOT NULL DEFAULT 0);
CREATE TABLE runs (id bigserial PRIMARY KEY, name text NOT NULL REFERENCES schedules, slot timestamptz NOT NULL);`

type scheduler struct {
	db      *pgxpool.Pool
	http    *http.Client
	fixed   bool
	running sync.Map
}

type schedule struct {
	Name string
	Slot time.Time
}

func (s *scheduler) Create(ctx context.Context, name string) error {
	_, err := s.db.Exec(ctx, `INSERT INTO schedules (name, next_run) VALUES ($1, now() + interval '1 minute') ON CONFLICT DO NOTHING`, name)
	return err
}

// Run starts a tick in a goroutine of its own, so that a long run does not delay the others.
func (s *scheduler) Run(ctx context.Context) {
	every(ctx, 30*time.Second, func() {
		go func() {
			if err := s.tick(ctx); err != nil && ctx.Err() == nil {
				slog.Warn("tick", "err", err)
			}
		}()
	})
}

func (s *scheduler) tick(ctx context.Context) error {
	rows, _ := s.db.Query(ctx, `SELECT name, next_run FROM schedules WHERE next_run <= now() ORDER BY name`)
	due, err := pgx.CollectRows(rows, pgx.RowToStructByPos[schedule])
	if err != nil {
		return err
	}
	for _, d := range due {
		if err := s.fire(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

func (s *scheduler) fire(ctx context.Context, d schedule) error {
	if _, busy := s.running.LoadOrStore(d.Name, true); busy {
		return nil
	}
	defer s.running.Delete(d.Name)
	if _, err := post(ctx, s.http, "https://agents.test/runs", d.Name+d.Slot.UTC().Format(time.RFC3339), d.Name); err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, s.db, func(tx pgx.Tx) error {
		advance, args := `UPDATE schedules SET next_run = next_run + interval '1 year', advanced = advanced + 1 WHERE name = $1`, []any{d.Name}
		if s.fixed {
			advance, args = advance+` AND next_run = $2`, append(args, d.Slot)
		}
		if tag, err := tx.Exec(ctx, advance, args...); err != nil || tag.RowsAffected() == 0 {
			return err
		}
		_, err := tx.Exec(ctx, `INSERT INTO runs (name, slot) VALUES ($1, $2)`, d.Name, d.Slot)
		return err
	})
}

func cronTest(fixed bool) service.Test[*scheduler] {
	db := pgdb.New("db", cronSchema)
	agents := httpfake.New("agents", map[string]bool{}, func(started *map[string]bool) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { (*started)[r.Header.Get("Idempotency-Key")] = true })
	})
	return service.Test[*scheduler]{
		New: func(t testing.TB) *scheduler {
			s := &scheduler{db: db.Pool(t), http: &http.Client{Transport: agents}, fixed: fixed}
			go s.Run(t.Context())
			return s
		},
		Fakes:  []service.AnyFake{db, agents},
		Jobs:   []service.Job[*scheduler]{{Name: "create", Do: func(ctx context.Context, s *scheduler) error { return s.Create(ctx, "report") }}},
		Effort: 1,
		Properties: []model.Property{
			model.Always("one run for a slot", db.Returns(`SELECT count(*) - count(DISTINCT (name, slot)) FROM runs`, 0)),
			model.AtEnd("the slot has run", func(v model.View) error {
				if n := len(agents.In(v)); n != 1 {
					return fmt.Errorf("%d runs have started", n)
				}
				return db.Returns(`SELECT advanced FROM schedules`, 1)(v)
			}),
		},
	}
}

func TestCronBroken(t *testing.T) { wantViolation(t, "one run for a slot", cronTest(false)) }
func TestCronFixed(t *testing.T)  { service.Check(t, cronTest(true)) }
