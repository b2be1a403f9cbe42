package rules

import "time"

// Assumptions are the numbers in the rules. Package service documents them.
type Assumptions struct {
	Settle          time.Duration
	Forever         time.Duration
	RequestLifetime time.Duration
	OutageCalls     int
	ExtraTries      int
	Conflicts       int
	Deliveries      int
	IdleTurns       int
	LoopTurns       int
	JobTurns        int
}

// Usual returns the default assumptions for a time to settle.
func Usual(settle time.Duration) Assumptions {
	return Assumptions{
		Settle: settle, Forever: 31 * settle, RequestLifetime: 15 * time.Minute,
		OutageCalls: 50, ExtraTries: 2, Conflicts: 5, Deliveries: 10, IdleTurns: 2, LoopTurns: 10, JobTurns: 100,
	}
}

// backoffs are the first pauses of whatever is tried again and again. Later ones last until everything has settled.
var backoffs = [...]time.Duration{time.Second, time.Minute, time.Hour}

// backoff returns the pause that follows n earlier ones.
func (a *Assumptions) backoff(n int) time.Duration {
	if n < len(backoffs) {
		return min(backoffs[n], a.Settle)
	}
	return a.Settle
}
