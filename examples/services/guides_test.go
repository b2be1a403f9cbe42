package services

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The pages in docs/services quote these tests.

type prices = service.Table[string, int]

// readAfterWrite checks that a completed write is visible.
func readAfterWrite(table prices) service.Test[prices] {
	write := func(ctx context.Context, p prices) error { return p.Put(ctx, "book", 12) }
	read := func(ctx context.Context, p prices) error {
		price, err := p.Get(ctx, "book")
		if err == nil && price != 12 {
			return service.Reject("the price is still %d", price)
		}
		return err
	}
	return service.Test[prices]{
		New:   func(testing.TB) prices { return table },
		Fakes: []service.AnyFake{table},
		Jobs: []service.Job[prices]{
			{Name: "write", Times: 2, Do: write},
			{Name: "read", After: []string{"write"}, NoRetry: true, Do: read},
		},
		Properties: []model.Property{
			model.AtEnd("price updated", func(v model.View) error {
				if table.In(v)["book"] != 12 {
					return errors.New("the write is lost")
				}
				return nil
			}),
		},
	}
}

func newPrices() prices { return service.NewTable("prices", map[string]int{"book": 10}) }

func TestWiderSearch(t *testing.T) {
	longtest.Require(t)
	test := readAfterWrite(newPrices())
	test.Jobs[0].Times = 1
	test.Faults = &service.Faults{Timeouts: 1, Cancels: 1}
	test.Delays = []time.Duration{31 * time.Second}
	test.Bounds.Holds = true
	test.Assume.Settle = 49 * time.Hour
	service.Check(t, test)
}

func TestFaultsApart(t *testing.T) {
	test := readAfterWrite(newPrices())
	test.Faults = &service.Faults{Crashes: 1}
	service.Check(t, test)
	test.Faults = &service.Faults{Timeouts: 1}
	service.Check(t, test)
}

func TestTableLosesRows(t *testing.T) {
	table := newPrices()
	table.Tick("loses its rows", func(rows *map[string]int) bool {
		hasRows := len(*rows) > 0
		clear(*rows)
		return hasRows
	})
	broken := readAfterWrite(table)
	report, path := service.Explore(t, broken)
	if report.Violation == nil {
		t.Fatal("the test misses the bug")
	}
	if !strings.Contains(path, "loses its rows") {
		t.Errorf("the path lacks the fault:\n%s", path)
	}
}
