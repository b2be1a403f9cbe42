package check

import (
	"context"
	"errors"
	"testing"

	"example.org/payment/internal/pay"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func TestPay(t *testing.T) {
	orders := service.NewTable("orders", map[string]bool{"o1": false})
	service.Check(t, service.Test[pay.Orders]{
		New:   func(testing.TB) pay.Orders { return orders },
		Fakes: []service.AnyFake{orders},
		Jobs:  []service.Job[pay.Orders]{{Name: "pay", Do: func(ctx context.Context, o pay.Orders) error { return pay.Pay(ctx, o, "o1") }}},
		Properties: []model.Property{model.AtEnd("paid", func(v model.View) error {
			if !orders.In(v)["o1"] {
				return errors.New("o1 is not paid")
			}
			return nil
		})},
	})
}
