package process

import (
	"cmp"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// RoundUp returns the next whole millisecond after a time. The clock stops only there, so that equal
// sleeps end together, although they began some microseconds apart.
func RoundUp(t time.Duration) time.Duration {
	const latest = 200 * 365 * 24 * time.Hour // a deadline can be far enough away to overflow
	return min(t, latest).Truncate(time.Millisecond) + time.Millisecond
}

// clock is how a process waits: for its goroutines, and for time.
type clock struct {
	wake       chan struct{} // a call, the end of a call's context, a return or a failure
	careful    bool          // goroutines can wait for mutexes
	sawMutex   bool
	wokeInPass bool            // in the last one
	hasWoken   bool            // in AdvanceClock, so the next Pass has begun
	expected   *Status         // see Apply
	last       []chan struct{} // see goLast
	ticks      *tickCount      // nil except in CountExtraTicks
}

// goLast returns a channel that is closed when all other goroutines have blocked.
func (c *clock) goLast() <-chan struct{} {
	turn := make(chan struct{})
	c.last = append(c.last, turn)
	c.wakeUp()
	return turn
}

// releaseNext lets the first caller of goLast go on.
func (c *clock) releaseNext() {
	close(c.last[0])
	c.last = c.last[1:]
}

func (c *clock) wakeUp() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func now() time.Duration { return bubble.Offset(time.Now()) }

// settle waits until all goroutines have blocked. It cancels the contexts of the attempts that have
// returned, but not if they have open calls or ready goroutines: the rules decide how far these get before.
func (p *Process) settle() {
	p.waitUntilBlocked()
	for len(p.clock.last) > 0 {
		p.clock.releaseNext()
		p.waitUntilBlocked()
	}
	for job, a := range p.status.Jobs {
		if a.Lingers && !p.attempts[job].noticed {
			p.attempts[job].noticed = true
			if p.attempts[job].open == 0 && !p.attempts[job].hasStopped() {
				p.cancelAttempt(job)
				p.settle()
			}
		}
	}
}

func (p *Process) waitUntilBlocked() {
	if !p.clock.careful {
		p.unlocked(synctest.Wait)
		return
	}
	if p.clock.expected != nil {
		p.unlocked(bubble.Yield)
		p.status.Mutex = p.clock.expected.Mutex
		return
	}
	var blocked bubble.Blocked
	var err error
	p.unlocked(func() { blocked, err = bubble.Settle() })
	p.host.refusal = cmp.Or(p.host.refusal, err)
	p.clock.sawMutex = p.clock.sawMutex || blocked.Locked > 0
	switch {
	case blocked.Locked == 0:
		p.status.Mutex = NoMutex
	case blocked.Waiting > 0:
		p.status.Mutex = Contended
	default:
		p.status.Mutex = Deadlocked
	}
}

// pass lets time pass until a limit, or until the process wakes up.
func (p *Process) pass(limit time.Duration) {
	woke := p.clock.hasWoken || p.sleep(limit-now())
	p.clock.hasWoken = false
	p.clock.wokeInPass = woke
	if woke {
		limit = min(limit, RoundUp(now()))
	}
	p.status.Now = limit
}

// HasWoken reports whether the process has woken up in its last input, which must be a Pass. Its status need not show that: a
// client whose read has timed out can simply read again.
func (p *Process) HasWoken() bool { return p.clock.wokeInPass || len(p.clock.wake) > 0 }

// catchUp advances the bubble's clock to that of the status. It falls behind while goroutines wait
// for a mutex.
func (p *Process) catchUp() {
	if p.status.Mutex == NoMutex && now() < p.status.Now {
		p.sleepUntil(p.status.Now)
		p.settle()
	}
}

// Delay advances the clock that the service sees, but not Status.Now. It reports whether the process
// has woken up meanwhile.
func (p *Process) Delay(d time.Duration) (woke bool) {
	if p.status.Mutex != NoMutex {
		return false
	}
	woke = p.sleep(d)
	p.waitUntilBlocked()
	return woke || len(p.clock.wake) > 0
}
