package reference

import (
	"context"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
)

// faults returns the possible faults, given the possible steps.
func (x *Execution) faults(steps []move) (all []move) {
	budget := x.test.Faults
	for _, p := range x.processes {
		if x.used.Crashes < budget.Crashes {
			all = append(all, x.fault(Crash, p.name(), p, func() {
				x.crash(p)
				x.processes[p.index] = x.boot(p.index, p.life+1, 0, true)
			}))
		}
	}
	for _, j := range x.jobs {
		if x.used.Cancels < budget.Cancels && j.phase == running && !j.attempt.returned {
			all = append(all, x.fault(Cancel, j.name(), j.attempt.process, j.attempt.cancel))
		}
	}
	if x.used.Timeouts < budget.Timeouts {
		all = slices.Concat(all, x.failedCalls(), x.losses(), x.ticks(), x.delays(steps))
	}
	for _, c := range x.calls {
		for _, f := range x.test.Failures {
			if c.isOfCell(0) && c.canHave(f) && (x.outages[f] > 0 || x.used.Timeouts < budget.Timeouts) {
				all = append(all, x.fault(Error, c.name+": "+f.Err.Error(), c.attempt.process, func() { x.failAtServer(c, f) }))
			}
		}
	}
	return all
}

func (c *call) canHave(f Failure) bool {
	switch {
	case f.Before && !f.After:
		return !c.started
	case f.After && !f.Before:
		return c.served
	}
	return true
}

func (x *Execution) failAtServer(c *call, f Failure) {
	if x.outages[f] > 0 { // it was free
		x.used.Timeouts--
	}
	if f.Lasts {
		x.outages[f] = (x.outages[f] + 1) % x.assume.OutageCalls
	}
	x.pass(x.now() + time.Microsecond)
	switch {
	case f.Before:
		x.reply(c, 0, f.Err)
	case f.After:
		x.reply(c, c.value, f.Err)
	default:
		x.fail(c, f.Err)
	}
}

// fault returns a fault in a process, or in none.
func (x *Execution) fault(kind Kind, of string, p *process, do func()) move {
	return x.timedFault(kind, of, p, func(Span) { do() })
}

func (x *Execution) timedFault(kind Kind, of string, p *process, do func(Span)) move {
	return move{Move: Move{kind, of}, do: func(span Span) {
		switch kind {
		case Crash:
			x.used.Crashes++
		case Cancel:
			x.used.Cancels++
		default:
			x.used.Timeouts++
		}
		x.pause = pause{}
		for _, j := range x.jobs {
			j.owed = true
			j.extra = 0
		}
		for _, other := range x.processes {
			other.isOwed = true
		}
		x.hit(p)
		do(span)
	}}
}

func (x *Execution) hit(p *process) {
	if p != nil {
		p.isHit = true
	}
	for _, j := range x.jobs {
		if j.phase == running && j.attempt.process == p {
			j.attempt.hit = true
		}
	}
}

func (x *Execution) crash(p *process) {
	x.kill(p)
	x.free(0, p.runs)
	for _, j := range x.jobs {
		switch {
		case !p.runs(j) || j.phase != running:
		case j.NoRetry:
			j.phase = done
			j.result = Result{}
			j.setbacks = 0
		default:
			j.lose()
		}
	}
	if x.test.OnCrash != nil {
		x.data.Cells[0].Value = x.test.OnCrash(x.data.Cells[0].Value)
	}
}

func (x *Execution) failedCalls() (all []move) {
	for _, c := range x.calls {
		p := c.attempt.process
		all = append(all, x.timedFault(Timeout, c.name, p, func(span Span) { x.timeOut(c, span.Slack) }))
		errs := []error{fake.ErrReset}
		if c.isOfCell(0) {
			errs = append(errs, x.test.Errors...)
		}
		for _, err := range errs {
			all = append(all, x.fault(Error, c.name+": "+err.Error(), p, func() {
				x.pass(x.now() + time.Microsecond)
				x.fail(c, err)
			}))
		}
	}
	return all
}

func (x *Execution) timeOut(c *call, slack time.Duration) {
	until := x.now() + x.assume.Timeout + slack
	if deadline, ok := c.ctx.Deadline(); ok {
		until = nextMillisecond(deadline.Sub(x.start))
	}
	x.stallUntil(until)
	x.fail(c, context.DeadlineExceeded)
}

func (x *Execution) stallUntil(t time.Duration) {
	for x.now() < t {
		x.pass(t)
		for _, p := range x.processes {
			if p.woke {
				x.hit(p)
			}
		}
	}
}

func (x *Execution) losses() (all []move) {
	for _, j := range x.jobs {
		if j.phase != running || !j.attempt.returned || j.NoRetry {
			continue
		}
		all = append(all, x.fault(LoseAck, j.name(), j.attempt.process, func() {
			x.free(0, j.is)
			j.attempt.cancel()
			j.lose()
		}))
	}
	for _, s := range x.sessions {
		if s.canBeLost() {
			all = append(all, x.fault(LoseSession, s.name, s.process, s.lose))
		}
	}
	return all
}

func (x *Execution) ticks() (all []move) {
	if value := x.data.Cells[0].Value; x.test.Tick != nil && x.test.Tick(value) != value {
		all = append(all, x.fault(Tick, "", nil, x.tick))
	}
	for _, m := range x.data.Queue.Hidden {
		all = append(all, x.fault(Tick, messageName(m), nil, func() { x.data.Queue.show(string(m)) }))
	}
	return all
}

func (x *Execution) tick() { x.data.Cells[0].Value = x.test.Tick(x.data.Cells[0].Value) }

// delays returns the stall and the holds. Without a step, time can pass anyway.
func (x *Execution) delays(steps []move) (all []move) {
	if len(steps) == 0 {
		return nil
	}
	hold := func(kind Kind, of string, p *process, isHeld *bool) {
		all = append(all, x.fault(kind, of, p, func() {
			*isHeld = true
			x.free(0, p.runs)
		}))
	}
	for _, p := range x.processes {
		if !p.isHeld && slices.ContainsFunc(steps, func(m move) bool { return m.process == p }) {
			hold(HoldProcess, p.name(), p, &p.isHeld)
		}
	}
	for _, c := range x.calls {
		if !c.isHeld && c.ctx.Err() == nil {
			hold(HoldCall, c.name, c.attempt.process, &c.isHeld)
		}
	}
	return append(all, x.timedFault(Stall, "", nil, func(span Span) {
		clear(x.claims)
		x.stallUntil(x.now() + span.Length + span.Slack)
	}))
}
