package explorer_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// wheelwork has four states for each of its wheels. Its property reads the network, so only a
// search breadth first can prove it. Only the largest size reaches its sometimes property.
var wheelwork = &model.Algorithm{
	Name:   "wheelwork",
	Params: []model.Param{{Name: "wheels", Default: 8, Min: 4, Max: 20, IsSize: true}},
	Make: func(c model.Config) model.System {
		sys := withWheels(systemOf(producer(1), remembering()), c.Params["wheels"])
		sys.Properties = []model.Property{model.Always("few", func(v model.View) error { return errorIf(len(v.InFlight()) > 1) })}
		sys.Properties = append(sys.Properties, model.Sometimes("all wheels", func(v model.View) bool { return len(v.Population()) == 22 }))
		return sys
	},
}

func TestTheNextStepEndsWithinItsForecast(t *testing.T) {
	const unit = 4 * littleWork
	search := func(wheels int, o explorer.Options) *explorer.Report {
		sys, err := wheelwork.System(model.Config{Params: map[string]int{"wheels": wheels}})
		if err != nil {
			t.Fatal(err)
		}
		o.Algorithm = wheelwork
		return spend(t, sys, o, unit, nil)
	}
	r := search(20, explorer.Options{})
	e := r.Effort
	if len(e.Factors) != 1 || e.Factors[0].Name != "wheels" || strings.Contains(r.Properties[0].WhyOpen, "it has met") {
		t.Fatalf("the factors are %+v, and the reason is %q", e.Factors, r.Properties[0].WhyOpen)
	}
	step := e.Remedy
	if step.Forecast == nil || step.Forecast.MemoryBytes == 0 {
		t.Fatalf("the remedy is %+v, after %+v", step, e.Smaller)
	}
	isProved := func(s explorer.SmallerSetting) bool { return s.Lowered["wheels"] >= step.Lowered["wheels"] }
	if slices.ContainsFunc(e.Smaller, isProved) || e.Smaller[0].ProvedBy != "breadth first" {
		t.Errorf("the step is %v, after %+v", step.Lowered, e.Smaller)
	}
	next := search(step.Lowered["wheels"], explorer.Options{Effort: step.Forecast.Effort, Aim: explorer.AimAtHolds, Properties: step.Forecast.Properties})
	if next.Verdict != explorer.Holds {
		t.Errorf("with %v and an effort of %d, the verdict is %s", step.Lowered, step.Forecast.Effort, next.Verdict)
	}
}

func TestALargerEffortSearchesTheSameSmallerSettingsFirst(t *testing.T) {
	sys, err := wheelwork.System(model.Config{Params: map[string]int{"wheels": 20}})
	if err != nil {
		t.Fatal(err)
	}
	small := spend(t, sys, explorer.Options{Algorithm: wheelwork}, littleWork, nil).Effort.Smaller
	large := spend(t, sys, explorer.Options{Algorithm: wheelwork, Effort: 4}, littleWork, nil).Effort.Smaller
	isSame := func(a, b explorer.SmallerSetting) bool {
		return maps.Equal(a.Lowered, b.Lowered) && a.Efforts == b.Efforts
	}
	if len(small) == 0 || len(large) <= len(small) || !slices.EqualFunc(small, large[:len(small)], isSame) {
		t.Errorf("an effort of 1 has %+v, and one of 4 has %+v", small, large)
	}
}
