package process

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Under caulk check, a process has a scheduler, and its status says where goroutines have stopped.

// Thread is a goroutine that has stopped before an operation.
type Thread struct {
	*schedule.Site
	Job    int // index in the process, or Background
	Number int // 0: it is that of Do or New; otherwise, different in each goroutine of the process
	Yields bool
}

// Name returns the name of the goroutine, given that of its job.
func (t Thread) Name(job string) string {
	if t.Number == 0 {
		return job
	}
	return fmt.Sprintf("%s, goroutine %d", job, t.Number)
}

// Choice is a goroutine that waits for a choice.
type Choice struct {
	Thread
	schedule.Choice
	More bool // other goroutines wait for choices after it
}

// Text describes an option.
func (c *Choice) Text(option int) string { return c.Choice.Text(c.Site, option) }

// shownProcessors is how many a service sees if Host.ShowsProcessors. Two workers of a pool can race, and more multiply the orders.
const shownProcessors = 2

// startScheduler gives the process a scheduler, if the host has a control. Without one, the methods below do nothing.
func (p *Process) startScheduler() {
	h := p.host
	if h.Control == nil {
		return
	}
	if h.ShowsProcessors {
		bubble.SetProcessors(shownProcessors)
	}
	p.scheduler = h.Control.Start(schedule.Process{
		Number: p.boot.Life*len(h.Jobs) + p.boot.Job,
		Shared: len(p.attempts) > 1 || h.Cancels,
		Wake:   p.clock.wakeUp,
		Fail:   p.failInGoroutine,

		Extra:         p.catalog.Extra,
		RefuseForeign: p.refuseForeign,
	})
}

// refuseForeign refuses a service whose calling goroutine shares something with goroutines outside of its process.
func (p *Process) refuseForeign() {
	err := fmt.Errorf("the service uses a channel or WaitGroup that belongs to goroutines outside of it, or to an earlier replay%s: "+
		"make it in New, with all that uses it; %s", bubble.Line(), bubble.ServerAdvice)
	p.host.Refuse(err)
	p.host.Runtime.LimitCleanups(err)
	p.clock.wakeUp()
}

// failInGoroutine records what would have ended the program.
func (p *Process) failInGoroutine(op string, value any) {
	p.host.mu.Lock()
	name := p.owners.with(bubble.CurrentLabel()).name()
	p.host.mu.Unlock()
	failure := Guard("a goroutine of "+name, func() { panic(value) })
	switch op {
	case "exit":
		failure.Reason = fmt.Sprintf("%s calls os.Exit(%v)%s", name, value, bubble.Line())
	case "fatal":
		failure.Reason = fmt.Sprintf("%s has a fatal error: %v%s", name, value, bubble.Line())
	}
	p.host.mu.Lock()
	defer p.host.mu.Unlock()
	p.failInService(failure)
}

// releaseThreads ends the control of the goroutines.
func (p *Process) releaseThreads() {
	if p.scheduler != nil {
		p.scheduler.Release(p.ending != nil)
	}
}

// hasStopped reports whether a goroutine of an owner is ready, or waits for a choice.
func (o *owner) hasStopped() bool { return o.p.scheduler != nil && o.p.scheduler.HasStopped(o.label) }

// collectThreads adds to the status where goroutines have stopped.
func (p *Process) collectThreads() {
	if p.scheduler == nil {
		return
	}
	s := p.scheduler.Status()
	p.status.Ready = p.status.Ready[:0]
	for _, stop := range s.Ready {
		p.status.Ready = append(p.status.Ready, p.thread(stop))
	}
	p.status.Choice = nil
	if s.Chooser.Site != nil {
		p.status.Choice = &Choice{p.thread(s.Chooser), s.Choice, s.More}
	}
	p.concurrent = p.concurrent || len(s.Ready) > 0 || s.More
	p.status.Orphan = nil
	for _, stop := range slices.Backward(s.Waiting) {
		job := p.owners.with(stop.Label).job
		if job == Background && stop.Locks() || job != Background && !p.status.Jobs[job].Running {
			p.status.Orphan = stop.Site
		}
	}
	p.spins = s.Spins
	// While a call is open, a wait for a library's mutex is no deadlock, so replays need not agree on it.
	p.status.Locked = s.Locked && len(p.status.Calls) == 0
	p.status.Deadlocked = s.Deadlocked
	if p.catalog.Direct {
		p.status.Blocked = p.scheduler.Blocked(func(stop schedule.Stop) string {
			return p.thread(stop).Name(p.owners.with(stop.Label).name())
		})
	}
}

func (p *Process) thread(stop schedule.Stop) Thread {
	o := p.owners.with(stop.Label)
	t := Thread{Site: stop.Site, Job: o.job, Number: stop.Number, Yields: stop.Yields}
	if o.goroutine == stop.ID {
		t.Number = 0
	}
	return t
}

func (t Thread) appendKey(key []byte) []byte {
	return value.AppendNumbers(key, t.ID, t.Job+1, t.Number, value.Flags(t.Yields))
}

// appendThreads appends the key of the part of a status that a scheduler provides.
func (s *Status) appendThreads(key []byte) []byte {
	key = value.AppendNumbers(key, len(s.Ready), value.Flags(s.Choice != nil, s.Locked, s.Deadlocked, s.Orphan != nil), len(s.Blocked))
	for _, t := range s.Ready {
		key = t.appendKey(key)
	}
	if s.Choice != nil {
		key = s.Choice.AppendKey(s.Choice.appendKey(key))
		key = value.AppendNumbers(key, value.Flags(s.Choice.More))
	}
	if s.Orphan != nil {
		key = value.AppendNumbers(key, s.Orphan.ID)
	}
	return append(key, s.Blocked...)
}

// Switch returns the goroutine that an input of the kind Run or Choose concerns, and whether that is at a switch point.
func (s *Status) Switch(in Input) (t Thread, isSwitch bool) {
	if in.Kind == Run {
		return s.Ready[in.Choice], true
	}
	return s.Choice.Thread, s.Choice.IsSwitch()
}

// Stopped returns the number of the ready goroutines, and one more if any waits for a choice.
func (s *Status) Stopped() int { return len(s.Ready) + value.Flags(s.Choice != nil) }
