package service

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Bounds are the limits by which the complete search leaves out executions. Random executions do not obey them. A verdict
// names those that have made a difference. The zero value has the defaults, and each change makes the search much larger.
type Bounds struct {
	// Delays are the lengths of stalls, and the times in a pause at which a repeat, a request in flight or a message can come.
	// nil: a second, a minute, an hour and 25 hours. Test.Delays and Assumptions.Settle are added.
	Delays []time.Duration

	// WakeUps is at how many of the first wake-ups of processes a stall can end, too; 0: four.
	WakeUps int

	// Holds lets a call or a process be slow while everything else goes on. Otherwise, a stall stops everything.
	Holds bool

	// ExtraTries lets a job that has failed after a fault elsewhere try again at any point. Otherwise, such jobs do that
	// once, together, after a single fault, and no fault follows.
	ExtraTries bool

	// EarlyReturns lets a message that nobody holds return at any point. Otherwise, it does so once for each fault, in a test
	// with several jobs, and later returns come as soon as they are due.
	EarlyReturns bool

	// IdleFaults has faults and requests in flight also where only time passes, or loops poll in vain.
	IdleFaults bool

	// Together limits the faults and the preemptions of an execution together; 0: the larger of their own limits.
	Together int

	// RareFaults has the Failures of the fakes, and EOF and outages on connections. It turns most shortcuts off.
	RareFaults bool

	// DeadSessions lets others go on while a PostgreSQL session whose connection is gone still holds its locks. Otherwise, one that
	// can no longer commit ends at once, unless a statement can notice a lock without waiting, as SKIP LOCKED does.
	DeadSessions bool
}

// Assumptions are the numbers in the rules: they decide what can happen, and when something counts as stuck. A field
// that is 0 has its default.
type Assumptions struct {
	// Settle is the pause after which every lease and visibility timeout has expired. Final tries and the end come then.
	// The default is 25 hours, or the longest of the delays.
	Settle time.Duration

	// Forever is the pause after which a job that still runs never ends. It is at least twice Settle; the default is 31 times.
	Forever time.Duration

	// RequestLifetime is how long a request of a real client can still arrive after its connection has gone: a Command, or a
	// call of a fake that is OverNetwork, as httpfake's are. The default is 15 minutes, about as long as Linux retransmits.
	RequestLifetime time.Duration

	OutageCalls int // that fail in one outage, at most; 50
	ExtraTries  int // of a failed job after each fault, and early returns of messages beyond one for each fault; 2
	Conflicts   int // in a row that are retried at once; four more with growing pauses violate "every job ends"; 5
	Deliveries  int // returns of messages, while no queue shrinks, that are allowed; one more violates "every message is handled"; 10
	IdleTurns   int // of a loop that changes nothing, before its call is parked while time passes; 2
	LoopTurns   int // the same for any loop; 10
	JobTurns    int // instead of both while a job runs; and the most turns of a worker; 100
}

// delays returns the delays of the complete search, in ascending order. The last is the time to settle.
func (test *Test[S]) delays() []time.Duration {
	delays := bounds.UsualDelays()
	settle := slices.Max(delays)
	if test.Bounds.Delays != nil {
		delays = nil
	}
	for _, d := range slices.Concat(test.Bounds.Delays, test.Delays) {
		delays = append(delays, wholeMilliseconds(d))
		settle = max(settle, wholeMilliseconds(d))
	}
	if test.Assume.Settle > 0 {
		settle = wholeMilliseconds(test.Assume.Settle)
	}
	delays = slices.DeleteFunc(append(delays, settle), func(d time.Duration) bool { return d > settle })
	slices.Sort(delays)
	return slices.Compact(delays)
}

func wholeMilliseconds(d time.Duration) time.Duration { return process.RoundUp(d - 1) }

// bounds returns Test.Bounds with its defaults.
func (test *Test[S]) bounds() bounds.Bounds {
	b := bounds.Bounds(test.Bounds)
	b.Delays = test.delays()
	b.WakeUps = cmp.Or(b.WakeUps, 4)
	return b
}

// assumptions returns Test.Assume with its defaults.
func (test *Test[S]) assumptions() rules.Assumptions {
	own, a := rules.Assumptions(test.Assume), rules.Usual(slices.Max(test.delays()))
	a.Forever = cmp.Or(own.Forever, a.Forever)
	a.RequestLifetime = cmp.Or(own.RequestLifetime, a.RequestLifetime)
	a.OutageCalls = cmp.Or(own.OutageCalls, a.OutageCalls)
	a.ExtraTries = cmp.Or(own.ExtraTries, a.ExtraTries)
	a.Conflicts = cmp.Or(own.Conflicts, a.Conflicts)
	a.Deliveries = cmp.Or(own.Deliveries, a.Deliveries)
	a.IdleTurns = cmp.Or(own.IdleTurns, a.IdleTurns)
	a.LoopTurns = cmp.Or(own.LoopTurns, a.LoopTurns)
	a.JobTurns = cmp.Or(own.JobTurns, a.JobTurns)
	return a
}

// maxDelay limits the durations of a test. The clock of a bubble ends in 2262.
const maxDelay = 366 * 24 * time.Hour

// checkNumbers returns an error if a bound or an assumption makes no sense.
func (test *Test[S]) checkNumbers() error {
	isOdd := func(d time.Duration) bool { return d < time.Millisecond || d > maxDelay }
	a, b := test.Assume, test.Bounds
	delays := slices.Concat(test.Delays, b.Delays)
	switch {
	case slices.ContainsFunc(delays, isOdd):
		return fmt.Errorf("the service.Test has the Delays %v: each must be between a millisecond and a year", delays)
	case isOdd(cmp.Or(a.Settle, time.Hour)) || isOdd(cmp.Or(a.Forever, time.Hour)) || isOdd(cmp.Or(a.RequestLifetime, time.Hour)):
		return fmt.Errorf("the service.Test has the Assume %+v: each duration must be 0, or between a millisecond and a year", a)
	case a.Settle > 0 && slices.ContainsFunc(delays, func(d time.Duration) bool { return d > a.Settle }):
		return fmt.Errorf("the service.Test has the Delays %v: none can be longer than its Assume.Settle, %v", delays, a.Settle)
	case a.Forever > 0 && a.Forever < 2*slices.Max(test.delays()):
		return fmt.Errorf("the service.Test has the Assume.Forever %v: raise it, or lower Assume.Settle to half of it", a.Forever)
	case min(a.OutageCalls, a.ExtraTries, a.Conflicts, a.Deliveries, a.IdleTurns, a.LoopTurns, a.JobTurns) < 0:
		return fmt.Errorf("the service.Test has the Assume %+v: each number must be at least 0", a)
	case min(b.WakeUps, b.Together) < 0 || b.WakeUps > maxParts:
		return fmt.Errorf("the service.Test has the Bounds %+v: each number must be at least 0, and WakeUps at most %d", b, maxParts)
	}
	return nil
}
