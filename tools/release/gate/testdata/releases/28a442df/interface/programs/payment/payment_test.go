package payment

import (
	"context"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// fakeBank records every charge.
type fakeBank struct{ service.External[int] }

func (b fakeBank) Charge(ctx context.Context, key string, amount int) error {
	_, err := b.Request(ctx, "Charge", key, amount)
	return err
}

func TestPay(t *testing.T) {
	orders := service.NewTable("orders", map[string]Order{"o1": {Amount: 10}})
	bank := fakeBank{service.NewExternal[int]("bank")}
	service.Check(t, service.Test[*Service]{
		New:   func(testing.TB) *Service { return &Service{Orders: orders, Bank: bank} },
		Fakes: []service.AnyFake{orders, bank},
		Jobs: []service.Job[*Service]{
			{Name: "pay o1", Times: 2, Do: func(ctx context.Context, s *Service) error { return s.Pay(ctx, "o1") }},
		},
		Properties: []model.Property{
			model.Always("charged once", func(v model.View) error {
				if n := len(bank.In(v).Done); n > 1 {
					return fmt.Errorf("o1 was charged %d times", n)
				}
				return nil
			}),
			model.AtEnd("charged and paid", func(v model.View) error {
				if n, o := len(bank.In(v).Done), orders.In(v)["o1"]; n == 0 || !o.Paid {
					return fmt.Errorf("o1 is %+v after %d charges", o, n)
				}
				return nil
			}),
		},
	})
}
