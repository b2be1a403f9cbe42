package explorer_test

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// In each of these systems, a message looks dead for long, and matters after all. Wherever the reduction begins, the
// search finds what it finds without.
func TestMessagesThatOnlyLookDead(t *testing.T) {
	longtest.Require(t)
	for name, sys := range lookDead() {
		for _, sys.Network = range []model.Network{model.Bag, model.Set, model.Fifo} {
			whole := explore(t, sys, explorer.Options{NoReduction: true, KeepGoing: true, Workers: 1})
			for _, from := range []int64{4, 1, 12}[:min(3, longtest.Scale(1, 3))] {
				r := exploreReduced(t, sys, explorer.Options{KeepGoing: true}, from)
				if diff := cmp.Diff(findings(whole, whole), findings(r, whole)); diff != "" {
					t.Errorf("%s, on a %s, from %d states (-whole +reduced):\n%s", name, sys.Network, from, diff)
				}
			}
		}
	}
}

// late is the state in which the counting agents of lookDead end.
const late = 8

//tidy:long a table
func lookDead() map[string]model.System {
	// Agent 1 sends a ticket at the start, and then counts.
	counts := scripted[int, ticket]{actions: countTo[ticket](late)}
	counts.actions[0].Fair = true
	sends := counts
	sends.fresh = func(model.ID, int) (int, []model.Message[ticket]) { return 0, send(2, ticket{}) }
	refuses := reluctant{model.Of(scripted[int, ticket]{}), func(_, _ any) bool { return false }}
	wantsLate := counts
	wantsLate.receive = func(s int, _ model.Message[ticket]) (int, []model.Message[ticket]) {
		if s == late {
			return 100, nil
		}
		return s, nil
	}

	isLate := func(v model.View) bool { return model.StateOf[int](v, 1) == late }
	isQuiet := func(v model.View) bool { return isLate(v) && len(v.InFlight()) == 0 }
	isBusy := func(v model.View) bool { return isLate(v) && len(v.InFlight()) > 0 }
	isTaken := func(v model.View) bool { return model.StateOf[int](v, 2) == 100 }
	never := func(is func(model.View) bool) func(model.View) error {
		return func(v model.View) error {
			if is(v) {
				return errors.New("it is so")
			}
			return nil
		}
	}
	with := func(second model.Node, p model.Property, changes ...func(*model.System)) model.System {
		sys := systemOf(model.Of(sends), second)
		sys.Properties, sys.Budgets = []model.Property{p}, map[model.Budget]int{}
		for _, change := range changes {
			change(&sys)
		}
		return sys
	}
	crash := func(s *model.System) { s.Crash = []model.ID{2} }
	cut := func(s *model.System) { s.Budgets[model.Partitions] = 1 }
	drop := func(s *model.System) { s.Lossy, s.Budgets[model.Drops] = true, 1 }
	seeLateDrops := func(s *model.System) {
		s.Observer = model.Observe(0, func(n int, e model.Event) int {
			if n == late && e.Move.Kind == model.Drop || n < late && e.Move.Kind == model.Act {
				return n + 1
			}
			return n
		})
	}
	idle := model.Of(scripted[int, ticket]{})
	isQuietAfterCrash := func(v model.View) bool { return v.Crashed(2) && isQuiet(v) }
	return map[string]model.System{
		"a sometimes first reads the network when it is reached": with(refuses, model.Sometimes("p", isQuiet)),
		"the same, after a crash":                                with(refuses, model.Sometimes("p", isQuietAfterCrash), crash),
		"the same, with a delivery on the way":                   with(idle, model.Sometimes("p", isQuiet)),
		"an always first reads the network when it fails":        with(refuses, model.Always("p", never(isQuiet))),
		"an always reads it late, and would hold without it":     with(refuses, model.Always("p", never(isBusy)), crash),
		"a step reads it late":                                   with(refuses, model.EveryStep("p", func(_, after model.View) error { return never(isBusy)(after) })),
		"an end reads it":                                        with(idle, model.AtEnd("p", never(isBusy)), crash),
		"a run reads it late":                                    with(idle, model.Eventually("p", isQuiet), crash),
		"a run is due when it is read":                           with(idle, model.LeadsTo("p", isBusy, isQuiet), crash, cut),
		"it is wanted late":                                      with(model.Of(wantsLate), model.Sometimes("p", isTaken), cut),
		"it is wanted late, and a run needs it":                  with(model.Of(wantsLate), model.Eventually("p", isTaken)),
		"it is wanted late, and a run must avoid it":             with(model.Of(wantsLate), model.EventuallyAlways("p", func(v model.View) bool { return !isTaken(v) }), cut, crash),
		"it is refused for ever in a run":                        with(refuses, model.Eventually("p", isTaken), drop),
		"the observer sees its loss late": with(idle, model.Sometimes("p", func(v model.View) bool {
			return v.Crashed(2) && model.ObserverOf[int](v) > late
		}), drop, crash, seeLateDrops),
		"it is wanted when a countdown has expired": with(wantsAfterLease(), model.Sometimes("p", func(v model.View) bool {
			return model.StateOf[waiting](v, 2).Got
		}), cut),
	}
}

type waiting struct {
	Lease model.Countdown
	Got   bool
}

// wantsAfterLease returns an agent that ignores tickets while a long countdown runs.
func wantsAfterLease() model.Node {
	return model.Of(scripted[waiting, ticket]{
		fresh: func(model.ID, int) (s waiting, _ []model.Message[ticket]) {
			s.Lease.Start()
			return s, nil
		},
		receive: func(s waiting, _ model.Message[ticket]) (waiting, []model.Message[ticket]) {
			s.Got = !s.Lease.Running()
			return s, nil
		},
		actions: []model.Action[waiting, ticket]{model.Expiry[waiting, ticket]("end", late, func(s *waiting) *model.Countdown { return &s.Lease }, nil)},
	})
}
