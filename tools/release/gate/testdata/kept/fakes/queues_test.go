package fakes

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// worker returns a job that handles one message, and deletes it.
func worker(q service.Queue[string], handle func(context.Context) error) service.Job[none] {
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

func TestReturnInRest(t *testing.T) {
	q, bank := service.NewQueue("queue", "pay"), service.NewExternal[int]("bank")
	pay := worker(q, func(ctx context.Context) error { return charge(ctx, bank, "") })
	check(t, test{Fakes: fakes{q, bank}, Jobs: jobs{pay}, Faults: oneCrash, Properties: once(bank)})
}

// The message returns on another day, and so has another key.
func TestLateReturn(t *testing.T) {
	q, bank := service.NewQueue("queue", "pay"), service.NewExternal[int]("bank")
	pay := worker(q, func(ctx context.Context) error { return charge(ctx, bank, time.Now().Format(time.DateOnly)) })
	check(t, test{Fakes: fakes{q, bank}, Jobs: jobs{pay}, Faults: oneCrash, Properties: once(bank)})
}

// Without a fault, the first delivery fails, and the message stays hidden until another day.
func TestPostponedReturn(t *testing.T) {
	q, bank, counter := service.NewQueue("queue", "pay"), service.NewExternal[int]("bank"), newCounter()
	pay := worker(q, func(ctx context.Context) error {
		if err := errors.Join(charge(ctx, bank, time.Now().Format(time.DateOnly)), increment(ctx, counter)); err != nil {
			return err
		}
		n, err := counter.Get(ctx, "n")
		if n == 1 {
			return errors.New("not yet")
		}
		return err
	})
	check(t, test{Fakes: fakes{q, bank, counter}, Jobs: jobs{pay}, Faults: noFault, Properties: once(bank)})
}

// Only a second delivery overwrites the status, so it must return while the request runs.
func TestReturnAtOnce(t *testing.T) {
	q := service.NewQueue("queue", "ship")
	orders := service.NewTable("orders", map[string]string{"o1": "new"})
	advance := func(ctx context.Context, from, to string) (string, error) {
		return orders.Update(ctx, "o1", func(status *string) error {
			if *status == from {
				*status = to
			}
			return nil
		})
	}
	ship := worker(q, func(ctx context.Context) error {
		status, err := orders.Get(ctx, "o1")
		if err == nil && status == "packing" {
			return orders.Put(ctx, "o1", "shipped")
		}
		if err == nil {
			_, err = advance(ctx, "new", "packing")
		}
		if err == nil {
			_, err = advance(ctx, "packing", "shipped")
		}
		return err
	})
	cancel := request("cancel", func(ctx context.Context) error {
		status, err := advance(ctx, "packing", "cancelled")
		service.Respond(ctx, status)
		return err
	})
	check(t, test{Fakes: fakes{q, orders}, Jobs: jobs{ship, cancel}, Faults: oneCrash,
		Properties: always("cancelled orders stay cancelled", func(v model.View) bool {
			return service.ResultOf(v, "cancel").Response != "cancelled" || orders.In(v)["o1"] == "cancelled"
		})})
}

// One pause outlasts both the lease of a worker and the time for which its message is hidden.
func TestReturnInStall(t *testing.T) {
	q, l := service.NewQueue("queue", "export"), newLeases()
	export := worker(q, func(ctx context.Context) error {
		mine := time.Now().Add(30 * time.Second)
		if err := l.take(ctx); err != nil {
			return err
		}
		until, err := l.Get(ctx, "l")
		if err == nil && until.Sub(mine) > time.Second {
			return service.Reject("another worker has the lease")
		}
		return err
	})
	check(t, test{Fakes: fakes{q, l}, Jobs: jobs{twice(export)}, Faults: oneTimeout})
}

// The message returns while its worker runs, and no time passes.
func TestRedelivery(t *testing.T) {
	q, bank := service.NewQueue("queue", "pay"), service.NewExternal[int]("bank")
	pay := worker(q, func(ctx context.Context) error { return charge(ctx, bank, "") })
	check(t, test{Fakes: fakes{q, bank}, Jobs: jobs{twice(pay)}, Faults: oneTimeout, Properties: once(bank)})
}

// The worker deletes a message before it handles it, so only a duplicate comes twice.
func TestDuplicate(t *testing.T) {
	q, bank := service.NewQueue("queue", "pay").Duplicates(), service.NewExternal[int]("bank")
	pay := job("worker", func(ctx context.Context) error {
		m, err := q.Receive(ctx)
		if err == nil {
			err = q.Delete(ctx, m.Number)
		}
		if err != nil {
			return err
		}
		return charge(ctx, bank, "")
	})
	check(t, test{Fakes: fakes{q, bank}, Jobs: jobs{pay}, Faults: oneTimeout, Properties: once(bank)})
}

// After a crash, every delivery fails.
func TestNeverHandled(t *testing.T) {
	q := service.NewQueue("queue", "create")
	rows := service.NewTable("rows", map[string]int{})
	create := worker(q, func(ctx context.Context) error {
		if err := rows.Insert(ctx, "r", 1); err != nil {
			return errors.New("cannot insert")
		}
		return nil
	})
	check(t, test{Fakes: fakes{q, rows}, Jobs: jobs{create}, Faults: oneCrash})
}
