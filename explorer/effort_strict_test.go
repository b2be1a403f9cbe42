package explorer_test

import (
	"context"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// A proof of this system is out of reach, so only a caveat that fails the test can cause the repayment.
func TestOnlyACaveatThatFailsATestGetsTheLoanRepaid(t *testing.T) {
	longtest.RequireOrRace(t)
	algorithm := *wheelwork
	algorithm.Make = func(c model.Config) model.System {
		sys := wheelwork.Make(c)
		sys.Properties = append(sys.Properties, model.Sometimes("negative", func(v model.View) bool { return floorOf(v) < 0 }))
		return sys
	}
	sys, err := algorithm.System(model.Config{Params: map[string]int{"wheels": 20}})
	if err != nil {
		t.Fatal(err)
	}
	const unit = 4 * littleWork // with half of it, the ladder measures too little to put the proof out of reach
	spentIn := func(ctx context.Context) float64 {
		t.Helper()
		r, err := explorer.ExploreWithWork(ctx, sys, explorer.Options{Algorithm: &algorithm}, unit, nil)
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Caveats) != 1 || r.Caveats[0].Kind != explorer.CaveatUnreached {
			t.Fatalf("the caveats are %+v, want only that of the sometimes property", r.Caveats)
		}
		return r.Effort.Spent
	}

	// The last slice can go beyond the limit. The loan is up to two fifths of the effort.
	const mostUnpaid, leastRepaid = 1.05, 1.15
	accepted := []explorer.Caveat{{Kind: explorer.CaveatUnreached, Property: "negative"}}
	accepting := spentIn(pass.Terms{Accept: accepted}.With(t.Context()))
	if accepting > mostUnpaid {
		t.Errorf("a test that accepts the caveat spends %v efforts, want at most %v", accepting, mostUnpaid)
	}
	failing := spentIn(t.Context())
	if failing < leastRepaid {
		t.Errorf("a test that the caveat fails spends %v efforts, want at least %v", failing, leastRepaid)
	}
}
