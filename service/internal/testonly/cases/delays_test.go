package cases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// outlivesLease is a test in which one slow call outlives a lease of 30 s. Meanwhile, lookups begin and time out.
func outlivesLease(lookups int) plain {
	leases := service.NewTable("leases", map[string]bool{"l1": true})
	prices := service.NewTable("prices", map[int]int{})
	work := func(ctx context.Context) error {
		for i := range lookups {
			time.AfterFunc(time.Duration(i+1)*3*time.Second, func() {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				prices.Get(ctx, i)
			})
		}
		until := time.Now().Add(30 * time.Second)
		_, err := leases.Get(ctx, "l1")
		if err == nil && time.Now().After(until) {
			return service.Reject("acts after its lease")
		}
		return err
	}
	return plain{Fakes: fakes{leases, prices}, Jobs: jobs{request("work", work)}, Faults: &service.Faults{Timeouts: 1}}
}

func TestStallBeyondWakeUps(t *testing.T) {
	expect(t, "no response is rejected", outlivesLease(4))
}

func TestStallWithManyWakeUps(t *testing.T) {
	expect(t, "no response is rejected", outlivesLease(5))
}

// The request of a crashed process does harm only after its lease, and before its signature has expired.
func TestStrayBetweenRungs(t *testing.T) {
	writes := service.NewFake("late writes", 0)
	write := func(ctx context.Context) error {
		signed := time.Now()
		return service.Do(ctx, writes, "Write", func(late *int) error {
			age := time.Since(signed)
			if age > 15*time.Minute {
				return errors.New("the signature has expired")
			}
			if age > 30*time.Second {
				*late++
			}
			return nil
		})
	}
	expect(t, "in time", plain{
		Fakes: fakes{writes}, Jobs: jobs{request("write", write)}, Faults: &service.Faults{Crashes: 1},
		Properties: always("in time", func(v model.View) bool { return writes.In(v) == 0 }),
	})
}

// The idempotency key contains the hour. A second worker is idle, and takes the message as soon as it returns.
func TestMessageReturnsMuchLater(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		q := service.NewQueue("q", "m1")
		bank := service.NewExternal[int]("bank")
		worker := job("worker", func(ctx context.Context) error {
			m, err := q.Receive(ctx)
			if err != nil {
				return err
			}
			key := m.Body
			if !fixed {
				key += time.Now().Format("2006-01-02T15")
			}
			if _, err := bank.Request(ctx, "Pay", key, 1); err != nil {
				return err
			}
			return q.Delete(ctx, m.Number)
		})
		worker.Times = 2
		return plain{Fakes: fakes{q, bank}, Jobs: jobs{worker}, Faults: &service.Faults{Crashes: 1}, Properties: once(bank)}
	})
}

// A read that fails lets a blocked payout through. By then, an unrelated poller has been idle for many turns.
func TestFaultBesideIdlePoller(t *testing.T) {
	config := service.NewTable("config", map[string]int{"version": 1})
	blocked := service.NewTable("blocked", map[string]bool{"ann": true})
	bank := service.NewExternal[string]("bank")
	payout := func(ctx context.Context) error {
		time.Sleep(5 * time.Minute)
		isBlocked, _ := blocked.Get(ctx, "ann")
		if isBlocked {
			return nil
		}
		_, err := bank.Request(ctx, "Pay", "k", "ann")
		return err
	}
	expect(t, "never", plain{
		New:   background(10*time.Second, func(ctx context.Context) { config.Get(ctx, "version") }),
		Fakes: fakes{config, blocked, bank}, Jobs: jobs{request("payout", payout)}, Faults: &service.Faults{Timeouts: 1}, Properties: never(bank),
	})
}
