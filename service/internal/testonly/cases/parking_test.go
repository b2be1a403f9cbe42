package cases

import (
	"context"
	"math/rand"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// reminder has a poller that sends a reminder from minute 10 to 15. The broken one does not note that it has.
func reminder(interval time.Duration, f *service.Faults, fixed bool) plain {
	due := service.NewTable("due", map[int]time.Time{})
	mail := service.NewExternal[int]("mail")
	poll := func(ctx context.Context) {
		at, err := due.Get(ctx, 0)
		if late := time.Since(at); err != nil || late < 0 || late > 5*time.Minute {
			return
		}
		mail.Request(ctx, "Send", "", 1)
		if fixed {
			due.Delete(ctx, 0)
		}
	}
	return plain{
		Fakes:      fakes{due, mail},
		Faults:     f,
		New:        background(interval, poll),
		Jobs:       jobs{job("book", func(ctx context.Context) error { return due.Put(ctx, 0, time.Now().Add(10*time.Minute)) })},
		Properties: atEnd("once", func(v model.View) bool { return len(mail.In(v).Done) == 1 }),
	}
}

func TestReminderInWindow(t *testing.T) {
	for _, interval := range []time.Duration{time.Second, time.Minute} {
		t.Run(interval.String(), func(t *testing.T) {
			twins(t, "once", func(fixed bool) plain { return reminder(interval, &service.Faults{}, fixed) })
		})
	}
}

// No property demands a reminder here, so no violation leads the search to more turns.
func TestSamplesGiveLoopsMoreTurns(t *testing.T) {
	for _, interval := range []time.Duration{time.Second, time.Minute} {
		t.Run(interval.String(), func(t *testing.T) {
			twins(t, "once", func(fixed bool) plain {
				test := reminder(interval, &service.Faults{}, fixed)
				test.Properties = once(test.Fakes[1].(service.External[int]))
				return test
			})
		})
	}
}

// backlog has a worker that removes one row in each turn. The broken one forgets the last.
func backlog(rows int, f *service.Faults, fixed bool) plain {
	left := service.NewTable("left", map[int]int{0: rows})
	poll := func(ctx context.Context) {
		if n, err := left.Get(ctx, 0); err == nil && (n > 1 || fixed && n > 0) {
			left.Put(ctx, 0, n-1)
		}
	}
	return plain{
		Fakes:      fakes{left},
		Faults:     f,
		New:        background(time.Second, poll),
		Jobs:       jobs{job("idle", func(context.Context) error { return nil })},
		Properties: atEnd("cleared", func(v model.View) bool { return left.In(v)[0] == 0 }),
	}
}

func TestBacklog(t *testing.T) {
	t.Run("no faults", func(t *testing.T) {
		twins(t, "cleared", func(fixed bool) plain { return backlog(200, &service.Faults{}, fixed) })
	})
	t.Run("a timeout", func(t *testing.T) {
		twins(t, "cleared", func(fixed bool) plain {
			test := backlog(8, &service.Faults{Timeouts: 1}, fixed)
			test.Assume.LoopTurns = 1
			return test
		})
	})
}

// longLease has workers in the background, whose heartbeats keep a lease of 30 s during 200 s of work.
func longLease(f *service.Faults) plain {
	leases := service.NewTable("leases", map[int]time.Time{0: {}})
	bank := service.NewExternal[int]("bank")
	work := func(ctx context.Context) {
		if claim(ctx, leases) != nil {
			return
		}
		beating, stop := context.WithCancel(ctx)
		every(beating, 9*time.Second, func() { leases.Put(beating, 0, time.Now().Add(30*time.Second)) })
		bank.Request(ctx, "Pay", "", 1)
		time.Sleep(200 * time.Second)
		stop()
		leases.Put(ctx, 0, time.Now().AddDate(1, 0, 0))
	}
	return plain{
		Fakes:      fakes{leases, bank},
		Faults:     f,
		New:        background(7*time.Second, work),
		Jobs:       jobs{{Name: "idle", Times: 2, Do: func(context.Context, none) error { return nil }}},
		Properties: once(bank),
	}
}

func TestParkedHeartbeat(t *testing.T) {
	holdsExcept(t, "after 8 idle or 40 busy turns", longLease(&service.Faults{}))
	expect(t, "once", longLease(&service.Faults{Timeouts: 1}))
}

// A job that gives up after many turns ends.
func TestManyTurnsOfJob(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{})
	polls := func(turns int) plain {
		return plain{Fakes: fakes{rows}, Faults: &service.Faults{}, Jobs: jobs{job("poll", func(ctx context.Context) error {
			for i := 0; i != turns; i++ {
				rows.Get(ctx, 0)
				time.Sleep(time.Second)
			}
			return nil
		})}}
	}
	holds(t, polls(300))
	if verdict := expect(t, "every job ends", polls(-1)); !strings.Contains(verdict, "a loop was held in its call") {
		t.Error("the verdict does not say that the loop was parked")
	}
}

func TestTimerBesideGoroutinesOfLoop(t *testing.T) {
	expect(t, "unwritten", timerBeside(10*time.Minute, callInGoroutine))
}

// In these exact times, no turn of the poller overlaps with the timer. With another start, one would.
func TestRaceOfPoller(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{0: 0})
	start := func(t testing.TB) none {
		ctx := t.Context()
		every(ctx, 7*time.Second, func() {
			if n, err := rows.Get(ctx, 0); err == nil {
				rows.Put(ctx, 0, n)
			}
		})
		time.AfterFunc(time.Minute, func() { rows.Put(ctx, 0, 1) })
		return none{}
	}
	expect(t, "kept", plain{
		Fakes:      fakes{rows},
		Faults:     &service.Faults{},
		New:        start,
		Jobs:       jobs{job("idle", func(context.Context) error { return nil })},
		Properties: atEnd("kept", func(v model.View) bool { return rows.In(v)[0] == 1 }),
	})
}

// counting has a loop that counts up to a number, and calls a function in each turn that does.
func counting(last int, turn func(n int), isRight func(n int) bool) plain {
	rows := service.NewTable("rows", map[int]int{0: 0})
	poll := func(ctx context.Context) {
		if n, err := rows.Get(ctx, 0); err == nil && n < last {
			turn(n)
			rows.Put(ctx, 0, n+1)
		}
	}
	return plain{
		Fakes:      fakes{rows},
		Faults:     &service.Faults{},
		New:        background(time.Second, poll),
		Jobs:       jobs{job("idle", func(context.Context) error { return nil })},
		Properties: atEnd("counted", func(v model.View) bool { return isRight(rows.In(v)[0]) }),
	}
}

// Only a patient sample gets beyond 50, and even that not to the end.
func TestFalseAlarmOfPatientSample(t *testing.T) {
	holdsExcept(t, `"counted" was violated while a loop was held`, counting(400, func(int) {}, func(n int) bool { return n < 50 || n == 400 }))
}

func TestNewHabitInAddedTurn(t *testing.T) {
	draw := func(n int) {
		if n == 29 {
			rand.Int()
		}
	}
	holds(t, counting(30, draw, func(n int) bool { return n == 30 }))
}
