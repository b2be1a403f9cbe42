package algos_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// A violation with a lower size counts as one of the algorithm. So if a search finds none with the defaults, without and with the
// usual faults, it must find none with any lower value of a size, nor with the lowest of all.
func TestLowerSizesAreCorrect(t *testing.T) {
	longtest.Require(t)
	for _, a := range algos.All() {
		var lower []map[string]int
		lowest := map[string]int{}
		for _, p := range a.Params {
			for n := p.Min; p.IsSize && n < p.Default; n++ {
				lower, lowest[p.Name] = append(lower, map[string]int{p.Name: n}), p.Min
			}
		}
		if a.Bug != "" || len(lower) == 0 {
			continue
		}
		if len(lowest) > 1 {
			lower = append(lower, maps.Clone(lowest))
		}
		for _, faults := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s faults=%t", a.Name, faults), func(t *testing.T) {
				t.Parallel()
				if violationWith(t, &a, nil, faults) != nil && faults { // it does not tolerate them
					return
				}
				for _, params := range lower {
					if v := violationWith(t, &a, params, faults); v != nil {
						t.Errorf("with %v, %q is violated: %s", params, v.Property, v.Reason)
					}
				}
			})
		}
	}
}

func violationWith(t *testing.T, a *model.Algorithm, params map[string]int, faults bool) *explorer.Violation {
	sys, err := a.System(model.Config{Params: params})
	if err != nil {
		t.Fatal(err)
	}
	if faults {
		sys = sys.WithFaults()
	}
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{MaxStates: int64(longtest.Scale(0, 20_000)), CheapLabels: true})
	if err != nil {
		t.Fatal(err)
	}
	return r.Violation
}
