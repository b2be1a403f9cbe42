package payment

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type queue struct{ service.Queue[string] }

func (q queue) Receive(ctx context.Context) (int, string, error) {
	m, err := q.Queue.Receive(ctx)
	return m.Number, m.Body, err
}

func TestWorker(t *testing.T) {
	queue := queue{service.NewQueue("queue", "o1")}
	orders := service.NewTable("orders", map[string]Order{"o1": {Amount: 10}})
	bank := fakeBank{service.NewExternal[int]("bank")}
	service.Check(t, service.Test[*Worker]{
		New:   func(testing.TB) *Worker { return &Worker{queue, &Service{orders, bank}} },
		Fakes: []service.AnyFake{queue, orders, bank},
		Jobs:  []service.Job[*Worker]{{Name: "worker", Do: func(ctx context.Context, w *Worker) error { return w.HandleNext(ctx) }}},
		Properties: []model.Property{model.AtEnd("paid", func(v model.View) error {
			if !orders.In(v)["o1"].Paid {
				return errors.New("o1 is not paid")
			}
			return nil
		})},
	})
}
