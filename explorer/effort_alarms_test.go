package explorer_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Each correct algorithm is hunted at its default size, and with two more agents if it can have them. A long run has one seed for each
// unit of CAULK_LONG.
func TestHuntsRaiseNoAlarmAboutRuns(t *testing.T) {
	longtest.Require(t)
	for _, a := range algos.All() {
		sizes := []int{0}
		if a.Agents > 0 {
			sizes = append(sizes, a.Agents+2)
		}
		for _, agents := range sizes {
			sys, err := a.System(model.Config{Agents: agents})
			sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return !p.Kind.Liveness() })
			if err != nil || a.Bug != "" || len(sys.Properties) == 0 {
				continue
			}
			for seed := range longtest.Scale[uint64](1, 1) {
				r := spend(t, sys, explorer.Options{Seed: seed}, 8*littleWork, only(schedule.Hunting))
				if r.Violation != nil || r.Effort != nil && r.Effort.Stalls != nil {
					t.Errorf("%s with %d agents and seed %d: %+v, %+v", a.Name, r.Agents, seed, r.Violation, r.Effort.Stalls)
				} else if r.Effort != nil && seed == 0 {
					t.Logf("%s with %d agents: %v", a.Name, r.Agents, r.Effort.SampledRuns)
				}
			}
		}
	}
}
