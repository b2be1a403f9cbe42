package setup

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A ticker that makes no call cannot be parked, so a replay takes all its ticks: almost a million in 25 hours,
// if it ticks ten times a second. Probes therefore have a budget of ticks. A search with a clock and the random executions,
// whose every replay can span all delays, leave out those with too many ticks, and the verdict says so. A violation
// still counts only if it also happens with all of them.

// maxTicksPerDelay lies between the numbers for the usual intervals of tickers, so an estimate suffices.
const maxTicksPerDelay = 13_000

// Ticks returns about how often timers fire while a process sleeps.
func (t *Test) Ticks(d time.Duration) int { return int(t.Host.TicksPerHour * d.Hours()) }

// CanAfford reports whether a delay has few enough ticks to be in every replay.
func (t *Test) CanAfford(d time.Duration) bool { return t.Ticks(d) <= maxTicksPerDelay }

// AffordableDelay returns the longest delay for a strategy with a clock. It is never shorter than the first one or two delays.
func (t *Test) AffordableDelay() time.Duration {
	least := 2
	if t.Host.Control != nil { // there, a ticker alone turns the clock on
		least = 1
	}
	n := len(t.Bounds.Delays)
	for !t.Timed && n > least && !t.CanAfford(t.Bounds.Delays[n-1]) {
		n--
	}
	return t.Bounds.Delays[n-1]
}

// UpTo returns the test as if everything had settled after one of its delays, and the delays up to that one.
func (t *Test) UpTo(longest time.Duration) (rules.Test, []time.Duration) {
	test := t.Test
	if longest < t.Assume.Settle {
		test.Assume.Settle = longest
		test.Assume.Forever = longest * max(t.Assume.Forever/t.Assume.Settle, 1)
	}
	return test, t.Bounds.Delays[:slices.Index(t.Bounds.Delays, longest)+1]
}

// Where replays are costly, single executions retain their processes (history/retain.go). These then share the package-level
// variables, and most inputs run only once. So an execution that shows something is audited: each of its processes is
// replayed alone. So are some of the others. A process that is ended inside a library's shared lock can still spoil a test, so
// only those with an effort retain processes, and Options.NoReduction turns it off.
// Without it, TestControlledKeepsProcesses fails.

// costlyReplay is the work of a replay above which processes are retained.
const costlyReplay history.Work = 2_000

// ShouldRetain reports whether single executions should retain their processes from now on.
func (t *Test) ShouldRetain() bool {
	return t.Effort > 0 && t.Takes(Retaining) && t.Host.Processes.CanRetain() && t.Meter.Longest > costlyReplay
}
