package explorer_test

import (
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// withSlowProgress returns options whose Progress takes a second of a simulated clock. So once it
// has been called, it is always due.
func withSlowProgress(o explorer.Options, see func(explorer.Progress)) explorer.Options {
	o.Workers = 1
	o.HandlerTime = 1000 * time.Hour // a watchdog that waits for its lock would stop the clock
	o.Progress = func(p explorer.Progress) {
		see(p)
		<-time.After(time.Second)
	}
	return o
}

// slowToStart returns a system that counts up to a number, and whose first move takes a second.
func slowToStart(last int, p model.Property) model.System {
	wait := sync.OnceFunc(func() { <-time.After(time.Second) })
	count := action("count", func(n int) (int, []model.Message[int], bool) {
		wait()
		return n + 1, nil, n < last
	})
	count[0].Fair = true
	sys := systemOf(model.Of(scripted[int, int]{actions: count}))
	sys.Properties = []model.Property{p}
	return sys
}

// neverEnding returns a system that counts for ever, and must stay below a number.
func neverEnding(limit int) model.System {
	return slowToStart(math.MaxInt, always(func(v model.View) bool { return floorOf(v) < limit }))
}

func TestProgressCountsAsTheReportDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last explorer.Progress
		o := withSlowProgress(explorer.Options{Aim: explorer.AimAtViolated}, func(p explorer.Progress) { last = p })
		r := spend(t, neverEnding(math.MaxInt), o, littleWork, nil)
		if math.Abs(last.EffortSpent-r.Effort.Spent) > 0.2 || r.Effort.Spent < 3 || last.Spent > 1 {
			t.Errorf("the report has spent %v, and the last progress is %+v", r.Effort.Spent, last)
		}
	})
}

func TestProgressOfTwins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var announced []explorer.Progress
		var last explorer.Progress
		o := withSlowProgress(explorer.Options{Effort: 1, Aim: explorer.AimAtHolds}, func(p explorer.Progress) {
			last = p
			if p.Broken != nil {
				announced = append(announced, p)
			}
		})
		broken := explorer.Twin{System: neverEnding(100)}
		fixed := explorer.Twin{System: neverEnding(math.MaxInt)}
		r, err := explorer.ExploreTwinsWith(t.Context(), broken, fixed, o, littleWork)
		if err != nil || len(announced) != 1 {
			t.Fatalf("%d announcements, and the error %v", len(announced), err)
		}
		p := announced[0]
		if p.Broken.Violation.Moves != r.Broken.Violation.Moves || p.EffortSpent != r.Broken.Effort.Spent {
			t.Errorf("the broken twin has spent %v, and its progress is %+v", r.Broken.Effort.Spent, p)
		}
		if last.Broken != nil || math.Abs(last.EffortSpent-r.Fixed.Effort.Spent) > 0.2 {
			t.Errorf("the fixed twin has spent %v, and its progress is %+v", r.Fixed.Effort.Spent, last)
		}
	})
}

func TestTheCheckOfLivenessHasProgress(t *testing.T) {
	const last = 2000
	arrives := model.Eventually("arrives", func(v model.View) bool { return floorOf(v) == last })
	for _, effort := range []int{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			calls := 0
			o := withSlowProgress(explorer.Options{Effort: effort}, func(p explorer.Progress) {
				if !p.IsCheckingLiveness {
					return
				}
				calls++
				if p.States != last+1 {
					t.Errorf("effort %d: liveness is checked after %d states", effort, p.States)
				}
			})
			r, err := explorer.ExploreCopies(t.Context(), slowToStart(last, arrives), o)
			if err != nil {
				t.Fatal(err)
			}
			const ofEdges = stateset.Partitions // the search for cycles must add its own
			if r.Verdict != explorer.Holds || calls <= ofEdges {
				t.Errorf("effort %d: %s, with %d calls in the check", effort, r.Verdict, calls)
			}
		})
	}
}
