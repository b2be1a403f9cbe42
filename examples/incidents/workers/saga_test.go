// Source: dtm-labs/dtm 272. A saga times out while the outcome of a branch is unknown, and that branch is not compensated.

package workers

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const sagaSchema = `
CREATE TABLE sagas (id text PRIMARY KEY, state text NOT NULL DEFAULT 'submitted', deadline timestamptz NOT NULL, next_try timestamptz NOT NULL);
CREATE TABLE branches (saga text REFERENCES sagas, n int, name text NOT NULL, state text NOT NULL DEFAULT 'prepared', PRIMARY KEY (saga, n));`

type coordinator struct {
	db    *pgxpool.Pool
	http  *http.Client
	fixed bool
}

type branch struct {
	N           int
	Name, State string
}

// Submit stores a saga, and tries it at once. If that fails, the sweeper goes on with it.
func (c *coordinator) Submit(ctx context.Context, id string, steps ...string) error {
	isNew := false
	err := pgx.BeginFunc(ctx, c.db, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `INSERT INTO sagas (id, deadline, next_try)
			VALUES ($1, now() + interval '30 seconds', now() + interval '10 seconds') ON CONFLICT DO NOTHING`, id)
		if isNew = tag.RowsAffected() == 1; err != nil || !isNew {
			return err
		}
		_, err = tx.Exec(ctx, `INSERT INTO branches (saga, n, name) SELECT $1, n, name FROM unnest($2::text[]) WITH ORDINALITY s(name, n)`, id, steps)
		return err
	})
	if err == nil && isNew {
		if err := c.process(ctx, id, "submitted"); err != nil {
			slog.Warn("saga", "err", err)
		}
	}
	return err
}

func (c *coordinator) sweep(ctx context.Context) error {
	var id, state string
	err := c.db.QueryRow(ctx, `UPDATE sagas SET next_try = now() + interval '10 seconds',
			state = CASE WHEN deadline < now() THEN 'aborting' ELSE state END
		WHERE id = (SELECT id FROM sagas WHERE state IN ('submitted', 'aborting') AND next_try <= now() LIMIT 1 FOR UPDATE SKIP LOCKED)
		RETURNING id, state`).Scan(&id, &state)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	} else if err != nil {
		return err
	}
	return c.process(ctx, id, state)
}

func (c *coordinator) process(ctx context.Context, id, state string) error {
	rows, _ := c.db.Query(ctx, `SELECT n, name, state FROM branches WHERE saga = $1 ORDER BY n`, id)
	branches, err := pgx.CollectRows(rows, pgx.RowToStructByPos[branch])
	if err != nil {
		return err
	}
	step := func(b branch, verb, outcome string) error {
		if _, err := post(ctx, c.http, "https://bank.test/"+verb, "", b.Name); err != nil {
			return err
		}
		_, err := c.db.Exec(ctx, `UPDATE branches SET state = $3 WHERE saga = $1 AND n = $2 AND state <> 'undone'`, id, b.N, outcome)
		return err
	}
	end := "succeeded"
	if state == "submitted" {
		for _, b := range branches {
			if b.State != "done" {
				if err := step(b, "do", "done"); err != nil {
					return err
				}
			}
		}
	} else {
		end = "failed"
		for i := len(branches) - 1; i >= 0; i-- {
			if b := branches[i]; b.State == "done" || c.fixed && b.State == "prepared" {
				if err := step(b, "undo", "undone"); err != nil {
					return err
				}
			}
		}
	}
	_, err = c.db.Exec(ctx, `UPDATE sagas SET state = $3 WHERE id = $1 AND state = $2`, id, state, end)
	return err
}

func sagaTest(fixed bool) service.Test[*coordinator] {
	db := pgdb.New("db", sagaSchema)
	// The bank refuses an action that comes after its compensation.
	bank := httpfake.New("bank", map[string]string{}, func(steps *map[string]string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if name := bodyOf(r); strings.HasSuffix(r.URL.Path, "undo") {
				(*steps)[name] = "undone"
			} else if (*steps)[name] == "undone" {
				w.WriteHeader(http.StatusConflict)
			} else {
				(*steps)[name] = "done"
			}
		})
	})
	return service.Test[*coordinator]{
		New: func(t testing.TB) *coordinator {
			c := &coordinator{db.Pool(t), &http.Client{Transport: bank, Timeout: 3 * time.Second}, fixed}
			go every(t.Context(), 7*time.Second, func() {
				if err := c.sweep(t.Context()); err != nil && t.Context().Err() == nil {
					slog.Warn("sweep", "err", err)
				}
			})
			return c
		},
		Fakes:  []service.AnyFake{db, bank},
		Jobs:   []service.Job[*coordinator]{{Name: "transfer", Do: func(ctx context.Context, c *coordinator) error { return c.Submit(ctx, "g1", "debit", "credit") }}},
		Effort: 1,
		Properties: []model.Property{model.AtEnd("all or nothing", func(v model.View) error {
			var state string
			if err := db.QueryRow(v, `SELECT state FROM sagas`).Scan(&state); err != nil {
				return err
			}
			steps := bank.In(v)
			debited, credited := steps["debit"] == "done", steps["credit"] == "done"
			if state == "succeeded" && debited && credited || state == "failed" && !debited && !credited {
				return nil
			}
			return fmt.Errorf("the saga is %s, and the bank has %v", state, steps)
		})},
	}
}

func TestSagaBroken(t *testing.T) { wantViolation(t, "all or nothing", sagaTest(false)) }
func TestSagaFixed(t *testing.T)  { service.Check(t, sagaTest(true)) }
