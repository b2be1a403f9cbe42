package process

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// A tick is a timer that fires without waking its process up. Host.TicksPerHour predicts the ticks of loops that always run. Other loops
// tick only in some states, for example while they wait for a slow call. So the first run of each sleep counts its ticks, and
// those beyond the prediction are its extra ticks.

// usualTicks is how many ticks any sleep can have besides the predicted ones. A pool that checks its connections each minute has
// 1,500 in 25 hours.
const usualTicks = 2_000

// tickCount counts the extra ticks of some sleeps.
type tickCount struct{ extra, limit int }

func (c *tickCount) isExceeded() bool { return c != nil && c.extra > c.limit }

// CountExtraTicks calls a function, and returns the extra ticks of the sleeps in it. If they exceed the limit, the sleeps
// have ended early, and the process takes no more inputs. Call it in Run.
func (p *Process) CountExtraTicks(limit int, f func()) int {
	count := &tickCount{limit: limit}
	p.clock.ticks = count
	f()
	p.clock.ticks = nil
	return count.extra
}

// sleepUntil waits until a time, even if the process wakes up.
func (p *Process) sleepUntil(end time.Duration) {
	if p.status.Mutex == NoMutex {
		p.sleepInLegs(end, nil)
	}
}

// sleep waits for a duration, or until the process wakes up.
func (p *Process) sleep(d time.Duration) (woke bool) {
	if p.status.Mutex != NoMutex {
		return false
	}
	select {
	case <-p.clock.wake:
	default:
	}
	return p.sleepInLegs(now()+d, p.clock.wake)
}

// SleepOn sleeps for at most a duration and a few hundred ticks, and returns a time before which the process does not wake up. The process
// takes no more inputs afterwards.
func (p *Process) SleepOn(d time.Duration) (quietUntil time.Duration) {
	const mostTicks = 300
	end := now() + d
	woke := false
	for i := 0; i < mostTicks && !woke && now() < end && p.status.Mutex == NoMutex; i++ {
		at, timers := p.bubble.NextTimers()
		if timers == 0 {
			return end
		}
		woke = p.Delay(min(at, end) - now())
	}
	return now()
}

// sleepInLegs waits until a time or a signal. After each leg, it tells the bubble that the service does not hang, so
// the speed of the machine does not decide how many ticks a sleep may have.
func (p *Process) sleepInLegs(end time.Duration, signal <-chan struct{}) (isSignalled bool) {
	h, count := p.host, p.clock.ticks
	began := now()
	ticks, extra := 0, 0
	for !isSignalled && now() < end && !count.isExceeded() && h.refusal == nil {
		stop, timers := p.nextLeg(end)
		isSignalled = p.sleepOneLeg(stop, signal)
		p.bubble.ReportProgress()
		ticks += timers
		if ticks > h.maxTicks() {
			h.refusal = cmp.Or(h.refusal, tooManyTicks(h.maxTicks()))
		}
		predicted := 2 * h.TicksPerHour * (now() - began).Hours() // the rate is an estimate
		if more := ticks - usualTicks - int(predicted) - extra; count != nil && more > 0 {
			extra += more
			count.extra += more
		}
	}
	return isSignalled
}

// nextLeg returns where the next leg of a sleep ends, and how many timers fire at its first tick. While ticks are counted, that is
// its only one. The last leg has no tick before its end, so the timers there fire in the same order however the sleep was divided.
func (p *Process) nextLeg(end time.Duration) (stop time.Duration, timers int) {
	length := 10 * time.Minute
	if p.clock.ticks != nil {
		length = time.Nanosecond
	}
	at, timers := p.bubble.NextTimers()
	at = max(at, now())
	if timers == 0 || at >= end-1 {
		return end, 0
	}
	return min(at+length, end-1), timers
}

func (p *Process) sleepOneLeg(stop time.Duration, signal <-chan struct{}) (isSignalled bool) {
	p.unlocked(func() {
		timer := time.NewTimer(stop - now())
		defer timer.Stop()
		select {
		case <-signal:
			isSignalled = true
		case <-timer.C:
		}
	})
	return isSignalled
}

// maxTicks returns the most ticks of one sleep: more than a fast machine makes in the time of a step.
func (h *Host) maxTicks() int {
	const fastestTick = 250 * time.Nanosecond
	return int(min(h.Limit/fastestTick, 1<<31-1))
}

func tooManyTicks(limit int) error {
	lines := slices.Compact(slices.Sorted(slices.Values(bubble.Waits())))
	return fmt.Errorf("the timers of the service fire more than %d times without a call (it waits at %s): "+
		"let its ticker tick less often, or raise Options.HandlerTime", limit, strings.Join(lines, ", "))
}
