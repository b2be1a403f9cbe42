package postgres

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/jmoiron/sqlx"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

const oneAccount = "CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 0)"

// sqlx keeps the layout of a struct in a package-level cache, which changes no call.
func TestSQLXStructScan(t *testing.T) {
	db := pgdb.New("db", oneAccount)
	expect(t, holds, service.Test[*sqlx.DB]{
		New:    func(t testing.TB) *sqlx.DB { return sqlx.NewDb(db.Open(t), "pgx") },
		Fakes:  []service.AnyFake{db},
		Faults: &service.Faults{},
		Jobs: []service.Job[*sqlx.DB]{{Name: "deposit", Times: 2, Do: func(ctx context.Context, x *sqlx.DB) error {
			return x.GetContext(ctx, &Account{}, "UPDATE accounts SET balance = balance + 10 RETURNING id, balance")
		}}},
		Properties: []model.Property{model.AtEnd("both count", yields(db, "SELECT balance FROM accounts", "20"))},
	})
}

// The constructor runs a statement, and starts again if a timeout makes that fail. GORM's default logger reports each
// failed statement to the os.Stdout that the program had at its start.
func TestGORMWithDefaults(t *testing.T) {
	const variable = "CAULK_EXAMPLE_CHILD"
	if os.Getenv(variable) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), variable+"=1")
		if out, err := child.CombinedOutput(); err != nil || strings.Contains(string(out), "SELECT") {
			t.Errorf("the test fails or logs: %v\n%.2000s", err, out)
		}
		return
	}
	db := pgdb.New("db", oneAccount)
	expect(t, holds, service.Test[*gorm.DB]{
		New: func(t testing.TB) *gorm.DB {
			g := must(gorm.Open(postgres.New(postgres.Config{Conn: db.Open(t)})))
			must(0, g.FirstOrCreate(&Account{ID: 1}).Error)
			return g
		},
		Fakes:  []service.AnyFake{db},
		Faults: &service.Faults{Timeouts: 1},
		Jobs: []service.Job[*gorm.DB]{{Name: "read", Do: func(ctx context.Context, g *gorm.DB) error {
			return g.WithContext(ctx).First(&Account{}).Error
		}}},
	})
}
