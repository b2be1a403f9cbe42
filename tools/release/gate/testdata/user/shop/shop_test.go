// Package shop checks services with package service. All tests but TestHolds find a violation.
// Stored files belong to these tests: do not change them.
package shop

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type (
	shop struct{}
	job  = service.Job[shop]
)

func check(t *testing.T, faults service.Faults, fakes []service.AnyFake, p model.Property, jobs ...job) {
	service.Check(t, service.Test[shop]{
		New:   func(testing.TB) shop { return shop{} },
		Fakes: fakes, Jobs: jobs, Faults: &faults, Properties: []model.Property{p},
	})
}

func once(e service.External[string]) model.Property {
	return model.Always("once", func(v model.View) error {
		if n := len(e.In(v).Done); n > 1 {
			return fmt.Errorf("it is done %d times", n)
		}
		return nil
	})
}

func TestCrash(t *testing.T)   { checkPayment(t, "", service.Faults{Crashes: 1}) }
func TestTimeout(t *testing.T) { checkPayment(t, "", service.Faults{Timeouts: 1}) }
func TestHolds(t *testing.T)   { checkPayment(t, "o1", service.Faults{Crashes: 1, Timeouts: 1}) }

func checkPayment(t *testing.T, key string, faults service.Faults) {
	paid := service.NewTable("paid", map[string]bool{"o1": false})
	bank := service.NewExternal[string]("bank")
	check(t, faults, []service.AnyFake{paid, bank}, once(bank), job{Name: "pay", Do: func(ctx context.Context, _ shop) error {
		if done, err := paid.Get(ctx, "o1"); done || err != nil {
			return err
		}
		if _, err := bank.Request(ctx, "Charge", key, "10"); err != nil {
			return err
		}
		return paid.Put(ctx, "o1", true)
	}})
}

func TestQueue(t *testing.T) {
	queue := service.NewQueue("queue", "welcome")
	mail := service.NewExternal[string]("mail")
	check(t, service.Faults{Crashes: 1}, []service.AnyFake{queue, mail}, once(mail), job{Name: "worker", Do: func(ctx context.Context, _ shop) error {
		m, err := queue.Receive(ctx)
		if errors.Is(err, service.ErrEmpty) {
			return nil
		}
		if err != nil {
			return err
		}
		if _, err := mail.Request(ctx, "Send", "", m.Body); err != nil {
			return err
		}
		return queue.Delete(ctx, m.Number)
	}})
}

func TestTransaction(t *testing.T) {
	db := service.NewFake("db", map[string]bool{"day": true, "night": true})
	leave := func(shift string) job {
		return job{Name: "leave " + shift, Do: func(ctx context.Context, _ shop) error {
			tx, err := service.Begin(ctx, db, service.Snapshot)
			if err != nil {
				return err
			}
			if tx.Data["day"] && tx.Data["night"] {
				tx.Data[shift] = false
			}
			return tx.Commit(ctx)
		}}
	}
	staffed := model.Always("staffed", func(v model.View) error {
		if shifts := db.In(v); !shifts["day"] && !shifts["night"] {
			return errors.New("nobody is left")
		}
		return nil
	})
	check(t, service.Faults{}, []service.AnyFake{db}, staffed, leave("day"), leave("night"))
}

func TestCache(t *testing.T) {
	prices := service.NewTable("prices", map[string]int{"tea": 1})
	cache := service.NewCache[string, int]("cache")
	fill := job{Name: "fill", Do: func(ctx context.Context, _ shop) error {
		price, err := prices.Get(ctx, "tea")
		if err != nil {
			return err
		}
		return cache.Set(ctx, "tea", price)
	}}
	raise := job{Name: "raise", Do: func(ctx context.Context, _ shop) error {
		return errors.Join(prices.Put(ctx, "tea", 2), cache.Delete(ctx, "tea"))
	}}
	fresh := model.AtEnd("fresh", func(v model.View) error {
		if cache.In(v).Values["tea"] == 1 {
			return errors.New("the cache has the old price")
		}
		return nil
	})
	check(t, service.Faults{}, []service.AnyFake{prices, cache}, fresh, fill, raise)
}
