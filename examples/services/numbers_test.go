package services

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type (
	counters = service.Table[string, int]
	history  = linear.History[string, int]
)

// nextNumber reads a counter and writes it, in two steps.
func nextNumber(ctx context.Context, c counters) (int, error) {
	n, err := c.Get(ctx, "invoice")
	if err != nil {
		return 0, err
	}
	return n + 1, c.Put(ctx, "invoice", n+1)
}

// Two clients record their calls and results in a fake, and a property judges that history.
func TestNumbersAreNotLinearizable(t *testing.T) {
	table := service.NewTable("counters", map[string]int{"invoice": 0})
	calls := service.NewFake("calls", history{})
	client := func(name string, id model.ID) service.Job[counters] {
		return service.Job[counters]{Name: name, NoRetry: true, Do: func(ctx context.Context, c counters) error {
			err := service.Do(ctx, calls, "Invoke", func(h *history) error { *h = h.Invoke(id, "next"); return nil }, id)
			if err != nil {
				return err
			}
			n, err := nextNumber(ctx, c)
			if err != nil {
				return err // the call stays open: it may have taken effect
			}
			return service.Do(ctx, calls, "Return", func(h *history) error { *h = h.Return(id, n); return nil }, id, n)
		}}
	}
	spec := linear.Spec[int, string, int]{Step: func(n int, _ string) (int, int) { return n + 1, n + 1 }}
	report, path := service.Explore(t, service.Test[counters]{
		New:        func(testing.TB) counters { return table },
		Fakes:      []service.AnyFake{table, calls},
		Jobs:       []service.Job[counters]{client("ann", 1), client("bob", 2)},
		Properties: []model.Property{model.Always("linearizable", func(v model.View) error { return spec.Check(calls.In(v)) })},
	})
	if report.Violation == nil || report.Violation.Property != "linearizable" {
		t.Fatalf("the lost update was not found: %s\n%s", report.Verdict, path)
	}
}
