// These services are invented. Each broken twin overlooks one way in which PostgreSQL fails, or tells the time.

package incidents

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Without rows.Err, a result that breaks off is taken for the whole.
func TestRowsErr(t *testing.T) {
	twins(t, "the total", func(fixed bool) service.Test[*sql.DB] {
		db := pgdb.New("db", `CREATE TABLE items (cents int); INSERT INTO items VALUES (100), (200), (300);
			CREATE TABLE invoices (id int PRIMARY KEY, total int)`)
		invoice := func(ctx context.Context, db *sql.DB) error {
			rows, err := db.QueryContext(ctx, `SELECT cents FROM items ORDER BY cents`)
			if err != nil {
				return err
			}
			defer rows.Close()
			total := 0
			for rows.Next() {
				var cents int
				if err := rows.Scan(&cents); err != nil {
					return err
				}
				total += cents
			}
			if fixed && rows.Err() != nil {
				return rows.Err()
			}
			_, err = db.ExecContext(ctx, `INSERT INTO invoices VALUES (1, $1) ON CONFLICT DO NOTHING`, total)
			return err
		}
		return service.Test[*sql.DB]{
			New:        db.Open,
			Fakes:      fakes{db},
			Jobs:       []service.Job[*sql.DB]{{Name: "invoice", Do: invoice}},
			Properties: []model.Property{model.AtEnd("the total", isTrue(db, `SELECT total = 600 FROM invoices`))},
		}
	})
}

// Every error of the server is taken for a duplicate, also a shutdown (57P01) or a read-only standby (25006).
func TestServerError(t *testing.T) {
	twins(t, "stored once", func(fixed bool) service.Test[pool] {
		db := pgdb.New("db", `CREATE TABLE seen (id text PRIMARY KEY); CREATE TABLE payments (cents int)`)
		consume := func(ctx context.Context, p pool) error {
			err := pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
				if _, err := tx.Exec(ctx, `INSERT INTO seen VALUES ('m1')`); err != nil {
					return err
				}
				_, err := tx.Exec(ctx, `INSERT INTO payments VALUES (500)`)
				return err
			})
			if e, ok := errors.AsType[*pgconn.PgError](err); ok && (!fixed || e.Code == "23505") {
				return nil
			}
			return err
		}
		return service.Test[pool]{
			New:        db.Pool,
			Fakes:      fakes{db},
			Jobs:       []service.Job[pool]{{Name: "consume", Do: consume}},
			Properties: []model.Property{model.AtEnd("stored once", isTrue(db, `SELECT count(*) = 1 FROM payments`))},
		}
	})
}

// A copy follows created_at, which is the time of BEGIN, and so passes a row that commits late. That needs no fault.
func TestTimeCursor(t *testing.T) {
	twins(t, "all are copied", func(fixed bool) service.Test[pool] {
		db := pgdb.New("db", `CREATE TABLE notes (id text PRIMARY KEY, created_at timestamptz NOT NULL DEFAULT now());
			CREATE TABLE copies (LIKE notes INCLUDING ALL)`)
		exec := func(name, query string, after ...string) service.Job[pool] {
			return service.Job[pool]{Name: name, After: after, Do: func(ctx context.Context, p pool) error {
				_, err := p.Exec(ctx, query)
				return err
			}}
		}
		isNew := `created_at >= (SELECT coalesce(max(created_at), '-infinity') FROM copies)`
		if fixed {
			isNew = `id NOT IN (SELECT id FROM copies)`
		}
		sync := `INSERT INTO copies SELECT * FROM notes WHERE ` + isNew + ` ON CONFLICT DO NOTHING`
		return service.Test[pool]{
			New:    db.Pool,
			Fakes:  fakes{db},
			Faults: &service.Faults{},
			Jobs: []service.Job[pool]{
				exec("a", `INSERT INTO notes (id) VALUES ('a') ON CONFLICT DO NOTHING`),
				exec("b", `INSERT INTO notes (id) VALUES ('b') ON CONFLICT DO NOTHING`),
				exec("sync", sync),
				exec("next sync", sync, "a", "b", "sync"),
			},
			Properties: []model.Property{model.AtEnd("all are copied", isTrue(db, `SELECT count(*) = 2 FROM copies`))},
		}
	})
}

// updated_at serves as a version. Each write gets another time, unless the column rounds it to seconds.
func TestTimeVersion(t *testing.T) {
	twins(t, "every edit counts", func(fixed bool) service.Test[pool] {
		version := "timestamptz(0)"
		if fixed {
			version = "timestamptz"
		}
		db := pgdb.New("db", `CREATE TABLE pages (edits int NOT NULL, updated_at `+version+` NOT NULL DEFAULT now());
			INSERT INTO pages (edits) VALUES (0)`)
		edit := func(ctx context.Context, p pool) error {
			for {
				var edits int
				var version time.Time
				if err := p.QueryRow(ctx, `SELECT edits, updated_at FROM pages`).Scan(&edits, &version); err != nil {
					return err
				}
				isSaved, err := changes(ctx, p, `UPDATE pages SET edits = $1, updated_at = now() WHERE updated_at = $2`, edits+1, version)
				if err != nil || isSaved {
					return err
				}
			}
		}
		return service.Test[pool]{
			New:        db.Pool,
			Fakes:      fakes{db},
			Faults:     &service.Faults{},
			Jobs:       []service.Job[pool]{{Name: "edit", Times: 3, Do: edit}},
			Properties: []model.Property{model.AtEnd("every edit counts", isTrue(db, `SELECT edits = 3 FROM pages`))},
		}
	})
}

// An update to equal values and a delete with an equal insert leave equal rows. But a reader that has waited for the second finds nothing.
func TestEqualRows(t *testing.T) {
	twins(t, "no response is rejected", func(fixed bool) service.Test[pool] {
		db := pgdb.New("db", `CREATE TABLE settings (name text PRIMARY KEY, value int); INSERT INTO settings VALUES ('limit', 5)`)
		write := func(name string, queries ...string) service.Job[pool] {
			return service.Job[pool]{Name: name, Do: func(ctx context.Context, p pool) error {
				return pgx.BeginFunc(ctx, p, func(tx pgx.Tx) error {
					for _, q := range queries {
						if _, err := tx.Exec(ctx, q); err != nil {
							return err
						}
					}
					return nil
				})
			}}
		}
		replace := []string{`DELETE FROM settings`, `INSERT INTO settings VALUES ('limit', 5)`}
		if fixed {
			replace = []string{`INSERT INTO settings VALUES ('limit', 5) ON CONFLICT (name) DO UPDATE SET value = 5`}
		}
		read := func(ctx context.Context, p pool) error {
			err := p.QueryRow(ctx, `SELECT value FROM settings WHERE name = 'limit' FOR SHARE`).Scan(new(int))
			if errors.Is(err, pgx.ErrNoRows) {
				return service.Reject("the setting is missing")
			}
			return err
		}
		return service.Test[pool]{
			New:    db.Pool,
			Fakes:  fakes{db},
			Faults: &service.Faults{},
			Jobs:   []service.Job[pool]{write("save", `UPDATE settings SET value = 5`), write("import", replace...), {Name: "read", Do: read}},
		}
	})
}
