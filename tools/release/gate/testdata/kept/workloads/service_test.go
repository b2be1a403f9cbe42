package workloads

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

var errSoldOut = errors.New("sold out")

// Two buyers read the stock and then write it. The name of the table has two spaces in a row, and letters beyond ASCII.
func TestLastSeat(t *testing.T) {
	seats := service.NewTable("freie  Plätze", map[string]int{"row 1": 1})
	tickets := service.NewExternal[int]("tickets")
	buy := func(ctx context.Context) error {
		left, err := seats.Get(ctx, "row 1")
		if err != nil {
			return err
		}
		if left == 0 {
			return errSoldOut
		}
		if _, err := tickets.Request(ctx, "Print", "", left); err != nil {
			return err
		}
		return seats.Put(ctx, "row 1", left-1)
	}
	service.Check(t, service.Test[struct{}]{
		New:    func(testing.TB) struct{} { return struct{}{} },
		Fakes:  []service.AnyFake{seats, tickets},
		Faults: &service.Faults{Crashes: 1},
		Jobs: []service.Job[struct{}]{{Name: "buy", Do: func(ctx context.Context, _ struct{}) error {
			if err := buy(ctx); !errors.Is(err, errSoldOut) {
				return err
			}
			return nil
		}}},
		Properties: []model.Property{model.Always("one ticket", func(v model.View) error {
			if n := len(tickets.In(v).Done); n > 1 {
				return fmt.Errorf("%d tickets", n)
			}
			return nil
		})},
	})
}
