package reference

import (
	"slices"
	"time"
)

var (
	ladder = [...]time.Duration{time.Second, time.Minute, time.Hour, 25 * time.Hour}
	units  = [...]time.Duration{100 * time.Millisecond, 5 * time.Second, 5 * time.Minute, 2 * time.Hour}
)

const (
	top    = len(ladder) - 1
	beyond = len(ladder) // a rung that is as long as the whole ladder
	month  = 30          // such rungs
)

func nextMultiple(t, unit time.Duration) time.Duration { return (t/unit + 1) * unit }

func (x *execution) now() time.Duration { return time.Since(x.start) }

// pass lets time pass until a limit, or until the next whole millisecond after a wake-up.
func (x *execution) pass(limit time.Duration) {
	for _, p := range x.processes {
		p.woke = false
	}
	for x.now() < limit {
		x.unlocked(func() {
			select {
			case <-x.wakeUps:
				limit = min(limit, nextMultiple(x.now(), time.Millisecond))
			case <-time.After(limit - x.now()):
			}
		})
		x.settle()
	}
	if x.OnTime != nil {
		x.OnTime(&x.data.Cells[0], clock)
	}
}

// rest is the time since the last begin, end, effect of a stray, or fault.
type rest struct {
	until   time.Duration // the end of the current rung, or 0
	calm    int           // rungs for which nothing has waited
	passing bool
	called  bool // a call was made, or its context has ended, while time was passing
	over    bool
}

func (r *rest) noteCall() { r.called = r.called || r.passing }

// resting contains the rules for rests.
type resting struct{ *execution }

// wait lets time pass until a step or a repeat is possible, until a rung after which a stray has an effect or messages stay hidden,
// or until the end.
func (x resting) wait() {
	x.dropped = false
	for x.violated == "" {
		rung, awaited := x.nextRung()
		if !awaited && x.rest.calm >= x.rungsToEnd() {
			x.rest.over = true
			if x.isBusy() {
				x.violate(Ends)
			}
			return
		}
		isFirstReturn := x.messagesWait() && x.returns == 0 && x.postponed == rung && rung < top
		x.passRung(rung)
		postpones := false
		if x.now() >= x.rest.until {
			x.rest.until = 0
			if isFirstReturn && x.choose(2) == 1 {
				postpones = true
				x.postponed++
			}
			if awaited {
				x.climb(rung)
			} else {
				x.rest.calm++
			}
		}
		lands := x.rest.until == 0 && slices.ContainsFunc(x.strays, func(c *call) bool { return c.changes(x.data) })
		if postpones || lands || len(x.steps())+len(x.repeats()) > 0 {
			return
		}
	}
}

// passRung lets time pass until the end of a rung, or until a wake-up.
func (x resting) passRung(rung int) {
	if x.rest.until == 0 {
		length := ladder[min(rung, top)]
		if 0 < rung && rung <= top {
			length -= ladder[rung-1]
		}
		x.rest.until = nextMultiple(x.now()+length, units[min(rung, top)])
	}
	for _, c := range x.calls {
		c.waited = true
	}
	x.rest.passing = true
	x.pass(x.rest.until)
	x.rest.passing = false
}

func (x resting) isBusy() bool {
	return slices.ContainsFunc(x.jobs, func(j *job) bool { return j.phase == running || x.isDue(j) })
}

func (x resting) rungsToEnd() int {
	switch {
	case x.isBusy():
		return len(ladder) + month
	case x.rest.called:
		return len(ladder) + 1
	}
	return len(ladder)
}

// nextRung returns the lowest rung for which a job or a message waits, or else the next towards the end.
func (x resting) nextRung() (rung int, awaited bool) {
	var rungs []int
	for _, j := range x.jobs {
		if j.waits() {
			rungs = append(rungs, j.rung)
		}
	}
	if x.messagesWait() {
		rungs = append(rungs, min(x.returns+x.postponed, beyond))
	}
	if rungs == nil {
		return x.rest.calm, false
	}
	return slices.Min(rungs), true
}

func (x resting) messagesWait() bool {
	handled := slices.ContainsFunc(x.jobs, func(j *job) bool { return j.worker && j.phase == running })
	return x.data.Queue.Hidden != "" && (!handled || x.rest.calm >= len(ladder))
}

// climb ends a rung for all that have waited for it.
func (x resting) climb(rung int) {
	var last []*job
	for _, j := range x.jobs {
		switch {
		case !j.waits() || j.rung != rung:
		case j.phase == lastTry:
			last = append(last, j)
		case j.phase == repeated && rung < top:
			j.rung++
		default:
			j.phase = due
		}
	}
	x.tryAgain(last)
	if x.messagesWait() && min(x.returns+x.postponed, beyond) == rung {
		x.returnMessages()
	}
}

func (x resting) canReturnAtOnce() bool {
	return x.dropped && len(x.jobs) > 1 && x.data.Queue.Hidden != "" && !slices.ContainsFunc(x.jobs, (*job).holds)
}

func (x resting) showMessages() {
	x.dropped = false
	x.rest = rest{}
	x.data.Queue.show(x.data.Queue.Hidden)
}

func (x resting) returnMessages() {
	x.returns++
	x.postponed = 0
	x.showMessages()
	if x.returns > len(ladder) && x.freeTicks && x.Tick != nil {
		injector(x).tick()
	}
	if x.returns > maxReturns {
		x.violate(Handled)
	}
}

// tryAgain gives one of some jobs its last try or, after a single fault, gives them all an extra try, which no fault follows.
func (x resting) tryAgain(jobs []*job) {
	switch {
	case len(jobs) > 1 && x.injected == 1 && !x.raced && x.choose(2) == 1:
		x.raced = true
		x.Faults = Faults{}
		for _, j := range jobs {
			j.phase = due
			j.owed = true
		}
	case len(jobs) > 0:
		jobs[x.choose(len(jobs))].phase = due
	}
}
