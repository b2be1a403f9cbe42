package payment

import "context"

type Worker struct {
	Queue interface {
		Receive(ctx context.Context) (id int, order string, err error)
		Delete(ctx context.Context, id int) error
	}
	Payments *Service
}

// HandleNext is one turn of the worker's loop.
func (w *Worker) HandleNext(ctx context.Context) error {
	id, order, err := w.Queue.Receive(ctx)
	if err != nil {
		return err
	}
	if err := w.Queue.Delete(ctx, id); err != nil {
		return err
	}
	return w.Payments.Pay(ctx, order)
}
