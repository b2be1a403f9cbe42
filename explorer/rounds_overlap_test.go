package explorer_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

func TestRoundsOverlapOnlyIfAllCodeIsPermitted(t *testing.T) {
	longtest.RequireOrRace(t)
	always := func(model.View) bool { return true }
	for added, add := range map[string]func(sys *model.System){
		"nothing":       func(*model.System) {},
		"an agent":      func(sys *model.System) { sys.Agents[0] = scorers(ignore, ignore).Agents[0] },
		"a property":    func(sys *model.System) { sys.Properties[0] = model.Sometimes("true", always) },
		"a boundary":    func(sys *model.System) { sys.Boundary = always },
		"an assumption": func(sys *model.System) { sys.Assumptions = []model.Assumption{{Name: "true", Holds: always}} },
		"fairness":      func(sys *model.System) { sys.Fairness = []model.Fairness{{Class: model.Move.Label}} },
		"an observer":   func(sys *model.System) { sys.Observer = model.Observe(0, func(int, model.Event) int { return 0 }) },
	} {
		var handlers overlaps
		sys := scorers(func(score) {
			if handlers.running.Add(1) > 1 {
				handlers.found.Store(true)
			}
			<-time.After(time.Millisecond) // in a bubble, all calls that can begin do so first, and the helpers are soon due
			handlers.running.Add(-1)
		}, ignore)
		sys.Properties = sys.Properties[:1]
		sys = permitted(sys)
		add(&sys)
		o := explorer.Options{Effort: 3, Aim: explorer.AimAtDeepBugs, Workers: 4}
		synctest.Test(t, func(t *testing.T) { inRounds(t.Context(), t, sys, o, func(int) {}) })
		if got := handlers.found.Load(); got != (added == "nothing") {
			t.Errorf("%s is added, and the handlers overlap: %t", added, got)
		}
	}
}
