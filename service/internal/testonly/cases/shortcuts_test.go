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

// These services are aimed at the shortcuts and bounds of the search.

func unwritten(rows service.Table[string, int]) properties {
	return always("unwritten", func(v model.View) bool { return len(rows.In(v)) == 0 })
}

// A job misbehaves only if its calls together take a certain time.
func TestDurationOfSeveralCalls(t *testing.T) {
	for _, c := range []struct {
		from, to time.Duration
		timeouts int
		delays   []time.Duration
	}{
		{30 * time.Second, 2 * time.Minute, 1, nil},
		{10 * time.Minute, 15 * time.Minute, 1, []time.Duration{11 * time.Minute}},
		{48 * time.Hour, 1000 * time.Hour, 2, nil},
	} {
		t.Run(fmt.Sprint(c.from), func(t *testing.T) {
			rows := service.NewTable("rows", map[string]int{})
			measure := func(ctx context.Context) error {
				began := time.Now()
				err := errors.Join(rows.Delete(ctx, "a"), rows.Delete(ctx, "b"))
				if took := time.Since(began); err == nil && took > c.from && took < c.to {
					return rows.Put(ctx, "slow", 1)
				}
				return err
			}
			expect(t, "unwritten", plain{
				Fakes: fakes{rows}, Jobs: jobs{job("measure", measure)}, Properties: unwritten(rows),
				Faults: &service.Faults{Timeouts: c.timeouts}, Delays: c.delays,
			})
		})
	}
}

// timerBeside is a test in which a timer fires after a delay, beside a loop with short turns.
func timerBeside(delay time.Duration, turn func(ctx context.Context, rows service.Table[string, int])) plain {
	rows := service.NewTable("rows", map[string]int{})
	start := func(t testing.TB) none {
		go func() {
			for t.Context().Err() == nil {
				turn(t.Context(), rows)
			}
		}()
		return none{}
	}
	arm := func(context.Context) error {
		time.AfterFunc(delay, func() { rows.Put(context.Background(), "late", 1) })
		return nil
	}
	return plain{New: start, Fakes: fakes{rows}, Jobs: jobs{job("arm", arm)}, Properties: unwritten(rows), Faults: &service.Faults{}}
}

func TestTimerBesideLongPoll(t *testing.T) {
	expect(t, "unwritten", timerBeside(10*time.Minute, func(ctx context.Context, rows service.Table[string, int]) {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		service.Do(ctx, rows.Fake, "Watch", func(*map[string]int) error { return service.ErrWait })
	}))
}

// Neither the checks of guesses nor the end of a replay give answers that contradict each other.
func TestAnswersAreConsistent(t *testing.T) {
	orders, items := service.NewTable("orders", map[string]int{}), service.NewTable("items", map[string]int{})
	write := func(ctx context.Context) error {
		return errors.Join(items.Put(ctx, "o1", 1), items.Put(ctx, "o1", 2), orders.Put(ctx, "o1", 2))
	}
	impossible := 0
	read := func(ctx context.Context) error {
		want, _ := orders.Get(ctx, "o1")
		got, _ := items.Get(ctx, "o1")
		if got < want {
			impossible++
		}
		return nil
	}
	holds(t, plain{Fakes: fakes{orders, items}, Jobs: jobs{job("write", write), job("read", read)}, Faults: &service.Faults{}})
	if impossible > 0 {
		t.Errorf("%d runs have seen an order without its items", impossible)
	}
}

// A job reports its progress ten times a second, without a call.
func TestTickerInJob(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	save := func(ctx context.Context) error {
		go func() {
			for ticks := time.Tick(100 * time.Millisecond); ctx.Err() == nil; {
				<-ticks
			}
		}()
		return errors.Join(rows.Put(ctx, "a", 1), rows.Put(ctx, "b", 1), rows.Put(ctx, "c", 1))
	}
	holds(t, plain{Fakes: fakes{rows}, Jobs: jobs{job("save", save)}})
}

// A lock without a time to live stays after a crash, and everybody polls for it.
func TestPollingForLostLock(t *testing.T) {
	locks := service.NewTable("locks", map[string]int{})
	work := func(ctx context.Context) error {
		err := locks.Insert(ctx, "a", 1)
		for errors.Is(err, service.ErrExists) {
			<-time.After(time.Second)
			err = locks.Insert(ctx, "a", 1)
		}
		return errors.Join(err, locks.Delete(ctx, "a"))
	}
	expect(t, "every job ends", plain{Fakes: fakes{locks}, Jobs: jobs{job("a", work), job("b", work)}})
}

func TestResultsOfJobsStayApart(t *testing.T) {
	rows := service.NewTable("rows", map[string]int{})
	lookalike := func(context.Context) error { return errors.New(service.ErrNotFound.Error()) }
	get := func(ctx context.Context) error {
		_, err := rows.Get(ctx, "a")
		return err
	}
	expect(t, "found", plain{Fakes: fakes{rows}, Jobs: jobs{job("other", lookalike), job("get", get)},
		Properties: always("found", func(v model.View) bool { return !errors.Is(service.ResultOf(v, "get").Err, service.ErrNotFound) })})
}

// The time of day matters only on a branch that is not the first, and after the input at which the clock is read.
func TestTimeOfDayOnBranch(t *testing.T) {
	unpaid := service.NewTable("unpaid", map[int]bool{0: false})
	mail := service.NewExternal[int]("mail")
	remind := func(ctx context.Context) error {
		isNight := time.Now().UTC().Hour() == 1
		isUnpaid, err := unpaid.Get(ctx, 0)
		if err == nil && isUnpaid && isNight {
			_, err = mail.Request(ctx, "Send", "", 1)
		}
		return err
	}
	bounce := func(ctx context.Context) error { return unpaid.Put(ctx, 0, true) }
	expect(t, "once", plain{Fakes: fakes{unpaid, mail}, Jobs: jobs{job("remind", remind), job("bounce", bounce)}, Properties: once(mail)})
}

// A stray has an effect only in five minutes that are chosen after it was sent.
func TestStrayInWindow(t *testing.T) {
	type auction struct {
		Opens time.Time
		Bids  int
	}
	auctions := service.NewTable("auctions", map[int]auction{0: {}})
	bidEarly := func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		auctions.Update(limited, 0, func(a *auction) error {
			if open := time.Since(a.Opens); open >= 0 && open < 5*time.Minute {
				a.Bids++
			}
			return nil
		})
		time.Sleep(10 * time.Minute)
		return auctions.Put(ctx, 0, auction{Opens: time.Now()})
	}
	expect(t, "no bid", plain{
		Fakes: fakes{auctions}, Jobs: jobs{request("bid", bidEarly)}, Faults: &service.Faults{Timeouts: 1},
		Properties: always("no bid", func(v model.View) bool { return auctions.In(v)[0].Bids == 0 }),
	})
}

// The turns of a loop look alike. If one were merged with an earlier one, the counter would grow for ever.
func TestEqualCallsInALoopEnd(t *testing.T) {
	counter := service.NewFake("counter", 0)
	count := job("count", func(ctx context.Context) error {
		for range 3 {
			service.Do(ctx, counter, "Add", func(n *int) error {
				*n++
				return nil
			})
		}
		return nil
	})
	count.Times = 3
	test := plain{Fakes: fakes{counter}, Jobs: jobs{count}, Faults: &service.Faults{}}
	test.Properties = atEnd("nine", func(v model.View) bool { return counter.In(v) == 9 })
	test.Options.MaxStates = 5000
	holds(t, test)
}
