package payment

import "context"

type Order struct {
	Amount int
	Paid   bool
}

type Service struct {
	Orders interface {
		Get(ctx context.Context, id string) (Order, error)
		Put(ctx context.Context, id string, o Order) error
	}
	Bank interface {
		// Charge charges once for each idempotency key, and always if the key is empty.
		Charge(ctx context.Context, key string, amount int) error
	}
}

func (s *Service) Pay(ctx context.Context, id string) error {
	o, err := s.Orders.Get(ctx, id)
	if err != nil || o.Paid {
		return err
	}
	if err := s.Bank.Charge(ctx, id, o.Amount); err != nil {
		return err
	}
	o.Paid = true
	return s.Orders.Put(ctx, id, o)
}
