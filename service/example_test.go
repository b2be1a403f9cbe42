package service_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type Order struct {
	Amount int
	Paid   bool
}

// Payments is the service. It does not import caulk.
type Payments struct {
	Orders interface {
		Get(ctx context.Context, id string) (Order, error)
		Put(ctx context.Context, id string, o Order) error
	}
	Bank interface {
		Charge(ctx context.Context, key string, amount int) error
	}
}

// Pay uses the order's ID as an idempotency key. Without a key, it would charge twice if the
// process crashes before it calls Put.
func (p Payments) Pay(ctx context.Context, id string) error {
	o, err := p.Orders.Get(ctx, id)
	if err != nil || o.Paid {
		return err
	}
	if err := p.Bank.Charge(ctx, id, o.Amount); err != nil {
		return err
	}
	o.Paid = true
	return p.Orders.Put(ctx, id, o)
}

// Bank is a fake with the method that the service calls.
type Bank struct{ service.External[int] }

func (b Bank) Charge(ctx context.Context, key string, amount int) error {
	_, err := b.Request(ctx, "Charge", key, amount)
	return err
}

func testPay(t *testing.T) {
	orders := service.NewTable("orders", map[string]Order{"o1": {Amount: 10}})
	bank := Bank{service.NewExternal[int]("bank")}
	service.Check(t, service.Test[Payments]{
		New:   func(testing.TB) Payments { return Payments{orders, bank} },
		Fakes: []service.AnyFake{orders, bank},
		Jobs:  []service.Job[Payments]{{Name: "pay o1", Do: func(ctx context.Context, p Payments) error { return p.Pay(ctx, "o1") }}},
		Properties: []model.Property{model.Always("charged once", func(v model.View) error {
			if n := len(bank.In(v).Done); n > 1 {
				return fmt.Errorf("o1 was charged %d times", n)
			}
			return nil
		})},
	})
}

// In your own package, call the function TestPay.
func ExampleCheck() { _ = testPay }
