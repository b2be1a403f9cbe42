package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// BenchmarkFeatures measures what a feature costs the engine. Each is added to two-phase commit with 8
// managers in a way that changes no count.
func BenchmarkFeatures(b *testing.B) {
	const states = 1_745_408
	for _, c := range []struct {
		name string
		add  func(s *model.System)
	}{
		{"none", func(*model.System) {}},
		{"budget", func(s *model.System) { s.Crash, s.Budgets = []model.ID{1}, map[model.Budget]int{model.Crashes: 0} }},
		{"observer", func(s *model.System) { s.Observer = model.Observe(0, func(int, model.Event) int { return 0 }, 1, 2) }},
		{"step property", func(s *model.System) {
			s.Properties = append(s.Properties, model.EveryStep("reads two agents", func(before, after model.View) error {
				_, _ = before.State(1), after.State(2)
				return nil
			}))
		}},
		{"listed moves", func(s *model.System) { // as in a sparse layout, but also without sleep sets
			s.Assumptions = []model.Assumption{{Name: "nothing", Holds: func(model.View) bool { return true }}}
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			sys := made(b, "twophase", model.Config{Params: map[string]int{"managers": 8}})
			c.add(&sys)
			for b.Loop() {
				r, err := explorer.Explore(b.Context(), sys, explorer.Options{Workers: 1, NoReduction: true})
				if err != nil || r.States != states {
					b.Fatalf("%+v, %v", r, err)
				}
			}
			b.ReportMetric(states*float64(b.N)/b.Elapsed().Seconds(), "states/s")
		})
	}
}
