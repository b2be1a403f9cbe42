package reference

import (
	"slices"
	"time"
)

// pause is the time since the last begin, end, pending event, held step or fault.
type pause struct {
	length    time.Duration
	isPassing bool
	hasTimer  bool // a timer has made a call, or has ended the context of one that is not held
	isEnd     bool
}

func nextMillisecond(t time.Duration) time.Duration {
	return t.Truncate(time.Millisecond) + time.Millisecond
}

func (x *Execution) now() time.Duration { return time.Since(x.start) }

// pass lets time pass until a limit, or until the next whole millisecond after a wake-up.
func (x *Execution) pass(limit time.Duration) {
	for _, p := range x.processes {
		p.woke = false
	}
	for x.now() < limit {
		x.unlocked(func() {
			select {
			case <-x.wakeUps:
				limit = min(limit, nextMillisecond(x.now()))
			case <-time.After(limit - x.now()):
			}
		})
		x.settle()
	}
	x.requests = slices.DeleteFunc(x.requests, func(c *call) bool { return 0 < c.expires && c.expires <= x.now() })
	if x.test.OnTime != nil {
		x.test.OnTime(&x.data.Cells[0], clock)
	}
	x.takeStock()
}

// backoff returns the pause that follows n shorter ones.
func (x *Execution) backoff(n int) time.Duration {
	if n < len(x.assume.Backoffs) {
		return min(x.assume.Backoffs[n], x.assume.Settle)
	}
	return x.assume.Settle
}

func (x *Execution) hasSettled() bool { return x.pause.length >= x.assume.Settle }

// waits returns the Wait, unless something must come first.
func (x *Execution) waits(steps []move) []move {
	switch {
	case x.pause.isEnd || slices.ContainsFunc(steps, func(m move) bool { return !m.isHeld }):
	case len(steps) > 0 && x.pause.length >= x.LongestPause():
	case x.hasSettled() && (x.anyJob(lost) || x.areMessagesDue()):
	default:
		return []move{{Move: Move{Kind: Wait}, do: x.wait}}
	}
	return nil
}

// LongestPause returns how long the next Wait can make the pause.
func (x *Execution) LongestPause() time.Duration {
	longest := x.lastPause()
	if x.isAwaited() {
		longest = x.assume.Settle
	}
	if len(x.steps()) > 0 { // they are held
		longest = x.assume.Settle - time.Millisecond
	}
	for _, j := range x.jobs {
		if j.phase == delayed {
			longest = min(longest, j.delay)
		}
	}
	return longest
}

// isAwaited reports whether something will happen by the time that everything has settled.
func (x *Execution) isAwaited() bool {
	isDelayed := func(j *job) bool { return j.phase == delayed }
	return x.data.Queue.Hidden != "" || x.anyJob(lost) || x.anyJob(failed) || slices.ContainsFunc(x.jobs, isDelayed)
}

func (x *Execution) isBusy() bool {
	return slices.ContainsFunc(x.jobs, func(j *job) bool { return j.phase != unstarted && j.phase != done || x.isDue(j) })
}

// lastPause returns the pause after which the execution ends, if nothing is awaited.
func (x *Execution) lastPause() time.Duration {
	switch {
	case x.isBusy():
		return x.assume.Forever
	case x.pause.hasTimer:
		return 2 * x.assume.Settle
	}
	return x.assume.Settle
}

// wait lets a span pass, but stops at a wake-up after which a step is possible.
func (x *Execution) wait(span Span) {
	length := max(min(span.Length, x.LongestPause()-x.pause.length), 0)
	from := x.now()
	x.pause.isPassing = true
	for x.now() < from+length+span.Slack && x.violated == "" {
		for _, c := range x.calls {
			c.waited = c.waited || !c.isHeld && !c.attempt.process.isHeld
		}
		x.pass(from + length + span.Slack)
		if len(x.steps()) > 0 || x.failedProcess() >= 0 {
			break
		}
	}
	x.pause.isPassing = false
	x.pause.length += min(length, x.now()-from)
	x.endDelays()
	if x.hasSettled() {
		clear(x.outages)
	}
	if x.failedProcess() < 0 && !x.isAwaited() && x.pause.length >= x.lastPause() && len(x.steps()) == 0 {
		x.pause.isEnd = true
		if x.isBusy() {
			x.violate(Ends)
		}
	}
}
