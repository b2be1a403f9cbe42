package cases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func every(ctx context.Context, d time.Duration, f func()) {
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(d):
				f()
			}
		}
	}()
}

func background(d time.Duration, f func(context.Context)) func(testing.TB) none {
	return func(t testing.TB) none {
		every(t.Context(), d, func() { f(t.Context()) })
		return none{}
	}
}

// One job polls every second until another has finished.
func TestPollUntilDone(t *testing.T) {
	exports := service.NewTable("exports", map[string]string{"e1": "running"})
	wait := func(ctx context.Context) error {
		for {
			if status, err := exports.Get(ctx, "e1"); err != nil || status == "done" {
				return err
			}
			time.Sleep(time.Second)
		}
	}
	finish := func(ctx context.Context) error { return exports.Put(ctx, "e1", "done") }
	holds(t, plain{
		Fakes:  fakes{exports},
		Jobs:   jobs{job("wait", wait), job("finish", finish)},
		Faults: &service.Faults{},
	})
}

func TestSilentTicker(t *testing.T) {
	p := payment(true)
	p.New = background(10*time.Second, func(context.Context) {})
	p.Faults = &service.Faults{Crashes: 1}
	holds(t, p)
}

func TestLeaseBesidePoller(t *testing.T) {
	p := leased(time.Hour)
	flags := service.NewTable("flags", map[int]int{})
	p.Fakes = append(p.Fakes, flags)
	p.New = background(time.Second, func(ctx context.Context) { flags.Get(ctx, 0) })
	expect(t, "once", p)
}

// The holder renews its lease, with a deadline on each call. Only a pause lets the second one in.
func heartbeat(f *service.Faults) plain {
	rows := service.NewTable("leases", map[int]time.Time{0: {}})
	inside := service.NewTable("inside", map[string]bool{})
	work := func(name string, after time.Duration) service.Job[none] {
		return request(name, func(ctx context.Context) error {
			time.Sleep(after)
			if err := claim(ctx, rows); err != nil {
				return nil
			}
			every(ctx, 10*time.Second, func() {
				ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
				defer cancel()
				rows.Put(ctx, 0, time.Now().Add(30*time.Second))
			})
			time.Sleep(45 * time.Second)
			return inside.Put(ctx, name, true)
		})
	}
	return plain{
		Fakes:      fakes{rows, inside},
		Faults:     f,
		Jobs:       jobs{work("a", 0), work("b", 35*time.Second)},
		Properties: always("one", func(v model.View) bool { return len(inside.In(v)) < 2 }),
	}
}

func TestHeartbeat(t *testing.T) {
	holds(t, heartbeat(&service.Faults{}))
	expect(t, "one", heartbeat(&service.Faults{Timeouts: 1}))
}

func TestRelayForEver(t *testing.T) {
	outbox := service.NewTable("outbox", map[int]int{})
	bank := service.NewExternal[int]("bank")
	holdsExcept(t, "a loop does nothing new", plain{
		Fakes:  fakes{outbox, bank},
		Faults: &service.Faults{Crashes: 1},
		Jobs:   jobs{job("put", func(ctx context.Context) error { return outbox.Put(ctx, 0, 1) })},
		New: background(time.Second, func(ctx context.Context) {
			if _, err := outbox.Get(ctx, 0); err == nil {
				if _, err := bank.Request(ctx, "Pay", "k", 1); err == nil {
					outbox.Delete(ctx, 0)
				}
			}
		}),
		Properties: atEnd("paid", func(v model.View) bool { return len(bank.In(v).Done) == 1 }),
	})
}

func TestFlushBesidePoller(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{})
	holds(t, plain{
		Fakes:  fakes{rows},
		Faults: &service.Faults{},
		New:    background(time.Second, func(ctx context.Context) { rows.Get(ctx, 9) }),
		Jobs: jobs{job("view", func(ctx context.Context) error {
			time.AfterFunc(5*time.Minute, func() { rows.Put(context.WithoutCancel(ctx), 0, 1) })
			return nil
		})},
		Properties: atEnd("written", func(v model.View) bool { return len(rows.In(v)) == 1 }),
	})
}

func TestQueueLeaseBesidePoller(t *testing.T) {
	q := service.NewQueue("q", 1)
	rows := service.NewTable("leases", map[int]time.Time{0: {}})
	holdsExcept(t, "as on random paths", plain{
		Fakes:  fakes{q, rows},
		Faults: &service.Faults{Crashes: 1},
		New:    background(100*time.Millisecond, func(ctx context.Context) { rows.Get(ctx, 9) }),
		Jobs: jobs{job("worker", func(ctx context.Context) error {
			m, err := q.Receive(ctx)
			if err == nil {
				err = claim(ctx, rows)
				if err == nil {
					err = q.Delete(ctx, m.Number)
				}
			}
			return err
		})},
	})
}

// A background loop that writes each second is never idle, but must not keep a timer from firing.
func TestFlushBesideWriter(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{})
	beats := service.NewTable("beats", map[int]time.Time{})
	holds(t, plain{
		Fakes:  fakes{rows, beats},
		Faults: &service.Faults{},
		New:    background(time.Second, func(ctx context.Context) { beats.Put(ctx, 0, time.Now()) }),
		Jobs: jobs{job("view", func(ctx context.Context) error {
			time.AfterFunc(5*time.Minute, func() { rows.Put(context.WithoutCancel(ctx), 0, 1) })
			return nil
		})},
		Properties: atEnd("written", func(v model.View) bool { return len(rows.In(v)) == 1 }),
	})
}

// A transaction conflicts with a write that its own job makes outside of it, in every attempt.
func TestEndlessConflicts(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{"n": 0})
	count := func(ctx context.Context) error {
		tx, err := service.Begin(ctx, rows.Fake, service.Snapshot)
		if err != nil {
			return err
		}
		tx.Data["n"]++
		if err := rows.Put(ctx, "n", tx.Data["n"]); err != nil {
			return err
		}
		return tx.Commit(ctx)
	}
	t.Run("repeated", func(t *testing.T) {
		expect(t, "every job ends", plain{Fakes: fakes{rows}, Jobs: jobs{job("count", count)}})
	})
	t.Run("loop", func(t *testing.T) {
		loop := func(ctx context.Context) error {
			for {
				if err := count(ctx); !errors.Is(err, service.ErrConflict) {
					return err
				}
			}
		}
		expect(t, "every job ends", plain{Fakes: fakes{rows}, Jobs: jobs{job("count", loop)}})
	})
}
