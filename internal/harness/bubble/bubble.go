// Package bubble contains everything in the check of a service that depends on Go's runtime:
// testing/synctest, the text of stack dumps, goroutine labels, the global sources of random numbers,
// and the standard streams. It returns an error for what it does not understand.
package bubble

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/metrics"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// Bubble is a testing/synctest bubble that runs functions on request. Its clock stands still between
// them. Only the newest Bubble that is not closed can be used, or one that is resumed, and only while a
// Runtime is open.
type Bubble struct {
	T *testing.T // valid inside the bubble

	rt            *Runtime
	number        int        // in stack dumps; 0 until it has been suspended, because it is the newest until then
	timers        *timerHeap // nil until NextTimers needs it
	random        *ownRandom // nil unless it has called Seed
	work          chan func()
	busy          atomic.Bool
	ended         atomic.Bool
	hasProgressed atomic.Bool // see ReportProgress
	leaked        bool        // goroutines were left when it ended
}

// ErrMutex means that a function waits for time to pass, or in synctest.Wait, while another goroutine
// waits for a mutex. Neither ever returns then.
var ErrMutex = errors.New("a goroutine waits for a mutex, which stops the clock")

// ErrForeign means that a goroutine waits for something outside of its bubble. The function can GoOn if that wait ends.
var ErrForeign = errors.New("the service waits for a channel, context or WaitGroup that was made outside of New")

// New starts a bubble.
func (rt *Runtime) New() *Bubble {
	b := &Bubble{rt: rt, work: make(chan func(), 1)}
	go func() {
		defer b.ended.Store(true)
		defer func() {
			p := recover()
			b.leaked = p != nil
			if b.leaked && !strings.HasPrefix(fmt.Sprint(p), "deadlock") { // its type is not exported
				panic(p)
			}
		}()
		synctest.Test(rt.t, func(t *testing.T) {
			GrowStack()
			b.T = t
			for f := range b.work {
				f()
				b.busy.Store(false)
			}
		})
	}()
	return b
}

// Do runs a function in the bubble's main goroutine, and waits for it. It returns an error if the
// function cannot finish, or takes longer than the Runtime's limit. The bubble is then lost, with its
// goroutines.
func (b *Bubble) Do(f func()) error {
	return b.await(func() {
		b.busy.Store(true)
		b.work <- f
	})
}

// GoOn waits again for the function of a Do that has returned ErrForeign.
func (b *Bubble) GoOn() error { return b.await(func() {}) }

func (b *Bubble) await(start func()) error {
	if b.rt.last != b {
		b.rt.last = b
		emptyPools()
	}
	b.rt.Output.divert()
	defer b.rt.Output.restore()
	start()
	err := b.watch()
	if err == nil && b.busy.Load() {
		return errors.New("the function of a call blocks or ends its goroutine: it may only use the data of its fake, and must return")
	}
	return err
}

// Close runs a last function, and ends the bubble. It reports whether all goroutines have ended.
func (b *Bubble) Close(last func()) (clean bool, err error) {
	err = b.Do(last)
	if err == nil {
		clean, err = b.End()
	}
	if errors.Is(err, ErrMutex) {
		return false, nil
	}
	return clean, err
}

// End is Close without a function, and can return ErrMutex.
func (b *Bubble) End() (clean bool, err error) {
	b.busy.Store(true)
	close(b.work)
	err = b.watch()
	return err == nil && !b.leaked, err
}

// ReportProgress makes the Runtime's limit for the function that runs in the bubble count from now.
func (b *Bubble) ReportProgress() { b.hasProgressed.Store(true) }

// watch waits until the bubble is idle or has ended.
//
// It yields instead of blocking. On one processor, it therefore runs whenever the bubble cannot, and
// before the runtime polls the network. So it sees every wait for a socket, however short.
func (b *Bubble) watch() error {
	var began, progressed, dumped time.Time
	for turns := 0; ; turns++ {
		runtime.Gosched()
		if !b.busy.Load() || b.ended.Load() {
			return nil
		}
		if turns == 0 {
			began = time.Now()
			progressed = began
			dumped = began
		}
		if turns%4 < 3 || runnable() > 0 && time.Since(dumped) < dumpInterval() {
			continue
		}
		c := takeCensus(b.number)
		dumped = time.Now()
		hasProgressed := b.hasProgressed.Swap(false)
		if hasProgressed {
			progressed = dumped
		}
		switch {
		case !b.busy.Load() || b.ended.Load():
		case c.err() != nil:
			return c.err()
		case c.active == 0 && c.Locked > 0:
			return ErrMutex
		case time.Since(progressed) > b.rt.limit:
			return fmt.Errorf("the service runs for %v without a call%s: end the loop, let its ticker tick less often, or raise Options.HandlerTime", b.rt.limit, c.activeAt)
		case b.rt.isStopped(began):
			return fmt.Errorf("the search is stopped while the service runs without a call%s: end the loop, or allow more time", c.activeAt)
		}
	}
}

// dumpInterval is the time between two stack dumps while other goroutines keep the processor busy.
func dumpInterval() time.Duration {
	return 100*time.Millisecond + time.Duration(runtime.NumGoroutine())*100*time.Microsecond
}

// runnable returns about how many other goroutines can run.
func runnable() uint64 {
	samples := [...]metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(samples[:])
	return samples[0].Value.Uint64()
}

// Yield lets the other goroutines of the bubble run until they seem to have blocked. It is much
// quicker than Settle, but can return too early while the garbage collector runs. Call it inside the
// bubble.
func Yield() {
	const most = 100 // goroutines outside the bubble can be busy for ever
	for range most {
		runtime.Gosched()
		if runnable() <= 1 { // the caller of Do
			return
		}
	}
}

// Settle waits until all other goroutines of the bubble have blocked. Unlike synctest.Wait, it also
// returns if some wait for a mutex; only then does it count them. Call it inside the bubble.
func Settle() (Blocked, error) {
	for {
		Yield()
		if IsIdle() {
			return Blocked{}, nil
		}
		c := takeCensus(0)
		if c.active == 0 || c.err() != nil {
			return c.Blocked, c.err()
		}
	}
}

// epoch is the time at which the clock of a bubble starts.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Offset returns how long after the start of a bubble's clock a time is.
func Offset(t time.Time) time.Duration { return t.Sub(epoch) }

// Time is the inverse of Offset.
func Time(offset time.Duration) time.Time { return epoch.Add(offset) }

// Inside reports whether the caller is in a bubble, whose clock has no monotonic reading.
func Inside() bool {
	now := time.Now()
	return now == now.Round(0)
}
