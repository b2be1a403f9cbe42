package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// nagging has an agent that sends two messages again and again, and one that receives them.
func nagging(network model.Network) model.System {
	nag := func(n int) []model.Action[int, ticket] {
		return action(ticket{n}.Detail(), func(s int) (int, []model.Message[ticket], bool) { return s, send(2, ticket{n}), true })
	}
	sys := systemOf(model.Of(scripted[int, ticket]{actions: slices.Concat(nag(1), nag(2))}), model.Of(scripted[int, ticket]{}))
	sys.Network = network
	return sys
}

// AnyInFlight gives the report that a scan of InFlightOf gives, also beside a property that counts copies.
func TestAnyInFlight(t *testing.T) {
	isSecond := func(m model.Message[ticket]) bool { return m.Body.N == 2 }
	for _, network := range []model.Network{model.Bag, model.Set, model.Fifo, model.TCP} {
		report := func(hasSecond func(v model.View) bool) string {
			sys := nagging(network)
			isLong := func(v model.View) bool { return hasSecond(v) && len(v.InFlight()) > 4 }
			sys.Boundary = func(v model.View) bool { return !isLong(v) }
			sys.Properties = []model.Property{
				model.Always("counted", func(model.View) error { return nil }).When(hasSecond),
				model.Sometimes("long", isLong),
			}
			return render(t, explore(t, sys, explorer.Options{Depth: new(8)}))
		}
		got := report(func(v model.View) bool { return model.AnyInFlight(v, isSecond) })
		want := report(func(v model.View) bool { return slices.ContainsFunc(model.InFlightOf[ticket](v), isSecond) })
		if got != want {
			t.Errorf("%s: the report is\n%s\nwant\n%s", network, got, want)
		}
	}
}

// The result of AnyInFlight is reused for states that differ only in the numbers of copies.
func TestAnyInFlightIgnoresCopies(t *testing.T) {
	sys, calls := nagging(model.Bag), 0
	sys.Properties = []model.Property{model.Always("counted", func(model.View) error { return nil }).When(func(v model.View) bool {
		calls++
		return model.AnyInFlight(v, func(m model.Message[ticket]) bool { return m.Body.N == 2 })
	})}
	r := explore(t, sys, explorer.Options{Depth: new(60), NoReduction: true})
	if int64(calls) > r.States/10 {
		t.Errorf("the condition was evaluated %d times for %d states", calls, r.States)
	}
}
