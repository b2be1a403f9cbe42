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

// A timer frees a held seat after five minutes, also if it was sold meanwhile. It happens in every run.
func TestTimerFiresAfterJobs(t *testing.T) {
	twins(t, "stays sold", func(fixed bool) plain {
		seats := service.NewTable("seats", map[string]string{"a1": "free"})
		buy := func(ctx context.Context) error {
			if err := seats.Put(ctx, "a1", "held"); err != nil {
				return err
			}
			time.AfterFunc(5*time.Minute, func() {
				seats.Update(context.WithoutCancel(ctx), "a1", func(s *string) error {
					if !fixed || *s == "held" {
						*s = "free"
					}
					return nil
				})
			})
			return seats.Put(ctx, "a1", "sold")
		}
		return plain{
			Fakes:      fakes{seats},
			Jobs:       jobs{job("buy", buy)},
			Faults:     &service.Faults{},
			Properties: atEnd("stays sold", func(v model.View) bool { return seats.In(v)["a1"] == "sold" }),
		}
	})
}

// If the bank has not answered after two seconds, a second request is sent, without a key.
func TestTimerFiresDuringCall(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			key := ""
			done := make(chan error, 2)
			if fixed {
				key = "o1"
			}
			charge := func() {
				_, err := bank.Request(ctx, "Charge", key, 10)
				done <- err
			}
			go charge()
			select {
			case err := <-done:
				return err
			case <-time.After(2 * time.Second):
				go charge()
				return <-done
			}
		}
		return plain{
			Fakes:      fakes{bank},
			Jobs:       jobs{request("pay", pay)},
			Properties: always("once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 }),
		}
	})
}

// A long poll gives up after 20 seconds. Two consumers wait for one entry, so one of them does.
func TestDeadlineEndsWait(t *testing.T) {
	list := service.NewFake("list", 1)
	pop := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		err := service.Do(ctx, list, "BLPOP", func(n *int) error {
			if *n == 0 {
				return service.ErrWait
			}
			*n--
			return nil
		})
		if errors.Is(err, context.DeadlineExceeded) {
			return nil
		}
		return err
	}
	holds(t, plain{Fakes: fakes{list}, Jobs: jobs{request("a", pop), request("b", pop)}})
}

// A call runs in a goroutine, and the caller waits for it or for the deadline. Both come at once.
func TestSelectOnDeadline(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		done := make(chan error, 1)
		go func() {
			_, err := bank.Request(ctx, "Charge", "o1", 10)
			done <- err
		}()
		select {
		case err := <-done:
			return err
		case <-ctx.Done():
			return fmt.Errorf("the bank is slow: %w", ctx.Err())
		}
	}
	holds(t, plain{
		Fakes:      fakes{bank},
		Jobs:       jobs{job("a", pay), job("b", pay)},
		Properties: atEnd("once", func(v model.View) bool { return len(bank.In(v).Done) == 1 }),
	})
}

// crons has two jobs that sleep, and then pay unless the other has. They race only if they overlap.
func crons(a, b time.Duration, f *service.Faults) plain {
	rows := service.NewTable("rows", map[int]bool{0: false})
	bank := service.NewExternal[int]("bank")
	cron := func(name string, d time.Duration) service.Job[none] {
		return request(name, func(ctx context.Context) error {
			time.Sleep(d)
			if done, err := rows.Get(ctx, 0); err != nil || done {
				return nil
			}
			if err := rows.Put(ctx, 0, true); err == nil {
				bank.Request(ctx, "Pay", "", 1)
			}
			return nil
		})
	}
	return plain{
		Fakes:      fakes{rows, bank},
		Faults:     f,
		Jobs:       jobs{cron("a", a), cron("b", b)},
		Properties: once(bank),
	}
}

func TestEqualSleeps(t *testing.T) {
	expect(t, "once", crons(time.Second, time.Second, &service.Faults{}))
}

func TestUnequalSleeps(t *testing.T) {
	expect(t, "once", crons(time.Second, 2*time.Second, &service.Faults{Timeouts: 1}))
}
