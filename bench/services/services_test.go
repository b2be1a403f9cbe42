// Package services measures what it costs to check a service: see docs/figures.md. It uses only the API of
// the first release with package service, so it runs on that, too.
//
// service.Explore needs a *testing.T, so the benchmark has the form of a test. It asserts no times.
package services

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

var large = flag.Bool("large", false, "also run the cases with several workers and faults; select one with -run")

// A case is called HANDLER-wWORKERS-fCRASHES TIMEOUTS, such as twelve-w2-f11.
func TestScale(t *testing.T) {
	longtest.Require(t)
	for _, h := range handlers {
		for workers := 1; workers <= 3; workers++ {
			for n := range 3 {
				if !*large && (workers > 1 || n > 0) {
					continue
				}
				t.Run(fmt.Sprintf("%s-w%d-f%d%d", h.name, workers, n, n), func(t *testing.T) {
					want := explorer.Holds
					if h.broken && n > 0 {
						want = explorer.Violated
					}
					r, story := service.Explore(t, h.test(workers, service.Faults{Crashes: n, Timeouts: n}))
					t.Logf("%s, %d states, %d MB\n%s", r.Verdict, r.States, r.PeakMemoryBytes>>20, story)
					if r.Verdict != want {
						t.Errorf("want %s", want)
					}
				})
			}
		}
	}
}

type handler struct {
	name     string
	do       func(c *steps, s shop, id string)
	mutex    bool // one process, and a mutex around the handler
	distinct bool // each worker has an order of its own
	broken   bool
}

var handlers = []handler{
	{name: "payment", do: payment},
	{name: "twelve", do: twelve},
	{name: "thirty", do: thirty},
	{name: "stamped", do: stamped},
	{name: "closure", do: closure},
	{name: "deadline", do: deadline},
	{name: "distinct", do: twelve, distinct: true},
	{name: "mutex3", do: payment, mutex: true},
	{name: "mutex12", do: twelve, mutex: true},
	{name: "bug", do: twice, broken: true},
}

func (h handler) test(workers int, faults service.Faults) service.Test[shop] {
	empty := func(name string) table { return service.NewTable(name, map[string]string{}) }
	s := shop{
		orders: empty("orders"), stock: empty("stock"), payments: empty("payments"), events: empty("events"),
		customers: service.NewTable("customers", map[string]string{"ann": "ann@example.com"}),
		bank:      service.NewExternal[string]("bank"), mail: service.NewExternal[string]("mail"),
	}
	job := func(id string, times int) service.Job[shop] {
		return service.Job[shop]{Name: id, Times: times, Do: func(ctx context.Context, s shop) error {
			if h.mutex {
				s.mu.Lock()
				defer s.mu.Unlock()
			}
			c := &steps{ctx: ctx}
			h.do(c, s, id)
			return c.err
		}}
	}
	jobs := []service.Job[shop]{job("o1", workers)}
	if h.distinct {
		jobs = []service.Job[shop]{job("o1", 1), job("o2", 1), job("o3", 1)}[:workers]
	}
	return service.Test[shop]{
		New: func(testing.TB) shop {
			s := s
			s.mu = new(sync.Mutex)
			return s
		},
		Fakes: []service.AnyFake{s.orders, s.customers, s.stock, s.payments, s.events, s.bank, s.mail},
		Jobs:  jobs, Faults: &faults, OneProcess: h.mutex,
		Properties: []model.Property{
			model.Always("charged once", func(v model.View) error {
				seen := map[string]bool{}
				for _, id := range s.bank.In(v).Done {
					if seen[id] {
						return errors.New(id + " is charged twice")
					}
					seen[id] = true
				}
				return nil
			}),
			model.AtEnd("done", func(v model.View) error {
				if s.orders.In(v)["o1"] != "done" {
					return errors.New("o1 is not done")
				}
				return nil
			}),
		},
	}
}
