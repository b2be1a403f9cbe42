package reference

import (
	"context"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// FaultKinds are the keys of Outcome.Faults, except "lost session", which is rare.
var FaultKinds = []string{"crash", "stall", "timeout", "error", "error of a fake", "lost acknowledgement", "tick", "cancel"}

type fault struct {
	kind   string
	budget *int
	hits   *process // or nil
	do     func()
}

// injector contains the rules for faults.
type injector struct{ *execution }

func (x injector) faults(atRest bool) (all []fault) {
	crashes, timeouts, cancels := &x.Faults.Crashes, &x.Faults.Timeouts, &x.Faults.Cancels
	for i, p := range x.processes {
		if *crashes > 0 {
			all = append(all, fault{"crash", crashes, p, func() { x.crash(i) }})
		}
	}
	for _, j := range x.jobs {
		if *cancels > 0 && j.phase == running && !j.attempt.returned {
			all = append(all, fault{"cancel", cancels, j.attempt.process, j.attempt.cancel})
		}
		if *timeouts > 0 && j.phase == running && j.attempt.returned && !j.NoRetry {
			all = append(all, fault{"lost acknowledgement", timeouts, j.attempt.process, func() {
				x.dropped = x.dropped || j.holds()
				j.attempt.cancel()
				j.repeat()
			}})
		}
	}
	if *timeouts == 0 {
		return all
	}
	for _, c := range x.calls {
		all = append(all, fault{"timeout", timeouts, c.attempt.process, func() { x.timeout(c) }})
		all = append(all, fault{"error", timeouts, c.attempt.process, func() { x.reset(c, fake.ErrReset) }})
		for _, err := range x.Errors {
			if c.isOfCell(0) {
				all = append(all, fault{"error of a fake", timeouts, c.attempt.process, func() { x.reset(c, err) }})
			}
		}
	}
	for _, s := range x.sessions {
		if s.canBeLost() {
			all = append(all, fault{"lost session", timeouts, s.process, s.lose})
		}
	}
	if x.Tick != nil && x.Tick(x.data.Cells[0].Value) != x.data.Cells[0].Value {
		all = append(all, fault{"tick", timeouts, nil, x.tick})
	}
	for _, m := range x.data.Queue.Hidden {
		all = append(all, fault{"tick", timeouts, nil, func() { x.data.Queue.show(string(m)) }})
	}
	if !atRest {
		all = append(all, fault{"stall", timeouts, nil, x.stall})
	}
	return all
}

func (x injector) inject(f fault) {
	x.outcome.Faults[f.kind] = true
	*f.budget--
	x.injected++
	x.rest = rest{}
	for _, j := range x.jobs {
		j.owed = j.phase != done
	}
	x.hit(f.hits)
	f.do()
}

func (x injector) hit(p *process) {
	for _, j := range x.jobs {
		if j.phase == running && j.attempt.process == p {
			j.hit = true
		}
	}
}

func (x injector) reset(c *call, err error) {
	x.pass(x.now() + time.Microsecond)
	x.fail(c, err)
}

func (x injector) tick() { x.data.Cells[0].Value = x.Tick(x.data.Cells[0].Value) }

func (x injector) crash(i int) {
	x.kill(x.processes[i])
	for _, j := range x.jobs {
		x.dropped = x.dropped || j.process == i && j.holds()
		switch {
		case j.process != i || j.phase != running:
		case j.NoRetry:
			j.finish(Result{})
		default:
			j.repeat()
		}
	}
	if x.OnCrash != nil {
		x.data.Cells[0].Value = x.OnCrash(x.data.Cells[0].Value)
	}
	x.processes[i] = x.boot()
}

// passInFault is pass, but hits the processes that wake up.
func (x injector) passInFault(limit time.Duration) {
	x.pass(limit)
	for _, p := range x.processes {
		if p.woke {
			x.hit(p)
		}
	}
}

const maxWakeUps = 8

func (x injector) timeout(c *call) {
	until := nextMultiple(x.now()+ladder[1], units[1])
	if deadline, ok := c.ctx.Deadline(); ok {
		until = nextMultiple(deadline.Sub(x.start), time.Millisecond)
	}
	for range maxWakeUps {
		x.passInFault(until)
	}
	x.fail(c, context.DeadlineExceeded)
}

// stall can end at any rung, and at any of the first four wake-ups. One that does not end in time is no execution.
func (x injector) stall() {
	for _, j := range x.jobs {
		if j.worker && x.data.Queue.Hidden != "" {
			x.dropped = true
			j.attempt.holds = false
		}
	}
	from := x.now()
	wakeUps := 0
	for rung := range ladder {
		until := nextMultiple(from+ladder[rung], units[rung])
		for x.passInFault(until); x.now() < until; x.passInFault(until) {
			wakeUps++
			if wakeUps > maxWakeUps {
				x.abandoned = true
				return
			}
			if wakeUps <= 4 && x.choose(2) == 0 {
				return
			}
		}
		if rung == top || x.choose(2) == 0 {
			return
		}
	}
}
