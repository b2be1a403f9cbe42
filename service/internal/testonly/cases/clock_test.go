package cases

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A task waits a minute, is sent, and is finished. After a crash, the clock must not be a
// minute behind.
func TestClockNeverGoesBack(t *testing.T) {
	type task struct{ Sent, Finished time.Time }
	tasks := service.NewTable("tasks", map[string]task{})
	run := func(ctx context.Context) error {
		row, err := tasks.Get(ctx, "t1")
		if errors.Is(err, service.ErrNotFound) {
			time.Sleep(time.Minute) // the user can undo meanwhile
			row.Sent = time.Now()
			err = tasks.Put(ctx, "t1", row)
		}
		if err != nil {
			return err
		}
		row.Finished = time.Now()
		return tasks.Put(ctx, "t1", row)
	}
	holds(t, plain{
		Fakes:  fakes{tasks},
		Jobs:   jobs{job("run", run)},
		Faults: &service.Faults{Crashes: 1},
		Properties: always("in order", func(v model.View) bool {
			row := tasks.In(v)["t1"]
			return row.Finished.IsZero() || !row.Finished.Before(row.Sent)
		}),
	})
}

// The idempotency key contains the time in seconds. After a crash, it is another one.
func TestKeyFromClock(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			key := fmt.Sprint("o1-", time.Now().Unix())
			if fixed {
				key = "o1"
			}
			_, err := bank.Request(ctx, "Charge", key, 10)
			return err
		}
		return plain{
			Fakes:      fakes{bank},
			Jobs:       jobs{job("pay", pay)},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// A row is claimed for 30 seconds. If the holder crashes or is slow after the payout, the next
// worker claims the row and pays again.
func TestLeaseExpires(t *testing.T) {
	type payout struct {
		Until time.Time
		Done  bool
	}
	errTaken := errors.New("taken")
	twins(t, "once", func(fixed bool) plain {
		rows := service.NewTable("payouts", map[string]payout{"p1": {}})
		bank := service.NewExternal[int]("bank")
		work := func(ctx context.Context) error {
			now := time.Now()
			key := ""
			_, err := rows.Update(ctx, "p1", func(p *payout) error {
				if p.Done || now.Before(p.Until) {
					return errTaken
				}
				p.Until = now.Add(30 * time.Second)
				return nil
			})
			if err != nil {
				return err
			}
			if fixed {
				key = "p1"
			}
			if _, err := bank.Request(ctx, "Pay", key, 10); err != nil {
				return err
			}
			return rows.Put(ctx, "p1", payout{Done: true})
		}
		return plain{
			Fakes:      fakes{rows, bank},
			Jobs:       jobs{job("a", work), job("b", work)},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// recovery is a service whose jobs repair what others have left, once a lease has expired so often.
func recovery(expiries int, fixed bool) plain {
	type lease struct {
		Until time.Time
		Term  int
	}
	errTaken := errors.New("taken")
	leases := service.NewTable("leases", map[int]lease{0: {}})
	bank := service.NewExternal[int]("bank")
	work := func(ctx context.Context) error {
		seen, err := leases.Get(ctx, 0)
		if err != nil || seen.Term > expiries {
			return err
		}
		if time.Now().Before(seen.Until) {
			return errTaken
		}
		next := lease{time.Now().Add(30 * time.Second), seen.Term + 1}
		_, err = leases.Update(ctx, 0, func(l *lease) error {
			if l.Term != seen.Term && (fixed || seen.Term < expiries) {
				return errTaken
			}
			*l = next
			return nil
		})
		if err != nil {
			return err
		}
		if seen.Term < expiries {
			return leases.Put(ctx, 0, lease{Term: expiries + 1})
		}
		_, err = bank.Request(ctx, "Repair", "", 1)
		return err
	}
	return plain{Fakes: fakes{leases, bank}, Jobs: jobs{job("a", work), job("b", work)}, Faults: &service.Faults{Crashes: 1}, Properties: once(bank)}
}

// After a crash, two retries can both see that the lease has expired, and both take it.
func TestRetriesRaceForLease(t *testing.T) {
	twins(t, "once", func(fixed bool) plain { return recovery(1, fixed) })
}

// The loser of a race for an expired lease still has its final try, so no work stays half done.
func TestLoserOfRaceTriesAgain(t *testing.T) {
	leases := service.NewTable("leases", map[int]time.Time{0: {}})
	done := service.NewTable[string, bool]("done", nil)
	ship := func(order string) service.Job[none] {
		return job(order, func(ctx context.Context) error {
			err := claim(ctx, leases)
			for _, step := range []string{"pack ", "ship "} {
				if err == nil {
					err = done.Put(ctx, step+order, true)
				}
			}
			return err
		})
	}
	holds(t, plain{
		Fakes: fakes{leases, done}, Jobs: jobs{ship("a"), ship("b")}, Faults: &service.Faults{Crashes: 1},
		Properties: atEnd("finished", func(v model.View) bool {
			steps := done.In(v)
			return steps["pack a"] == steps["ship a"] && steps["pack b"] == steps["ship b"]
		}),
	})
}

func claim(ctx context.Context, rows service.Table[int, time.Time]) error {
	now := time.Now()
	_, err := rows.Update(ctx, 0, func(until *time.Time) error {
		if now.Before(*until) {
			return errors.New("taken")
		}
		*until = now.Add(30 * time.Second)
		return nil
	})
	return err
}

// leased pays under a lease of 30 s, unless the order is older than maxAge.
func leased(maxAge time.Duration) plain {
	rows := service.NewTable("leases", map[int]time.Time{0: {}})
	bank := service.NewExternal[int]("bank")
	return plain{
		Fakes:      fakes{rows, bank},
		Faults:     &service.Faults{Crashes: 1},
		Properties: once(bank),
		Jobs: jobs{job("pay", func(ctx context.Context) error {
			if time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)) > maxAge {
				return nil
			}
			err := claim(ctx, rows)
			if err == nil {
				_, err = bank.Request(ctx, "Pay", "", 1)
			}
			return err
		})},
	}
}

// The retry must come between 30 seconds and five minutes after the first attempt.
func TestWideWindow(t *testing.T) { expect(t, "once", leased(5*time.Minute)) }

// No usual delay is between 30 and 45 seconds, so only a random execution finds this, or the search with its own delay.
func TestNarrowWindow(t *testing.T) {
	test := leased(45 * time.Second)
	expect(t, "once", test)
	test.Delays = []time.Duration{31 * time.Second}
	expect(t, "once", test)
}

// After a crash the job finds its own lease and fails. A real queue would try again later.
func TestRetryMeetsOwnLease(t *testing.T) {
	p := leased(1000 * time.Hour)
	bank := p.Fakes[1].(service.External[int])
	p.Properties = atEnd("paid", func(v model.View) bool { return len(bank.In(v).Done) > 0 })
	holds(t, p)
}

// A worker measures a call, and reports only after a further call that it was slow, in its second turn.
func TestDelayShowsOnlyLater(t *testing.T) {
	queue := service.NewQueue("queue", 1, 2)
	handled := service.NewFake("handled", 0)
	work := func(ctx context.Context) error {
		began := time.Now()
		d, err := queue.Receive(ctx)
		if err != nil {
			return err
		}
		_, err = service.CallExact(ctx, handled, "add", func(n *int) (none, error) {
			*n++
			return none{}, nil
		})
		if err != nil {
			return err
		}
		slow := time.Since(began) > 777*time.Millisecond
		queue.Delete(ctx, d.Number)
		service.Respond(ctx, slow)
		return nil
	}
	expect(t, "quick", plain{
		Fakes:      fakes{queue, handled},
		Faults:     &service.Faults{Timeouts: 1},
		Jobs:       jobs{job("worker", work)},
		Properties: always("quick", func(v model.View) bool { return service.ResultOf(v, "worker").Response != true || handled.In(v) != 2 }),
	})
}

// The key of an entry is computed again for its update. No fault is needed for the clock to read differently.
func TestReadingsOfTheClockDiffer(t *testing.T) {
	twins(t, "one entry", func(fixed bool) plain {
		rows := service.NewTable("rows", map[int64]string{})
		return plain{
			Fakes:  fakes{rows},
			Faults: &service.Faults{},
			Jobs: jobs{job("log", func(ctx context.Context) error {
				key := time.Now().UnixMicro()
				rows.Put(ctx, key, "started")
				if !fixed {
					key = time.Now().UnixMicro()
				}
				return rows.Put(ctx, key, "done")
			})},
			Properties: atEnd("one entry", func(v model.View) bool { return len(rows.In(v)) == 1 }),
		}
	})
}
