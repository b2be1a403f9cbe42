// Package fakes has a broken service for each kind of move. Kept paths belong to these tests: do not change them.
package fakes

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type (
	none  struct{}
	test  = service.Test[none]
	jobs  = []service.Job[none]
	fakes = []service.AnyFake
)

var (
	noFault    = &service.Faults{}
	oneCrash   = &service.Faults{Crashes: 1}
	oneTimeout = &service.Faults{Timeouts: 1}
)

func check(t *testing.T, c test) {
	if c.New == nil {
		c.New = func(testing.TB) none { return none{} }
	}
	service.Check(t, c)
}

func job(name string, do func(context.Context) error) service.Job[none] {
	return service.Job[none]{Name: name, Do: func(ctx context.Context, _ none) error { return do(ctx) }}
}

// request is a job that nobody repeats.
func request(name string, do func(context.Context) error) service.Job[none] {
	j := job(name, do)
	j.NoRetry = true
	return j
}

func twice(j service.Job[none]) service.Job[none] {
	j.Times = 2
	return j
}

func always(name string, ok func(model.View) bool) []model.Property {
	return []model.Property{model.Always(name, asCheck(ok))}
}

func atEnd(name string, ok func(model.View) bool) []model.Property {
	return []model.Property{model.AtEnd(name, asCheck(ok))}
}

func asCheck(ok func(model.View) bool) func(model.View) error {
	return func(v model.View) error {
		if !ok(v) {
			return errors.New("it is false")
		}
		return nil
	}
}

func once(bank service.External[int]) []model.Property {
	return always("charged once", func(v model.View) bool { return len(bank.In(v).Done) <= 1 })
}

func charge(ctx context.Context, bank service.External[int], key string) error {
	_, err := bank.Request(ctx, "Charge", key, 10)
	return err
}

func newCounter() service.Table[string, int] {
	return service.NewTable("counter", map[string]int{"n": 0})
}

// increment can lose an update.
func increment(ctx context.Context, counter service.Table[string, int]) error {
	n, err := counter.Get(ctx, "n")
	if err != nil {
		return err
	}
	return counter.Put(ctx, "n", n+1)
}

// bothCount says that the counter is at least 2 once two jobs have succeeded.
func bothCount(counter service.Table[string, int], a, b string) []model.Property {
	return always("no update is lost", func(v model.View) bool {
		return !service.ResultOf(v, a).OK() || !service.ResultOf(v, b).OK() || counter.In(v)["n"] >= 2
	})
}
