package smaller

import (
	"math"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
)

// climb searches with a total cost. result gives the cost of a system, and what it lacks. A search
// is lost at a third of the total, or at once if its cost is negative. climb returns the ladder,
// and the rungs that have ended.
func climb(t *testing.T, total int64, result func(*model.System) (cost int64, lacks int)) (l *Ladder, ended []*Rung) {
	space := spaceOf(t, Sizes, func(*model.System) {})
	l = space.Ladder(2)
	for left := total; left > 0; {
		r, _ := l.Next(Start{Setting: space.Lowest(), Rank: 1})
		if r == nil {
			break
		}
		if len(r.Setting) == 0 || r.Status != Open {
			t.Fatalf("the next rung is %+v", r)
		}
		sys, err := space.System(r.Setting)
		if err != nil {
			t.Fatal(err)
		}
		r.Work, r.Lacks = result(&sys)
		r.Status = Lost
		if r.Work >= 0 && r.Work <= total/3 {
			r.Status = Measured
		}
		r.Work = min(max(0, r.Work), total/3)
		r.Spent, r.Memory = r.Work, 2*r.Work
		left -= r.Spent
		if r.HasEnded() {
			ended = append(ended, r)
		}
	}
	return l, ended
}

func includes(rungs []*Rung, want Setting) bool {
	return slices.ContainsFunc(rungs, func(r *Rung) bool { return r.Setting.Includes(want) })
}

// tenfold is a cost that a server multiplies by 10, and anything else by 2 or less.
func tenfold(sys *model.System) (cost int64, lacks int) {
	cost = int64(1+sys.Budgets[model.Crashes]) << sys.Params["calls"]
	for range sys.Params["servers"] {
		cost *= 10
	}
	return cost, 0
}

// Raising the values in turn would end with three servers and two calls.
func TestALadderTakesCheapStepsFirst(t *testing.T) {
	if _, ended := climb(t, 3*10_000, tenfold); !includes(ended, Setting{"servers": 2}) {
		t.Errorf("it has searched %v", ended)
	}
}

// A crash costs more than any other step, and so would come last.
func TestALadderFirstAddsWhatASettingLacks(t *testing.T) {
	_, ended := climb(t, 3*400, func(sys *model.System) (int64, int) {
		cost := int64(sys.Params["servers"] * sys.Params["calls"])
		if sys.Budgets[model.Crashes] > 0 {
			return 100 * cost, 0
		}
		return cost, 1
	})
	if !slices.ContainsFunc(ended, func(r *Rung) bool { return r.Lacks == 0 }) {
		t.Error("no setting with a crash was searched")
	}
}

// The space has 48 settings.
func TestALadderTakesStepsTogetherThatCostNothing(t *testing.T) {
	l, ended := climb(t, 1000, func(*model.System) (int64, int) { return 1, 0 })
	if f := l.Forecaster().Of(nil); !f.IsMeasured || f.Work != 1 || len(ended) > 12 {
		t.Errorf("after %d searches, the forecast is %+v", len(ended), f)
	}
}

// The first chain raises the calls, and then has no room for another server.
func TestALadderIncludesEverySettingThatFits(t *testing.T) {
	_, ended := climb(t, 1<<40, func(sys *model.System) (int64, int) {
		if sys.Params["servers"]*sys.Params["calls"] > 6 {
			return -1, 0
		}
		return 1 << (2 * (sys.Params["servers"] + sys.Params["calls"])), 0
	})
	for _, want := range []Setting{{"servers": 2, "calls": 3}, {"servers": 3, "calls": 2}} {
		if !includes(ended, want) {
			t.Errorf("none of %v includes %v", ended, want)
		}
	}
}

func TestAForecastFollowsFromTheCostliestPairs(t *testing.T) {
	l := spaceOf(t, Sizes, func(*model.System) {}).Ladder(2)
	add := func(servers, calls int, work int64, status Status) {
		r := l.Rung(Setting{"servers": servers, "calls": calls})
		r.Work, r.Memory, r.Status = work, 2*work, status
	}
	check := func(servers, calls int, want Forecast) {
		t.Helper()
		got := l.Forecaster().Of(Setting{"servers": servers, "calls": calls})
		if math.Round(got.Work) != want.Work || math.Round(got.Memory) != want.Memory || got.IsMeasured != want.IsMeasured {
			t.Errorf("for %d servers and %d calls, the forecast is %+v, want %+v", servers, calls, got, want)
		}
	}
	add(1, 1, 100, Measured)
	add(2, 1, 400, Measured)
	check(2, 2, Forecast{Work: 400, Memory: 800})
	check(3, 1, Forecast{Work: 1070, Memory: 2139, IsMeasured: true}) // a further step costs less than 4
	add(1, 2, 1000, Open)
	check(2, 2, Forecast{Work: 4000, Memory: 8000})
	add(1, 2, 2000, Measured)
	check(2, 2, Forecast{Work: 8000, Memory: 16000, IsMeasured: true})
	want := []Factor{{Name: "calls", From: 1, To: 2, Work: 20}}
	if got := l.Forecaster().Factors(5); !slices.Equal(got, want) {
		t.Errorf("the factors are %+v", got)
	}
}

// The second call is expensive, and the third is free.
func TestAForecastTakesTheFactorOfItsOwnStep(t *testing.T) {
	l := spaceOf(t, Sizes, func(*model.System) {}).Ladder(2)
	for calls, work := range []int64{10, 100, 100} {
		r := l.Rung(Setting{"servers": 1, "calls": calls + 1})
		r.Work, r.Status = work, Measured
	}
	r := l.Rung(Setting{"servers": 2, "calls": 1})
	r.Work, r.Status = 1000, Measured
	if got := l.Forecaster().Of(Setting{"servers": 2, "calls": 3}); math.Round(got.Work) != 10_000 {
		t.Errorf("the forecast is %+v", got)
	}
}

// Otherwise the system would seem as cheap as the unfinished setting, and take half of the work.
func TestAnUnfinishedSearchRaisesTheForecastsAboveIt(t *testing.T) {
	l := spaceOf(t, Sizes, func(*model.System) {}).Ladder(2)
	for calls, work := range []int64{10, 50} {
		r := l.Rung(Setting{"servers": 1, "calls": calls + 1, "max-crashes": 0})
		r.Work, r.Status = work, Measured
	}
	l.Rung(Setting{"servers": 2, "calls": 1}).Work = 1000
	got := l.Forecaster().Of(Setting{"servers": 2, "calls": 2})
	if math.Round(got.Work) != 5000 {
		t.Errorf("the forecast is %+v", got)
	}
}

func TestALadderEndsAboveAStartOfAnotherSpace(t *testing.T) {
	l := spaceOf(t, Sizes, func(*model.System) {}).Ladder(2)
	if r, _ := l.Next(Start{Setting: Setting{"unknown": 1}, Rank: 1}); r != nil {
		t.Errorf("the next rung is %+v", r)
	}
}
