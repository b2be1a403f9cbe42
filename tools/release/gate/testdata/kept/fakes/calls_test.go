package fakes

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

func TestCrash(t *testing.T)        { checkPayment(t, 1, oneCrash) }
func TestTimeout(t *testing.T)      { checkPayment(t, 1, oneTimeout) }
func TestInterleaving(t *testing.T) { checkPayment(t, 2, noFault) }

func checkPayment(t *testing.T, times int, faults *service.Faults) {
	paid := service.NewTable("paid", map[string]bool{"o1": false})
	bank := service.NewExternal[int]("bank")
	pay := job("pay", func(ctx context.Context) error {
		done, err := paid.Get(ctx, "o1")
		if done || err != nil {
			return err
		}
		if err := charge(ctx, bank, ""); err != nil {
			return err
		}
		return paid.Put(ctx, "o1", true)
	})
	pay.Times = times
	check(t, test{Fakes: fakes{paid, bank}, Jobs: jobs{pay}, Faults: faults, Properties: once(bank)})
}

func TestCrashAndTimeout(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	check(t, test{
		Fakes: fakes{bank}, Jobs: jobs{job("pay", func(ctx context.Context) error { return charge(ctx, bank, "") })},
		Properties: always("charged at most twice", func(v model.View) bool { return len(bank.In(v).Done) <= 2 }),
	})
}

// retryAfter returns a job that charges again after some errors.
func retryAfter(bank service.External[int], isSafe func(error) bool) jobs {
	return jobs{request("pay", func(ctx context.Context) error {
		err := charge(ctx, bank, "")
		if err != nil && isSafe(err) {
			return charge(ctx, bank, "")
		}
		return err
	})}
}

func TestReset(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	isSafe := func(err error) bool { return !errors.Is(err, context.DeadlineExceeded) }
	check(t, test{Fakes: fakes{bank}, Jobs: retryAfter(bank, isSafe), Faults: oneTimeout, Properties: once(bank)})
}

func TestErrorOfFake(t *testing.T) {
	errBusy := errors.New("busy")
	bank := service.NewExternal[int]("bank")
	bank.Errors(errBusy)
	isSafe := func(err error) bool { return errors.Is(err, errBusy) }
	check(t, test{Fakes: fakes{bank}, Jobs: retryAfter(bank, isSafe), Faults: oneTimeout, Properties: once(bank)})
}

// The job handles every failed call, so only the loss of its acknowledgement repeats it.
func TestLostAcknowledgement(t *testing.T) {
	counter := newCounter()
	count := job("count", func(ctx context.Context) error {
		if increment(ctx, counter) != nil {
			counter.Put(ctx, "failed", 1)
		}
		return nil
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{count}, Faults: oneTimeout,
		Properties: always("counted once", func(v model.View) bool { return counter.In(v)["n"] <= 1 })})
}

func TestStray(t *testing.T) {
	counter := newCounter()
	set := request("set", func(ctx context.Context) error {
		if counter.Put(ctx, "n", 1) != nil {
			return counter.Put(ctx, "n", 2)
		}
		return errors.Join(counter.Put(ctx, "done", 1), counter.Put(ctx, "n", 2))
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{set}, Faults: oneTimeout,
		Properties: atEnd("the last write stays", func(v model.View) bool {
			return !service.ResultOf(v, "set").OK() || counter.In(v)["n"] == 2
		})})
}

func TestStrayOfCrash(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := job("pay", func(ctx context.Context) error {
		n, err := service.Call(ctx, bank.Fake, "Count", func(e *service.Effects[int]) (int, error) { return len(e.Done), nil })
		if n > 0 || err != nil {
			return err
		}
		return charge(ctx, bank, "")
	})
	check(t, test{Fakes: fakes{bank}, Jobs: jobs{pay}, Faults: oneCrash, Properties: once(bank)})
}

func TestCancel(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := request("pay", func(ctx context.Context) error { return charge(ctx, bank, "") })
	check(t, test{Fakes: fakes{bank}, Jobs: jobs{pay}, Faults: &service.Faults{Cancels: 1},
		Properties: always("a failure charges nothing", func(v model.View) bool {
			return service.ResultOf(v, "pay").Err == nil || len(bank.In(v).Done) == 0
		})})
}

// Two goroutines make calls with the same text, so their moves have numbers. The later call acts first.
func TestEqualCalls(t *testing.T) {
	counter := newCounter()
	set := func(ctx context.Context, to int) error {
		_, err := counter.Update(ctx, "n", func(n *int) error {
			*n = to
			return nil
		})
		return err
	}
	write := request("write", func(ctx context.Context) error {
		results := make(chan error, 1)
		go func() { results <- set(ctx, 2) }()
		return errors.Join(set(ctx, 1), <-results)
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{write}, Faults: noFault,
		Properties: atEnd("the last write stays", func(v model.View) bool { return counter.In(v)["n"] == 2 })})
}

