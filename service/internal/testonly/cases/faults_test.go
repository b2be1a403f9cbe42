package cases

import (
	"context"
	"errors"
	"log"
	"testing"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func payment(fixed bool) plain {
	type order struct {
		Amount int
		Paid   bool
	}
	orders := service.NewTable("orders", map[string]order{"o1": {Amount: 10}})
	bank := service.NewExternal[int]("bank")
	return plain{
		Fakes:      fakes{orders, bank},
		Properties: once(bank),
		Jobs: jobs{job("pay", func(ctx context.Context) error {
			o, err := orders.Get(ctx, "o1")
			if err != nil || o.Paid {
				return err
			}
			if _, err := bank.Request(ctx, "Charge", map[bool]string{true: "o1"}[fixed], o.Amount); err != nil {
				return err
			}
			o.Paid = true
			return orders.Put(ctx, "o1", o)
		})},
	}
}

func TestPayment(t *testing.T) { twins(t, "once", payment) }

// Every error but a timeout is taken for "declined". A connection that is reset after the charge, or
// Stripe's 409 while the first request still runs, leaves a charged order that is marked as declined.
func TestConnectionReset(t *testing.T) {
	twins(t, "not charged if declined", func(fixed bool) plain {
		orders := service.NewTable("orders", map[string]string{"o1": "open"})
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			switch _, err := bank.Request(ctx, "Charge", "o1", 10); {
			case err == nil:
				return orders.Put(ctx, "o1", "paid")
			case fixed || errors.Is(err, context.DeadlineExceeded):
				return err
			}
			return orders.Put(ctx, "o1", "declined")
		}
		return plain{
			Fakes:      fakes{orders, bank},
			Jobs:       jobs{job("pay", pay)},
			Properties: always("not charged if declined", func(v model.View) bool { return orders.In(v)["o1"] != "declined" || len(bank.In(v).Done) == 0 }),
		}
	})
}

// The handler only logs that Publish has failed. If the request never reached the broker, the order
// is shipped and there is no event.
func TestCallNeverArrives(t *testing.T) {
	twins(t, "published", func(fixed bool) plain {
		orders := service.NewTable("orders", map[string]string{"o1": "paid"})
		broker := service.NewExternal[string]("broker")
		ship := func(ctx context.Context) error {
			if err := orders.Put(ctx, "o1", "shipped"); err != nil {
				return err
			}
			if _, err := broker.Request(ctx, "Publish", "o1", "shipped"); err != nil {
				log.Print("cannot publish: ", err)
				if fixed {
					return err
				}
			}
			return nil
		}
		return plain{
			Fakes:      fakes{orders, broker},
			Jobs:       jobs{job("ship", ship)},
			Properties: atEnd("published", func(v model.View) bool { return len(broker.In(v).Done) == 1 }),
		}
	})
}

// The handler of the third message is not idempotent. One crash refunds twice.
func TestFaultInLaterTurn(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		queue := service.NewQueue("queue", "created", "paid", "cancelled")
		bank := service.NewExternal[int]("bank")
		turn := func(ctx context.Context) error {
			m, err := queue.Receive(ctx)
			if err == nil && m.Body == "cancelled" {
				key := ""
				if fixed {
					key = "o1"
				}
				_, err = bank.Request(ctx, "Refund", key, 10)
			}
			if err != nil {
				return err
			}
			return queue.Delete(ctx, m.Number)
		}
		return plain{
			Fakes:      fakes{queue, bank},
			Jobs:       jobs{job("worker", turn)},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// A worker can miss its Receive ten times in a row, but not eleven times.
func TestTurnsWithoutReceive(t *testing.T) {
	twins(t, "every message is handled", func(fixed bool) plain {
		misses := 11
		if fixed {
			misses = 10
		}
		queue := service.NewQueue("queue", "before", "after", "last")
		turns := service.NewTable("turns", map[string]int{"worker": 0})
		turn := func(ctx context.Context) error {
			n, err := turns.Get(ctx, "worker")
			if err != nil {
				return err
			}
			err = turns.Put(ctx, "worker", n+1)
			isMissed := 1 <= n && n <= misses
			if err != nil || isMissed {
				return err
			}
			m, err := queue.Receive(ctx)
			if err != nil {
				return err
			}
			return queue.Delete(ctx, m.Number)
		}
		return plain{Fakes: fakes{queue, turns}, Jobs: jobs{job("worker", turn)}, Faults: &service.Faults{}}
	})
}

// Two jobs share a read, which times out. Both fail after a timeout, so both must start again.
func TestSharedTimeoutRepeatsBothJobs(t *testing.T) {
	type shop struct{ flights singleflight.Group }
	prices := service.NewTable("prices", map[string]int{"book": 10})
	orders := service.NewTable("orders", map[string]int{})
	order := func(id string) service.Job[*shop] {
		return service.Job[*shop]{Name: id, Do: func(ctx context.Context, s *shop) error {
			price, err, _ := s.flights.Do("book", func() (any, error) { return prices.Get(ctx, "book") })
			if err != nil {
				return err
			}
			return orders.Put(ctx, id, price.(int))
		}}
	}
	holds(t, service.Test[*shop]{
		New:        func(testing.TB) *shop { return &shop{} },
		OneProcess: true,
		Faults:     &service.Faults{Timeouts: 1},
		Fakes:      fakes{prices, orders},
		Jobs:       []service.Job[*shop]{order("o1"), order("o2")},
		Properties: atEnd("both", func(v model.View) bool { return len(orders.In(v)) == 2 }),
	})
}

// One fault must not use up two tries.
func tries(detach bool) plain {
	bank := service.NewExternal[int]("bank")
	return plain{
		Fakes:      fakes{bank},
		Faults:     &service.Faults{Timeouts: 1},
		Properties: atEnd("paid", func(v model.View) bool { return len(bank.In(v).Done) == 1 }),
		Jobs: jobs{request("pay", func(ctx context.Context) (err error) {
			if detach {
				ctx = context.WithoutCancel(ctx)
			}
			for range 2 {
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				_, err = bank.Request(ctx, "Pay", "k", 1)
				cancel()
				if err == nil {
					break
				}
			}
			return err
		})},
	}
}

func TestTwoTries(t *testing.T) { holds(t, tries(true)) }

func TestTwoTriesWithContextOfJob(t *testing.T) { holds(t, tries(false)) }
