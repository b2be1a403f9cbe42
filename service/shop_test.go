package service_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/internal/setup"
)

type purchase struct {
	Customer, State string
	Amount          int
}

// shop has a handler with twelve calls.
type shop struct {
	orders    service.Table[string, purchase]
	customers service.Table[string, string]
	stock     service.Table[string, string]
	payments  service.Table[string, string]
	events    service.Table[string, string]
	bank      service.External[string]
	mail      service.External[string]
}

func newShop() shop {
	return shop{
		service.NewTable("orders", map[string]purchase{"o1": {"ann", "new", 10}}),
		service.NewTable("customers", map[string]string{"ann": "ann@example.com"}),
		service.NewTable("stock", map[string]string{"book": ""}),
		service.NewTable("payments", map[string]string{}),
		service.NewTable("events", map[string]string{}),
		service.NewExternal[string]("bank"),
		service.NewExternal[string]("mail"),
	}
}

func (s shop) fulfil(ctx context.Context, id string) error {
	order, err := s.orders.Get(ctx, id)
	if err != nil || order.State == "done" {
		return err
	}
	address, err := s.customers.Get(ctx, order.Customer)
	if err != nil {
		return err
	}
	reserved, err := s.stock.Get(ctx, "book")
	if err != nil || reserved != "" && reserved != id {
		return errors.Join(err, errors.New("out of stock"))
	}
	if err := s.stock.Put(ctx, "book", id); err != nil {
		return err
	}
	if err := s.payments.Put(ctx, id, "begun"); err != nil {
		return err
	}
	if _, err := s.bank.Request(ctx, "Charge", id, fmt.Sprint(order.Amount)); err != nil {
		return err
	}
	if err := s.payments.Put(ctx, id, "done"); err != nil {
		return err
	}
	if err := s.events.Put(ctx, id, "paid"); err != nil {
		return err
	}
	if _, err := s.mail.Request(ctx, "Send", id, address); err != nil {
		return err
	}
	if err := s.events.Put(ctx, id+" mail", "sent"); err != nil {
		return err
	}
	order.State = "done"
	if err := s.orders.Put(ctx, id, order); err != nil {
		return err
	}
	return s.events.Put(ctx, id+" order", "done")
}

func twelveCalls(faults service.Faults) service.Test[shop] {
	s := newShop()
	return service.Test[shop]{
		New:    func(testing.TB) shop { return s },
		Fakes:  []service.AnyFake{s.orders, s.customers, s.stock, s.payments, s.events, s.bank, s.mail},
		Jobs:   []service.Job[shop]{{Name: "fulfil o1", Times: 2, Do: func(ctx context.Context, s shop) error { return s.fulfil(ctx, "o1") }}},
		Faults: &faults,
		Properties: []model.Property{
			model.Always("charged once", func(v model.View) error {
				if n := len(s.bank.In(v).Done); n > 1 {
					return fmt.Errorf("charged %d times", n)
				}
				return nil
			}),
			model.AtEnd("done", func(v model.View) error {
				if o := s.orders.In(v)["o1"]; o.State != "done" {
					return fmt.Errorf("o1 is %s", o.State)
				}
				return nil
			}),
		},
	}
}

func TestTwelveCalls(t *testing.T) {
	longtest.Require(t)
	r, story := service.Explore(t, twelveCalls(service.Faults{Crashes: 1, Timeouts: 1}))
	t.Logf("%d states, %.1f s", r.States, r.Seconds)
	if r.Verdict != explorer.Holds || !r.Complete {
		t.Errorf("%s in %d states\n%s", r.Verdict, r.States, story)
	}
}

// A shortcut that saves no states is to be deleted. Without setup.Probing, this would take a minute.
func TestEachShortcutPays(t *testing.T) {
	longtest.Require(t)
	test := twelveCalls(service.Faults{Timeouts: 1})
	all := service.ExploreWithout(t, test, 0)
	t.Logf("with all: %d states", all.States)
	for name, off := range map[string]setup.Shortcuts{
		"merging": setup.Merging, "symmetry": setup.Symmetry, "dead strays": setup.DeadStrays,
		"local moves": setup.LocalMoves, "eager calls": setup.EagerCalls,
	} {
		r := service.ExploreWithout(t, test, off)
		t.Logf("without %s: %d states", name, r.States)
		if r.Verdict != explorer.Holds || r.States <= all.States {
			t.Errorf("without %s: %s", name, r.Verdict)
		}
	}
}
