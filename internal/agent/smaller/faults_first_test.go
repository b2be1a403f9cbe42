package smaller

import (
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// withWipes returns a space with two kinds of fault.
func withWipes(t *testing.T) *Space {
	return spaceOf(t, Sizes, func(sys *model.System) {
		sys.Wipe = []model.ID{1}
		sys.Budgets[model.Wipes] = 2
	})
}

func faultlessFloor() Setting {
	return Setting{"servers": 2, "calls": 1, "max-crashes": 0, "max-wipes": 0}
}

// measure ends the search of a rung. A fault costs far more than a size, so the price alone would put it last.
func measure(t *testing.T, space *Space, r *Rung) {
	t.Helper()
	sys, err := space.System(r.Setting)
	if err != nil {
		t.Fatal(err)
	}
	r.Status = Measured
	r.Work = 1 << (sys.Params["servers"] + sys.Params["calls"] + 6*sys.Budgets[model.Crashes] + 6*sys.Budgets[model.Wipes])
	r.Spent = r.Work
}

func TestFaultsFirstRaisesEachLackingFaultBeforeAnySize(t *testing.T) {
	for _, faultsFirst := range []bool{true, false} {
		space := withWipes(t)
		l := space.Ladder(2)
		var lacking []int // of each rung with the sizes of the floor
		for {
			// Next can also return a cheap rung of a later chain, which may raise anything.
			l.Next(Start{Setting: faultlessFloor(), Rank: 1, FaultsFirst: faultsFirst})
			r := l.Rung(l.First(l.Forecaster()))
			if r.Setting["servers"] != 2 || r.Setting["calls"] != 1 {
				break
			}
			lacking = append(lacking, space.LackingFaults(r.Setting))
			measure(t, space, r)
		}
		if slices.Contains(lacking, 0) != faultsFirst {
			t.Errorf("FaultsFirst=%t: before a size rises, the rungs lack %v kinds of fault", faultsFirst, lacking)
		}
	}
}

func TestFirstIsTheNextSettingOfTheFirstChain(t *testing.T) {
	space := withWipes(t)
	l := space.Ladder(2)
	first := Start{Setting: faultlessFloor(), Rank: 1, FaultsFirst: true}
	r, _ := l.Next(first)
	measure(t, space, r)
	r, _ = l.Next(first)
	if got := l.First(l.Forecaster()); !maps.Equal(got, r.Setting) {
		t.Errorf("with one chain, First is %v, want %v", got, r.Setting)
	}

	r.Spent = 1 << 40 // its search goes on, and any other is now cheaper
	other, _ := l.Next(first, Start{Setting: faultlessFloor().With("calls", 2), Rank: 1})
	if got := l.First(l.Forecaster()); !maps.Equal(got, r.Setting) || other == r {
		t.Errorf("while the ladder searches %v, First is %v, want %v", other.Setting, got, r.Setting)
	}

	for r != nil {
		measure(t, space, r)
		r, _ = l.Next(first)
	}
	if got := l.First(l.Forecaster()); !got.IsWhole() {
		t.Errorf("at the end, First is %v, want the system itself", got)
	}
}
