package cases

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The bugs of these services need executions that the rules leave out. The verdict must name them.

// An update is lost if one call takes as long as two sleeps of another job.
func TestSlowCallOutlastsSleeps(t *testing.T) {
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
	test := plain{
		Fakes: fakes{stock}, Jobs: jobs{request("a", increment), request("b", later)}, Faults: &service.Faults{Timeouts: 1},
		Properties: atEnd("counted", func(v model.View) bool {
			return !service.ResultOf(v, "a").OK() || !service.ResultOf(v, "b").OK() || stock.In(v)["n"] == 2
		}),
	}
	expectOrNames(t, "outlasts several sleeps", "counted", test)
	test.Faults.Timeouts = 2
	expect(t, "counted", test)
}

// Retries race only after a single fault, and this lease needs two to be left behind twice.
func TestRetriesRaceAfterTwoFaults(t *testing.T) {
	test := recovery(2, false)
	test.Faults = &service.Faults{Crashes: 2}
	expectOrNames(t, "one race of such jobs", "once", test)
}

// A server can still apply a write that has waited for a lock, after its caller has reported a failure.
func TestWaitingWriteOutlivesCaller(t *testing.T) {
	type seat struct{ Locked, Booked bool }
	db := service.NewFake("db", seat{Locked: true})
	migrate := func(ctx context.Context) error {
		time.Sleep(10 * time.Second)
		return service.Do(ctx, db, "Unlock", func(s *seat) error {
			s.Locked = false
			return nil
		})
	}
	book := func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		err := service.Do(limited, db, "Book", func(s *seat) error {
			if s.Locked {
				return service.ErrWait
			}
			s.Booked = true
			return nil
		})
		service.Respond(ctx, err == nil)
		return nil
	}
	expectOrNames(t, "has waited at its fake", "refused", plain{
		Fakes: fakes{db}, Jobs: jobs{request("migrate", migrate), request("book", book)}, Faults: &service.Faults{},
		Properties: atEnd("refused", func(v model.View) bool { return service.ResultOf(v, "book").Response == true || !db.In(v).Booked }),
	})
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
	expectOrNames(t, "whether the goroutines of New handle every message", "every message is handled", plain{
		New: func(t testing.TB) none {
			go consume(t.Context())
			return none{}
		},
		Fakes: fakes{q}, Jobs: jobs{request("idle", func(context.Context) error { return nil })}, Faults: &service.Faults{Timeouts: 1},
	})
}
