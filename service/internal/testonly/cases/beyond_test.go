package cases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The bugs of these services need executions that the bounds leave to random executions, or rare rules.

// An update is lost if one call takes as long as two sleeps of another job.
func slowCall() plain {
	stock := service.NewTable("stock", map[string]int{"n": 0})
	increment := func(ctx context.Context) error {
		n, err := stock.Get(ctx, "n")
		if err != nil {
			return err
		}
		return stock.Put(ctx, "n", n+1)
	}
	later := func(ctx context.Context) error {
		time.Sleep(10 * time.Millisecond)
		if _, err := stock.Get(ctx, "n"); err != nil {
			return err
		}
		time.Sleep(10 * time.Millisecond)
		return increment(ctx)
	}
	return plain{
		Fakes: fakes{stock}, Jobs: jobs{request("a", increment), request("b", later)}, Faults: &service.Faults{Timeouts: 1},
		Properties: atEnd("counted", func(v model.View) bool {
			return !service.ResultOf(v, "a").OK() || !service.ResultOf(v, "b").OK() || stock.In(v)["n"] == 2
		}),
	}
}

func TestSlowCallOutlastsSleeps(t *testing.T) { expect(t, "counted", slowCall()) }

// In the complete search, retries race only after a single fault, and this lease needs two to be left behind twice.
func TestRetriesRaceAfterTwoFaults(t *testing.T) {
	test := recovery(2, false)
	test.Faults = &service.Faults{Crashes: 2}
	test.Effort = 3
	expect(t, "once", test)
}

// The consumer ends at its first error, so a message stays for ever.
func TestConsumerInBackgroundEnds(t *testing.T) {
	q := service.NewQueue("q", "m1")
	consume := func(ctx context.Context) {
		m, err := q.Receive(ctx)
		if err == nil {
			q.Delete(ctx, m.Number)
		}
	}
	expect(t, "every message is handled", plain{
		New: func(t testing.TB) none {
			go consume(t.Context())
			return none{}
		},
		Fakes: fakes{q}, Jobs: jobs{request("idle", func(context.Context) error { return nil })}, Faults: &service.Faults{Timeouts: 1},
	})
}

// The sleeper is a collector in the background, which removes an upload in two steps.
func TestSlowCallOutlastsSleepsOfNew(t *testing.T) {
	blobs := service.NewTable("blobs", map[int]string{0: ""})
	collect := func(ctx context.Context) {
		for _, step := range [][2]string{{"new", "marked"}, {"marked", "gone"}} {
			time.Sleep(10 * time.Second)
			advance(ctx, blobs, step[0], step[1])
		}
	}
	upload := func(ctx context.Context) error {
		if err := blobs.Put(ctx, 0, "new"); err != nil {
			return err
		}
		status, err := blobs.Get(ctx, 0)
		if status == "gone" {
			return service.Reject("the upload is gone")
		}
		return err
	}
	expect(t, "no response is rejected", plain{
		New: func(t testing.TB) none {
			go collect(t.Context())
			return none{}
		},
		Fakes: fakes{blobs}, Jobs: jobs{request("upload", upload)}, Faults: &service.Faults{Timeouts: 1},
	})
}

// An unpaid order expires at its third delivery, with a write that can overtake the payment.
func thirdDelivery() plain {
	q := service.NewQueue("q", "expire")
	tries := service.NewTable("tries", map[int]int{0: 0})
	orders := service.NewTable("orders", map[int]string{0: "new"})
	expire := func(ctx context.Context) error {
		try, _ := tries.Update(ctx, 0, func(n *int) error {
			*n++
			return nil
		})
		status, err := orders.Get(ctx, 0)
		switch {
		case status != "new":
			return err
		case try < 3:
			return errors.New("not paid yet")
		}
		return orders.Put(ctx, 0, "expired")
	}
	pay := func(ctx context.Context) error {
		status, err := advance(ctx, orders, "new", "paid")
		service.Respond(ctx, status)
		return err
	}
	return plain{
		Fakes: fakes{q, tries, orders}, Jobs: jobs{worker(q, expire), request("pay", pay)}, Faults: &service.Faults{},
		Properties: always("paid", func(v model.View) bool {
			return service.ResultOf(v, "pay").Response != "paid" || orders.In(v)[0] == "paid"
		}),
	}
}

func TestThirdDeliveryRaces(t *testing.T) { expect(t, "paid", thirdDelivery()) }
