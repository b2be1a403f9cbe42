package explorer_test

import (
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// withSlowProgress returns options whose Progress takes a second of a simulated clock. So once it has been
// called, it is always due.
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
