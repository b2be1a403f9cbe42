package payment

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func (s *Service) Poll(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Minute):
		}
		if errors.Is(s.Pay(ctx, "o1"), context.DeadlineExceeded) {
			return // takes a timeout for its shutdown
		}
	}
}

func TestPoller(t *testing.T) {
	orders := service.NewTable("orders", map[string]Order{})
	bank := fakeBank{service.NewExternal[int]("bank")}
	order := func(ctx context.Context, s *Service) error { return s.Orders.Put(ctx, "o1", Order{Amount: 10}) }
	service.Check(t, service.Test[*Service]{
		New: func(t testing.TB) *Service {
			s := &Service{orders, bank}
			go s.Poll(t.Context())
			return s
		},
		Fakes:  []service.AnyFake{orders, bank},
		Jobs:   []service.Job[*Service]{{Name: "order", Do: order}},
		Effort: 1,
		Properties: []model.Property{model.AtEnd("paid", func(v model.View) error {
			if !orders.In(v)["o1"].Paid {
				return errors.New("o1 is not paid")
			}
			return nil
		})},
	})
}
