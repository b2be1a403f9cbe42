package schedule

import (
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
)

// thread is a goroutine.
type thread struct {
	bubble.Handle
	label  bubble.Label
	number int         // from 1, in the order of their first switch points
	resume chan uint64 // gets the option of a choice
	visits map[*Site]visits

	at         *Site   // of its last operation; nil if that was not in the checked packages
	object     uintptr // of its last operation
	hasStopped bool    // it is ready, or a chooser
	choice     Choice  // if it is a chooser

	passed int // sites without a switch, at the time since
	since  int64
	spins  bool
	spunAt *Site // where it has last spun; it is soon taken to spin there again
}

// visits counts how often a goroutine has been at a site.
type visits struct {
	all, times int
	last       int64 // the time of the last, in milliseconds
}

// after returns the counts with one more visit.
func (v visits) after(now int64) visits {
	now /= int64(time.Millisecond)
	if now != v.last {
		v.times++
	}
	return visits{v.all + 1, v.times, now}
}

// count counts a site that the goroutine passes, and returns their number since time has last passed.
func (t *thread) count(now int64) int {
	if t.since != now {
		t.since, t.passed = now, 0
	}
	t.passed++
	return t.passed
}
