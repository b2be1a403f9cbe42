package explorer_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// Fair runs are one of three orders, so a hunt that makes nothing else makes about three times as many.
func TestLaterHuntsMakeOnlyFairRunsIfOnlyLivenessIsOpen(t *testing.T) {
	longtest.RequireOrRace(t)
	runsWith := func(others ...model.Property) int64 {
		t.Helper()
		sys := replication(3, true)
		sys.Properties = append(sys.Properties, others...)
		r, err := explorer.ExploreInHunts(t.Context(), sys, explorer.Options{}, 2, littleWork)
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != explorer.Incomplete || r.Effort.SampledRuns["all have all"] == 0 {
			t.Fatalf("%s, with %+v", r.Verdict, r.Effort)
		}
		return r.Effort.SampledRuns["all have all"]
	}
	isNegative := func(v model.View) bool { return model.StateOf[int](v, 2) < 0 }
	alone := runsWith()
	for _, open := range []model.Property{
		model.Always("an always property", func(v model.View) error { return errorIf(isNegative(v)) }),
		model.Sometimes("an unreached sometimes property", isNegative),
	} {
		shared := runsWith(open)
		if alone < 2*shared {
			t.Errorf("the hunts make %d fair runs, and %d beside %s; want at most half as many there", alone, shared, open.Name)
		}
	}
}
