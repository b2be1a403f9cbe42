package cases

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// worker returns a job that handles one message, and deletes it.
func worker[M any](q service.Queue[M], handle func(ctx context.Context) error) service.Job[none] {
	return job("worker", func(ctx context.Context) error {
		m, err := q.Receive(ctx)
		if err == nil {
			err = handle(ctx)
		}
		if err != nil {
			return err
		}
		return q.Delete(ctx, m.Number)
	})
}

// advance sets the status of the order, if it has another one.
func advance(ctx context.Context, orders service.Table[int, string], from, to string) (status string, err error) {
	return orders.Update(ctx, 0, func(status *string) error {
		if *status == from {
			*status = to
		}
		return nil
	})
}

// Only the path that resumes an order overwrites its status, so the second delivery must race with the request.
func TestRedeliveryRacesWithRequest(t *testing.T) {
	twins(t, "cancelled", func(fixed bool) plain {
		q := service.NewQueue("q", "ship")
		orders := service.NewTable("orders", map[int]string{0: "new"})
		ship := func(ctx context.Context) error {
			status, err := orders.Get(ctx, 0)
			if err == nil && status == "packing" && !fixed {
				return orders.Put(ctx, 0, "shipped")
			}
			if err == nil {
				_, err = advance(ctx, orders, "new", "packing")
			}
			if err == nil {
				_, err = advance(ctx, orders, "packing", "shipped")
			}
			return err
		}
		cancel := func(ctx context.Context) error {
			status, err := advance(ctx, orders, "packing", "cancelled")
			service.Respond(ctx, status)
			return err
		}
		return plain{
			Fakes: fakes{q, orders}, Jobs: jobs{worker(q, ship), request("cancel", cancel)}, Faults: &service.Faults{Crashes: 1},
			Properties: always("cancelled", func(v model.View) bool {
				return service.ResultOf(v, "cancel").Response != "cancelled" || orders.In(v)[0] == "cancelled"
			}),
		}
	})
}

// One pause outlasts both the claim of a worker and the time for which its message is hidden, but not its deadline.
func TestStallOutlastsVisibility(t *testing.T) {
	q := service.NewQueue("q", "export")
	claims := service.NewTable("claims", map[int]time.Time{0: {}})
	workers := worker(q, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
		defer cancel()
		mine, err := claims.Update(ctx, 0, func(until *time.Time) error {
			if time.Now().Before(*until) {
				return errors.New("taken")
			}
			*until = time.Now().Add(30 * time.Second)
			return nil
		})
		if err != nil {
			return err
		}
		current, err := claims.Get(ctx, 0)
		if err == nil && !current.Equal(mine) {
			return service.Reject("another worker has the claim")
		}
		return err
	})
	workers.Times = 2
	expect(t, "no response is rejected", plain{Fakes: fakes{q, claims}, Jobs: jobs{workers}, Faults: &service.Faults{Timeouts: 1}})
}

// Without a fault, a message does not return while its Delete is on the way.
func TestDeleteAfterTurn(t *testing.T) {
	q := service.NewQueue("q", 10)
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context) error {
		m, err := q.Receive(ctx)
		if err == nil {
			_, err = bank.Request(ctx, "Pay", "", m.Body)
			go q.Delete(context.WithoutCancel(ctx), m.Number)
		}
		return err
	}
	workers := job("pay", pay)
	workers.Times = 2
	holds(t, plain{Fakes: fakes{q, bank}, Jobs: jobs{workers}, Faults: &service.Faults{}, Properties: once(bank)})
}

// The receiver that finds the queue empty cancels the other. That cannot lose the message at every delivery.
func TestReceiversCancelEachOther(t *testing.T) {
	q := service.NewQueue("q", 1)
	run := func(ctx context.Context) error {
		receiving, stop := context.WithCancel(ctx)
		defer stop()
		var receivers sync.WaitGroup
		for range 2 {
			receivers.Go(func() {
				m, err := q.Receive(receiving)
				if err != nil {
					stop()
					return
				}
				q.Delete(ctx, m.Number)
			})
		}
		receivers.Wait()
		return nil
	}
	holds(t, plain{Fakes: fakes{q}, Jobs: jobs{job("run", run)}, Faults: &service.Faults{}})
}

// A conflict that the job has handled itself does not make its repeat after a timeout any quicker.
func TestLateRepeatAfterConflict(t *testing.T) {
	counter := service.NewFake("counter", 0)
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context) error {
		day := time.Now().Weekday().String()
		service.Do(ctx, counter, "Count", func(*int) error { return service.ErrConflict })
		if _, err := bank.Request(ctx, "Pay", day, 1); err != nil {
			return err
		}
		return service.Do(ctx, counter, "Paid", func(n *int) error {
			*n = 1
			return nil
		})
	}
	unlessPaid := func(ctx context.Context) error {
		paid, err := service.Call(ctx, counter, "Get", func(n *int) (int, error) { return *n, nil })
		if err != nil || paid > 0 {
			return err
		}
		return pay(ctx)
	}
	expect(t, "once", plain{Fakes: fakes{counter, bank}, Jobs: jobs{job("pay", unlessPaid)}, Faults: &service.Faults{Timeouts: 1}, Properties: once(bank)})
}
