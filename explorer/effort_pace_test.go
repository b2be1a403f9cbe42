package explorer_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// One action has a thousand alternatives, of which one is possible.
func TestAnEffortChargesEveryAlternative(t *testing.T) {
	const work, leastWorkOfACall = littleWork, 1000
	digits := []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}
	calls := 0
	picky := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(scripted[int, int]{actions: action("pick", func(n int) (int, []model.Message[int], bool) {
			calls++
			return n + 1, nil, model.Choose(c, digits...)+model.Choose(c, digits...)+model.Choose(c, digits...) == 0
		})})
	})
	sys := systemOf(picky)
	sys.Properties = []model.Property{always(func(v model.View) bool { return floorOf(v) >= 0 })}
	spend(t, sys, explorer.Options{}, work, nil)
	if calls > work/leastWorkOfACall {
		t.Errorf("%d calls for a work of %d", calls, work)
	}
}

// The clock is simulated.
func TestASlowEffortWarnsEarly(t *testing.T) {
	for _, c := range []struct {
		name              string
		handler, property time.Duration
	}{
		{"slow handlers", 20 * time.Millisecond, 0},
		{"very slow handlers", 2 * time.Second, 0},
		{"a slow property", 0, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			sys := systemOf(model.Of(scripted[int, int]{actions: action("work", func(n int) (int, []model.Message[int], bool) {
				<-time.After(c.handler)
				return n + 1, nil, true
			})}))
			sys.Properties = []model.Property{always(func(v model.View) bool {
				<-time.After(c.property)
				return floorOf(v) >= 0
			})}
			var warnings []explorer.Progress
			_, err := explorer.Explore(t.Context(), sys, explorer.Options{Effort: 1, MaxTime: 30 * time.Second, Progress: func(p explorer.Progress) {
				if p.Slow != "" {
					warnings = append(warnings, p)
				}
			}})
			if err != nil || len(warnings) != 1 {
				t.Fatalf("%s: %d warnings, and the error %v", c.name, len(warnings), err)
			}
			if w := warnings[0]; w.Elapsed > 20*time.Second || !strings.Contains(w.Slow, "an effort of 1 takes about") {
				t.Errorf("%s: after %s: %s", c.name, w.Elapsed, w.Slow)
			}
		})
	}
}

// The broken twin fails at once, and is searched again after the slow search of the fixed one.
func TestATwinIsNotSlowBecauseOfTheOther(t *testing.T) {
	longtest.Require(t)
	synctest.Test(t, func(t *testing.T) {
		hasWaited := false
		twin := func(isFixed bool) explorer.Twin {
			sys := systemOf(model.Of(scripted[int, int]{actions: countTo[int](5)}))
			sys.Properties = []model.Property{always(func(v model.View) bool {
				if isFixed && !hasWaited {
					hasWaited = true
					<-time.After(11 * time.Second)
				}
				return isFixed || floorOf(v) < 3
			})}
			return explorer.Twin{System: sys}
		}
		var warnings []string
		_, err := explorer.ExploreTwins(t.Context(), twin(false), twin(true), explorer.Options{Effort: 1, Progress: func(p explorer.Progress) {
			if p.Slow != "" {
				warnings = append(warnings, p.Slow)
			}
		}})
		if err != nil || len(warnings) != 1 {
			t.Errorf("the error is %v, and the warnings are %q; want only that of the fixed twin", err, warnings)
		}
	})
}
