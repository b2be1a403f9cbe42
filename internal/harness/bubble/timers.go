package bubble

import (
	"fmt"
	"runtime"
	"testing/synctest"
	"time"
	"unsafe"
)

// Go has no function that tells when the clock of a bubble will stop next. But a timer refers to the heap that it is in, and a
// bubble has one heap for all its timers. The types here repeat the first fields of the runtime's, and are only read. checkTimers
// compares the result with timers that it knows.

type runtimeTimer struct {
	_      uintptr // a lock
	_      uint8
	state  uint8
	_      bool
	isFake bool
	_      [2]uint32
	when   int64 // in nanoseconds since 1970; 0: never
	_      int64
	_      func()
	_      any
	_      uintptr
	heap   *timerHeap
}

// isZombie is the bit in the state of a timer that is stopped, or for whose channel nobody waits.
const isZombie = 4

type timerHeap struct {
	_       uintptr // a lock
	entries []struct {
		timer *runtimeTimer
		_     int64
	}
}

// inRuntime returns the runtime's part of a timer, which follows the exported one.
func inRuntime(t *time.Timer) *runtimeTimer {
	return &(*struct {
		_     time.Timer
		timer runtimeTimer
	})(unsafe.Pointer(t)).timer
}

// NextTimers returns when the bubble's timers next fire, as an Offset, and how many do; 0 if none ever will. Sleeps and deadlines
// are timers, too. Call it inside the bubble, when all its other goroutines have blocked: nothing happens there before this time.
func (b *Bubble) NextTimers() (at time.Duration, count int) {
	if b.timers == nil {
		b.timers = ownTimers()
	}
	for _, e := range b.timers.entries {
		when := time.Duration(e.timer.when - epoch.UnixNano())
		switch {
		case e.timer.when == 0 || e.timer.state&isZombie != 0:
		case count == 0 || when < at:
			at, count = when, 1
		case when == at:
			count++
		}
	}
	return at, count
}

// checkTimers returns an error unless caulk reads the timers of this program correctly.
func (rt *Runtime) checkTimers() error {
	isRight := false
	b := rt.New()
	_, err := b.Close(func() { isRight = b.readsTimers() })
	if err == nil && !isRight {
		return fmt.Errorf("caulk cannot read the timers of %s: %s", runtime.Version(), otherGo)
	}
	return err
}

func (b *Bubble) readsTimers() bool {
	moved := time.AfterFunc(time.Millisecond, func() {})
	defer moved.Stop()
	if t := inRuntime(moved); !t.isFake || t.when != time.Now().Add(time.Millisecond).UnixNano() { // before any pointer is followed
		return false
	}
	moved.Reset(time.Minute)
	go time.Sleep(time.Minute)
	defer time.Sleep(time.Hour)

	left := make(chan struct{})
	go func() {
		select {
		case <-time.After(time.Second):
		case <-left:
		}
	}()
	synctest.Wait()
	first, one := b.NextTimers()
	close(left)
	synctest.Wait()
	second, two := b.NextTimers()
	return first == time.Second && one == 1 && second == time.Minute && two == 2
}
