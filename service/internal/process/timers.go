package process

import (
	"math"
	"slices"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Call the methods of this file in Run.

// QuietUntil returns a time before which a Pass changes nothing but the time; 0 if none is known.
func (p *Process) QuietUntil() time.Duration {
	mayStillRun := p.clock.careful && p.clock.expected != nil // see Apply
	if mayStillRun || p.status.Mutex != NoMutex || p.status.Failure != nil || p.spins {
		return 0
	}
	at, count := p.bubble.NextTimers()
	if count == 0 {
		return Never
	}
	return at
}

// AdvanceClock makes the first part of a Pass, up to a time. The next input must be a Pass whose limit is not earlier than where this one has
// stopped. It returns when the process has woken up, or else what QuietUntil does.
func (p *Process) AdvanceClock(until time.Duration) (next time.Duration, woke bool) {
	p.clock.hasWoken = p.clock.hasWoken || p.Delay(until-now())
	if p.clock.hasWoken {
		return now(), true
	}
	return p.QuietUntil(), false
}

// Never is later than all other times.
const Never time.Duration = math.MaxInt64

// CountTicks lets the process sleep, and raises Host.TicksPerHour to its rate. The process takes no more inputs afterwards.
func (p *Process) CountTicks() {
	const enough = 500
	p.releaseThreads()
	for d := 4 * time.Second; d < 10*time.Hour && p.status.Mutex == NoMutex; d *= 8 {
		before := p.scheduler.Operations()
		ticks := p.ticksUntil(now() + d)
		if ticks > enough {
			p.host.OperationsPerTick = (p.scheduler.Operations() - before) / ticks
			p.host.TicksPerHour = max(p.host.TicksPerHour, float64(ticks)/d.Hours())
			return
		}
	}
}

// ticksUntil sleeps, and returns how many timers have fired. It gives up if each of them starts a call.
func (p *Process) ticksUntil(end time.Duration) (ticks int) {
	for len(p.fresh) < maxOpen {
		p.unlocked(synctest.Wait)
		at, count := p.bubble.NextTimers()
		if count == 0 || at > end {
			p.sleepUntil(end)
			break
		}
		ticks += count
		p.sleepUntil(max(at, now()+1))
	}
	return ticks
}

// NextWakeUp lets the process sleep until it wakes up, and returns the lines of the waits that have ended meanwhile. The process
// takes no more inputs afterwards.
func (p *Process) NextWakeUp(limit time.Duration) (lines []string) {
	lines = bubble.Waits()
	p.Delay(limit)
	for _, line := range bubble.Waits() {
		if i := slices.Index(lines, line); i >= 0 {
			lines = slices.Delete(lines, i, i+1)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
