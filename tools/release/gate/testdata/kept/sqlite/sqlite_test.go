// Package sqlite has broken services that use sqldb. Kept paths belong to these tests: do not change them.
package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

func TestCrash(t *testing.T)   { checkPayment(t, service.Faults{Crashes: 1}) }
func TestTimeout(t *testing.T) { checkPayment(t, service.Faults{Timeouts: 1}) }

func checkPayment(t *testing.T, faults service.Faults) {
	db := sqldb.New("db", "CREATE TABLE charges (amount int)")
	pay := func(ctx context.Context, p *sql.DB) error {
		tx, err := p.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.ExecContext(ctx, "INSERT INTO charges VALUES (?)", 10); err != nil {
			return err
		}
		return tx.Commit()
	}
	service.Check(t, service.Test[*sql.DB]{
		New: db.Open, Fakes: []service.AnyFake{db}, Jobs: []service.Job[*sql.DB]{{Name: "pay", Do: pay}}, Faults: &faults,
		Properties: []model.Property{model.Always("charged once", func(v model.View) error {
			var n int
			if err := db.QueryRow(v, "SELECT count(*) FROM charges").Scan(&n); err != nil || n <= 1 {
				return err
			}
			return fmt.Errorf("%d charges", n)
		})},
	})
}
