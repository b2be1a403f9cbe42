package fakes

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

var errTaken = errors.New("the lease is taken")

type leases struct {
	service.Table[string, time.Time]
}

func newLeases() leases { return leases{service.NewTable("leases", map[string]time.Time{"l": {}})} }

func (l leases) take(ctx context.Context) error {
	now := time.Now()
	_, err := l.Update(ctx, "l", func(until *time.Time) error {
		if now.Before(*until) {
			return errTaken
		}
		*until = now.Add(30 * time.Second)
		return nil
	})
	return err
}

// A pause outlasts the lease.
func TestStall(t *testing.T) {
	l, counter := newLeases(), newCounter()
	count := request("count", func(ctx context.Context) error {
		if err := l.take(ctx); err != nil {
			return err
		}
		return increment(ctx, counter)
	})
	check(t, test{Fakes: fakes{l, counter}, Jobs: jobs{twice(count)}, Faults: oneTimeout, Properties: bothCount(counter, "count #1", "count #2")})
}

func TestStallOfSecond(t *testing.T) { checkSlowCall(t, time.Second, 2*time.Second) }
func TestStallOfHour(t *testing.T)   { checkSlowCall(t, time.Hour, 2*time.Hour) }
func TestStallOfDay(t *testing.T)    { checkSlowCall(t, 24*time.Hour, 48*time.Hour) }
func TestStallOfDelay(t *testing.T)  { checkSlowCall(t, 10*time.Second, 20*time.Second, 15*time.Second) }

// checkSlowCall rejects a call that succeeds after a time between two limits.
func checkSlowCall(t *testing.T, from, to time.Duration, delays ...time.Duration) {
	counter := newCounter()
	read := request("read", func(ctx context.Context) error {
		start := time.Now()
		_, err := counter.Get(ctx, "n")
		if took := time.Since(start); err == nil && from <= took && took < to {
			return service.Reject("the call is slow")
		}
		return err
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{read}, Faults: oneTimeout, Delays: delays, ReadsClock: true})
}

// The stall ends when a timer makes a second request, which overtakes the first.
func TestStallUntilWakeUp(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := request("pay", func(ctx context.Context) error {
		hedge := time.AfterFunc(200*time.Millisecond, func() { charge(ctx, bank, "") })
		defer hedge.Stop()
		if err := charge(ctx, bank, ""); err != nil {
			return err
		}
		service.Respond(ctx, "paid")
		return nil
	})
	check(t, test{Fakes: fakes{bank}, Jobs: jobs{pay}, Faults: oneTimeout,
		Properties: always("charged once", func(v model.View) bool {
			return !service.ResultOf(v, "pay").OK() || len(bank.In(v).Done) <= 1
		})})
}

// The deadline passes between two calls that succeed.
func TestStallPastDeadline(t *testing.T) {
	counter := newCounter()
	read := request("read", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		_, err := counter.Get(ctx, "n")
		if err == nil && ctx.Err() != nil {
			return service.Reject("the answer comes after the deadline")
		}
		return err
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{read}, Faults: oneTimeout})
}

// The repeat comes on another day, and so has another key.
func TestLateRepeat(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := job("pay", func(ctx context.Context) error { return charge(ctx, bank, time.Now().Format(time.DateOnly)) })
	check(t, test{Fakes: fakes{bank}, Jobs: jobs{pay}, Faults: oneCrash, Properties: once(bank)})
}

// The holder of the lease crashes after its charge. The other job fails, and charges in its last try.
func TestLastTry(t *testing.T) {
	l := newLeases()
	paid := service.NewTable("paid", map[string]bool{"o1": false})
	bank := service.NewExternal[int]("bank")
	pay := func(key string) func(context.Context) error {
		return func(ctx context.Context) error {
			if err := l.take(ctx); err != nil {
				return err
			}
			done, err := paid.Get(ctx, "o1")
			if done || err != nil {
				return err
			}
			return errors.Join(charge(ctx, bank, key), paid.Put(ctx, "o1", true))
		}
	}
	check(t, test{Fakes: fakes{l, paid, bank}, Jobs: jobs{request("web", pay("web")), job("cron", pay("cron"))}, Faults: oneCrash, Properties: once(bank)})
}

// Two jobs fail because the holder of the lease has crashed, and later take it over together.
func TestRaceOfFailedJobs(t *testing.T) {
	l := service.NewTable("leases", map[string]time.Time{})
	bank := service.NewExternal[int]("bank")
	hold := request("hold", func(ctx context.Context) error {
		until := time.Now().Add(30 * time.Second)
		return errors.Join(l.Insert(ctx, "l", until), l.Delete(ctx, "l"))
	})
	recover := job("recover", func(ctx context.Context) error {
		until, err := l.Get(ctx, "l")
		switch {
		case errors.Is(err, service.ErrNotFound):
			return nil
		case err != nil:
			return err
		case time.Now().Before(until):
			return errTaken
		}
		return errors.Join(l.Delete(ctx, "l"), charge(ctx, bank, ""))
	})
	check(t, test{Fakes: fakes{l, bank}, Jobs: jobs{hold, twice(recover)}, Faults: oneCrash, Properties: once(bank)})
}

// A goroutine of New removes what a job still needs after its sleep.
func TestBackgroundLoop(t *testing.T) {
	counter := newCounter()
	start := func(t testing.TB) none {
		go func() {
			for {
				select {
				case <-t.Context().Done():
					return
				case <-time.After(10 * time.Second):
					counter.Put(t.Context(), "n", 0)
				}
			}
		}()
		return none{}
	}
	keep := request("keep", func(ctx context.Context) error {
		if err := counter.Put(ctx, "n", 1); err != nil {
			return err
		}
		time.Sleep(25 * time.Second)
		n, err := counter.Get(ctx, "n")
		if err == nil && n == 0 {
			return service.Reject("the value is gone")
		}
		return err
	})
	check(t, test{New: start, Fakes: fakes{counter}, Jobs: jobs{keep}, Faults: noFault})
}

// The lock of a crashed job is never released.
func TestWaitsForEver(t *testing.T) {
	lock := service.NewFake("lock", false)
	use := job("use", func(ctx context.Context) error {
		err := service.Do(ctx, lock, "Acquire", func(held *bool) error {
			if *held {
				return service.ErrWait
			}
			*held = true
			return nil
		})
		if err != nil {
			return err
		}
		return service.Do(ctx, lock, "Release", func(held *bool) error {
			*held = false
			return nil
		})
	})
	check(t, test{Fakes: fakes{lock}, Jobs: jobs{use}, Faults: oneCrash})
}