func TestEviction(t *testing.T) {
	seen := service.NewCache[string, bool]("seen")
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context) error {
		_, _, found, err := seen.Get(ctx, "o1")
		if found || err != nil {
			return err
		}
		return errors.Join(seen.Set(ctx, "o1", true), charge(ctx, bank, ""))
	}
	again := request("again", pay)
	again.After = []string{"pay"}
	check(t, test{Fakes: fakes{seen, bank}, Jobs: jobs{request("pay", pay), again}, Faults: oneTimeout, Properties: once(bank)})
}

func TestTick(t *testing.T) {
	leader := service.NewFake("leader", "a").Tick("fails over", func(name *string) bool {
		*name += "'"
		return true
	})
	read := func(ctx context.Context) (string, error) {
		return service.Call(ctx, leader, "Name", func(name *string) (string, error) { return *name, nil })
	}
	compare := request("compare", func(ctx context.Context) error {
		before, err1 := read(ctx)
		after, err2 := read(ctx)
		if err := errors.Join(err1, err2); err != nil || before == after {
			return err
		}
		return service.Reject("the leader has changed")
	})
	check(t, test{Fakes: fakes{leader}, Jobs: jobs{compare}, Faults: oneTimeout})
}

func TestConflict(t *testing.T) {
	db := service.NewFake("db", map[string]int{"n": 0})
	bank := service.NewExternal[int]("bank")
	pay := job("pay", func(ctx context.Context) error {
		tx, err := service.Begin(ctx, db, service.Snapshot)
		if err != nil {
			return err
		}
		tx.Data["n"]++
		if err := charge(ctx, bank, ""); err != nil {
			return err
		}
		return tx.Commit(ctx)
	})
	check(t, test{Fakes: fakes{db, bank}, Jobs: jobs{twice(pay)}, Faults: noFault,
		Properties: always("a charge for each job", func(v model.View) bool { return len(bank.In(v).Done) <= 2 })})
}

// The crash of one process ends both jobs, and loses their memory.
func TestOneProcess(t *testing.T) {
	bank := service.NewExternal[int]("bank")
	pay := func(ctx context.Context, charged *bool) error {
		if *charged {
			return nil
		}
		*charged = true
		return charge(ctx, bank, "")
	}
	service.Check(t, service.Test[*bool]{
		New:   func(testing.TB) *bool { return new(bool) },
		Fakes: fakes{bank}, Jobs: []service.Job[*bool]{{Name: "pay", Times: 2, Do: pay}},
		OneProcess: true, Faults: oneCrash, Properties: once(bank),
	})
}

func TestPanic(t *testing.T) {
	counter := newCounter()
	count := request("count", func(ctx context.Context) error {
		if err := increment(ctx, counter); err != nil {
			panic(err)
		}
		return nil
	})
	check(t, test{Fakes: fakes{counter}, Jobs: jobs{count}, Faults: oneTimeout})
}

func TestHTTP(t *testing.T) {
	bank := httpfake.New("bank", 0, func(charges *int) http.Handler {
		return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { *charges++ })
	})
	pay := request("pay", func(ctx context.Context) error {
		for {
			q, _ := http.NewRequestWithContext(ctx, "POST", "http://bank.example/charges", nil)
			r, err := (&http.Client{Transport: bank}).Do(q)
			if err != nil {
				return err
			}
			r.Body.Close()
			if r.StatusCode != http.StatusBadGateway {
				return nil
			}
		}
	})
	check(t, test{Fakes: fakes{bank}, Jobs: jobs{pay}, Faults: oneTimeout,
		Properties: always("charged once", func(v model.View) bool { return bank.In(v) <= 1 })})
}

// The server ends the session that holds the lock, and its client goes on.
func TestLostSession(t *testing.T) {
	lock := service.NewFake("lock", "")
	counter := newCounter()
	count := request("count", func(ctx context.Context) error {
		session := service.NewSession(ctx, lock, func(holder *string, name string, _ service.Clock) error {
			if *holder == name {
				*holder = ""
			}
			return nil
		})
		defer session.Close()
		name := session.Name()
		acquire := func(holder *string, _ service.Clock) (bool, error) {
			if *holder != "" {
				return false, service.ErrWait
			}
			*holder = name
			return true, nil
		}
		if _, err := (service.Command[string, bool]{Name: "acquire", Session: session, Do: acquire}).Send(ctx, lock); err != nil {
			return err
		}
		return increment(ctx, counter)
	})
	check(t, test{Fakes: fakes{lock, counter}, Jobs: jobs{twice(count)}, Faults: oneTimeout, Properties: bothCount(counter, "count #1", "count #2")})
}
