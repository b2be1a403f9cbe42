package cases

import (
	"context"
	"testing"
	"time"

	"github.com/cenkalti/backoff/v4"
	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// cenkalti/backoff takes its jitter from math/rand. No call depends on the time.
func TestRandomKeyInBackoff(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			key := uuid.NewString()
			return backoff.Retry(func() error {
				if !fixed {
					key = uuid.NewString()
				}
				_, err := bank.Request(ctx, "Charge", key, 10)
				return err
			}, backoff.WithContext(backoff.NewExponentialBackOff(), ctx))
		}
		return plain{
			Fakes:      fakes{bank},
			Jobs:       jobs{request("pay", pay)},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// cenkalti/backoff, and a row with the time of its change. The library has no option for its source.
func TestJitterIsSeeded(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	paid := service.NewTable("paid", map[string]time.Time{})
	pay := func(ctx context.Context) error {
		charge := func() error {
			_, err := bank.Request(ctx, "Charge", "o1", 10)
			return err
		}
		if err := backoff.Retry(charge, backoff.WithContext(backoff.NewExponentialBackOff(), ctx)); err != nil {
			return err
		}
		return paid.Put(ctx, "o1", time.Now())
	}
	holds(t, plain{
		Fakes:      fakes{bank, paid},
		Jobs:       jobs{job("pay", pay)},
		Properties: atEnd("once", func(v model.View) bool { return len(bank.In(v).Done) == 1 }),
	})
}

// uuid.New in the goroutines of an errgroup. The documentation says that both work as they are.
func TestUUIDsInGoroutines(t *testing.T) {
	for range 5 { // one search can be right by luck
		items := service.NewTable("items", map[string]string{})
		save := func(ctx context.Context) error {
			g, ctx := errgroup.WithContext(ctx)
			for _, article := range []string{"book", "pen", "ink"} {
				g.Go(func() error { return items.Put(ctx, article, uuid.NewString()) })
			}
			return g.Wait()
		}
		holds(t, plain{
			Fakes:      fakes{items},
			Jobs:       jobs{job("save", save)},
			Faults:     &service.Faults{Crashes: 1},
			Properties: atEnd("all", func(v model.View) bool { return len(items.In(v)) == 3 }),
		})
	}
}
