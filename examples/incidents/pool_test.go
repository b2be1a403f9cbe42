// Source: jackc/pgx 2499. A transaction queries the pool, so as many requests as connections wait for each other.

package incidents

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5/pgxpool"
)

const poolSchema = `
CREATE TABLE members (
	id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
	name text NOT NULL UNIQUE,
	created_at timestamptz NOT NULL DEFAULT now());`

type members struct {
	pool  pool
	fixed bool
}

func (m *members) Join(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	tx, err := m.pool.Begin(ctx)
	if err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	defer tx.Rollback(ctx)
	queryRow := m.pool.QueryRow
	if m.fixed {
		queryRow = tx.QueryRow
	}
	var n int
	if err := queryRow(ctx, `SELECT count(*) FROM members`).Scan(&n); err != nil {
		return fmt.Errorf("count members: %w", err)
	}
	if _, err := tx.Exec(ctx, `INSERT INTO members (name) VALUES ($1) ON CONFLICT DO NOTHING`, name); err != nil {
		return fmt.Errorf("insert member: %w", err)
	}
	slog.InfoContext(ctx, "joined", "name", name, "before", n)
	return tx.Commit(ctx)
}

func poolTest(fixed bool) service.Test[*members] {
	db := pgdb.New("db", poolSchema)
	join := func(name string) service.Job[*members] {
		return service.Job[*members]{Name: name + " joins", Do: func(ctx context.Context, m *members) error { return m.Join(ctx, name) }}
	}
	return service.Test[*members]{
		New: func(t testing.TB) *members {
			config := db.Config()
			config.MaxConns = 2
			pool, err := pgxpool.NewWithConfig(t.Context(), config)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(pool.Close)
			return &members{pool, fixed}
		},
		Fakes:      fakes{db},
		OneProcess: true,
		Jobs:       []service.Job[*members]{join("ann"), join("bob")},
		Properties: []model.Property{model.AtEnd("both have joined", isTrue(db, "SELECT count(*) = 2 FROM members"))},
	}
}

func TestPool(t *testing.T) { twins(t, "both have joined", poolTest) }
