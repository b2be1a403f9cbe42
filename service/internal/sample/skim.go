package sample

import (
	"time"

	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A worker that takes over the task of a crashed one needs minutes, in which the other loops make hundreds of calls. A forecast
// parks every loop at once, and stops the clock only a few times after each delay: one turn finds that a task is stuck, the next
// schedules it, and a third runs it. The assumptions of the test do not allow that, so a forecast shows no violation: it only selects the executions that go on.

// The stops of a forecast after each delay.
const (
	forecastStops    = 5
	forecastInterval = time.Minute
)

// passesForecast reports whether an execution in which only loops are left will probably pass. It looks after one delay if the
// execution could end now, and otherwise after each.
func (x *sample) passesForecast(test rules.Test) bool {
	test.Assume.IdleTurns = 0
	couldEnd := x.CouldEnd(x.Point)
	rest := x.Fork()
	rest.Monitor = x.Under(rules.New(test, x.Rules.Table))
	rest.MinPatience = 0
	for _, delay := range x.delays {
		if delay < forecastInterval {
			continue
		}
		for range forecastStops {
			waitUntil(rest, max(delay, rest.Last().Pause.Length)+forecastInterval)
			if rest.Violated() != "" || rest.Last().Failure != nil {
				return false
			}
			if !couldEnd && rest.CouldEnd(rest.Point) {
				return true
			}
		}
		if couldEnd {
			break
		}
	}
	return rest.CouldEnd(rest.Point)
}

// waitUntil makes the next moves until the pause has a length, and no step is possible.
func waitUntil(e *judge.Execution, pause time.Duration) {
	for goesOn := true; goesOn && e.CanGoOn() && !e.Last().Pause.Over; {
		m := e.Next()
		if m.Kind == rules.Wait && e.Last().Pause.Length >= pause {
			return
		}
		if m.Kind == rules.Wait {
			m.Span = rules.Span{Length: pause, Exact: true}
		}
		goesOn = e.Make(m)
	}
}
