package postgres

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"
)

type Account struct {
	ID      int
	Balance int
}

func migrateAccounts(url string) error {
	g, err := gorm.Open(postgres.Open(url))
	if err != nil {
		return err
	}
	if err := g.AutoMigrate(&Account{}); err != nil {
		return err
	}
	return g.Create(&Account{}).Error
}

// Reading and saving in a transaction loses an update, unless the read locks the row. The inner transaction is a savepoint.
func TestGORM(t *testing.T) {
	for _, c := range []struct {
		name, want string
		clauses    []clause.Expression
	}{
		{"without a lock", "the result is 10", nil},
		{"with a lock", holds, []clause.Expression{clause.Locking{Strength: "UPDATE"}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := pgdb.Build("db", migrateAccounts)
			deposit := func(tx *gorm.DB) error {
				var a Account
				if err := tx.Clauses(c.clauses...).First(&a, 1).Error; err != nil {
					return err
				}
				a.Balance += 10
				return tx.Save(&a).Error
			}
			expect(t, c.want, service.Test[*gorm.DB]{
				New: func(t testing.TB) *gorm.DB {
					return must(gorm.Open(postgres.New(postgres.Config{Conn: db.Open(t)}), &gorm.Config{Logger: logger.Discard}))
				},
				Fakes:  []service.AnyFake{db},
				Faults: &service.Faults{},
				Jobs: []service.Job[*gorm.DB]{{Name: "deposit", Times: 2, Do: func(ctx context.Context, g *gorm.DB) error {
					return g.WithContext(ctx).Transaction(func(tx *gorm.DB) error { return tx.Transaction(deposit) })
				}}},
				Properties: []model.Property{model.AtEnd("both count", yields(db, "SELECT balance FROM accounts", "20"))},
			})
		})
	}
}
