package cases

import (
	"context"
	"errors"
	"strings"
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

func TestStallWithTooManyWakeUps(t *testing.T) {
	const bound = "wakes up more than 8 times"
	if story := expectOrNames(t, bound, "no response is rejected", outlivesLease(5)); !strings.Contains(story, bound) {
		t.Error("the stall is no longer cut, so this test needs more lookups")
	}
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
