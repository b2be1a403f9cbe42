package service

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
)

// oldService returns a service that charges twice. Release v0.1.0 has written the path of each to
// testdata/02006a8, so they must not change.
func oldService(name string) Test[int] {
	bank := NewExternal[string]("bank")
	row := NewFake("row", false)
	charge := func(ctx context.Context, _ int) error {
		_, err := bank.Request(ctx, "Charge", "", "10")
		return err
	}
	lock := func(ctx context.Context, busy error) error {
		return Do(ctx, row, "Lock", func(locked *bool) error {
			if *locked {
				return busy
			}
			*locked = true
			return nil
		})
	}
	test := Test[int]{
		New: func(testing.TB) int { return 0 }, Fakes: []AnyFake{bank, row}, Faults: &Faults{Timeouts: 1},
		Jobs: []Job[int]{{Name: "pay", Do: charge}},
		Properties: []model.Property{model.Always("once", func(v model.View) error {
			if len(bank.In(v).Done) > 1 {
				return errors.New("it charges twice")
			}
			return nil
		})},
	}
	job := &test.Jobs[0]
	lockAndCharge := func(ctx context.Context, _ int) error {
		if lock(ctx, ErrWait) != nil {
			return nil
		}
		return charge(ctx, 0)
	}
	switch name {
	case "acknowledgement":
		job.Do = func(ctx context.Context, _ int) error {
			_ = charge(ctx, 0)
			return nil
		}
	case "backoff":
		job.NoRetry = true
		job.Do = func(ctx context.Context, _ int) error {
			for charge(ctx, 0) != nil {
				<-time.After(time.Second) // on the clock of the search
			}
			return nil
		}
	case "goroutines":
		job.NoRetry = true
		job.Do = func(ctx context.Context, _ int) error {
			var group sync.WaitGroup
			defer group.Wait()
			group.Go(func() { _ = charge(ctx, 0) })
			if lock(ctx, nil) != nil {
				return charge(ctx, 0)
			}
			return nil
		}
	case "one-process":
		test.OneProcess = true
		test.Faults = &Faults{Crashes: 1}
		test.Jobs = append(test.Jobs, Job[int]{Name: "idle", Do: func(context.Context, int) error { return nil }})
	case "tick":
		row.Tick("expires", func(locked *bool) bool {
			was := *locked
			*locked = false
			return was
		})
		*job = Job[int]{Name: "pay", Times: 2, NoRetry: true, Do: lockAndCharge}
	case "eviction":
		cache := NewCache[string, int]("cache")
		test.Fakes = append(test.Fakes, cache)
		job.NoRetry = true
		job.Do = func(ctx context.Context, _ int) error {
			if err := errors.Join(cache.Set(ctx, "a", 1), cache.Set(ctx, "b", 1), charge(ctx, 0)); err != nil {
				return err
			}
			if n, err := Call(ctx, cache.Fake, "Peek", func(e *Entries[string, int]) (int, error) { return e.Values["a"], nil }); n == 1 || err != nil {
				return err
			}
			return charge(ctx, 0)
		}
	case "connection":
		row.OnCrash(func(locked *bool, _ string) { *locked = false })
		test.Faults = &Faults{Crashes: 1}
		job.Do = lockAndCharge
	}
	return test
}
