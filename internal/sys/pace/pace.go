// Package pace notices early that an effort will take much longer than usual.
//
// An effort is an amount of work and not a time, so that its report is the same on every machine. The time per unit of work depends
// on the user's code and on the machine. An estimate of this package is therefore only for a warning: no search may depend on it.
package pace

import (
	"fmt"
	"math"
	"time"
)

const (
	// slowFactor is how many times its usual duration an effort takes if it is slow. A busy or old machine alone stays below it.
	slowFactor = 3

	// minElapsed is the shortest time that an estimate rests on. Before it, costs that occur only once, such as the start of a
	// server, would decide.
	minElapsed = 10 * time.Second
)

// Gauge measures the pace of one effort. It is not safe for concurrent use.
type Gauge struct {
	total int64
	usual time.Duration
	now   func() time.Time

	began     time.Time
	done      int64
	hasWarned bool
}

// Start returns the gauge of an effort that begins now. total is its work, in any unit, and usual is how long that work takes with
// ordinary code. now is the source of time, such as time.Now.
func Start(total int64, usual time.Duration, now func() time.Time) *Gauge {
	return &Gauge{total: total, usual: usual, now: now, began: now()}
}

// Observe takes the work that is done so far. If the effort is slow, it returns the estimated duration of the whole effort, and
// true. It does so at most once, not in the first ten seconds, and not after the work is complete.
//
// The calls can come at any intervals: a single one is enough for an estimate. A call without new work is ignored, because
// work that is counted in large parts would look slow just before each part. A call costs at most one reading of the time.
func (g *Gauge) Observe(done int64) (estimate time.Duration, isSlow bool) {
	if g.hasWarned || done <= g.done || done >= g.total {
		return 0, false
	}
	g.done = done
	elapsed := g.now().Sub(g.began)
	nanoseconds := float64(elapsed) * float64(g.total) / float64(done)
	if elapsed < minElapsed || nanoseconds < slowFactor*float64(g.usual) {
		return 0, false
	}
	g.hasWarned = true
	if nanoseconds >= math.MaxInt64 {
		return math.MaxInt64, true
	}
	return time.Duration(nanoseconds), true
}

// Words returns a duration as a round number with a unit, such as "40 seconds" or "25 minutes".
func Words(d time.Duration) string {
	const day = 24 * time.Hour
	unit, name := time.Second, "second"
	switch {
	case d >= 2*day:
		unit, name = day, "day"
	case d >= 2*time.Hour:
		unit, name = time.Hour, "hour"
	case d >= 2*time.Minute:
		unit, name = time.Minute, "minute"
	}
	n := max(1, d.Round(unit)/unit)
	if n == 1 {
		return "1 " + name
	}
	return fmt.Sprintf("%d %ss", n, name)
}
