package replay

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing/synctest"
	"time"
)

// A replay must know when all its goroutines have blocked. Usually, synctest.Wait is enough. But it
// does not return while a goroutine waits for a mutex, even if the holder of the mutex waits for an
// answer. So another goroutine watches each replay. If a replay hangs in this way, the search
// starts again, and now reads the states of all goroutines (Replayer.holdsLocks).

// watchInterval is the time between two checks of a running replay.
const watchInterval = 5 * time.Millisecond

const sleepsWithMutex = "a job sleeps while it holds a mutex that another job waits for: time cannot advance then (or it waits for a channel, which can be a timer or a deadlock)"

// watch runs the bubble of a replay, and ends the search if a mutex blocks it.
func (rp *Replayer) watch(r *replay, bubble func()) {
	done := make(chan any, 1)
	go func() {
		defer func() { done <- recover() }()
		bubble()
	}()
	for stuck := false; ; {
		select {
		case p := <-done:
			if p != nil && !strings.Contains(fmt.Sprint(p), "deadlock") {
				panic(p)
			} else if p != nil { // some goroutines never end
				rp.leak()
			}
			return
		case <-time.After(watchInterval):
			active, locked, _ := r.countGoroutines()
			before := stuck
			stuck = active == 0 && locked > 0
			if stuck && before { // the first time, a goroutine could have been about to continue
				rp.leak()
				if rp.holdsLocks.CompareAndSwap(false, true) {
					panic("the service holds a mutex while it calls") // ends the search
				}
				r.mu.Lock()
				defer r.mu.Unlock()
				if !r.stopped { // the replay is not complete, so its result must not be used
					r.failure = rp.Refuse(sleepsWithMutex)
				}
				return
			}
		}
	}
}

// maxLeaks limits the replays that leave goroutines behind, because each costs memory.
const maxLeaks = 20_000

func (rp *Replayer) leak() {
	if rp.leaks++; rp.leaks > maxLeaks {
		panic(rp.Refuse("%d replays left goroutines that never end: end them with the t.Context of New, or in t.Cleanup", rp.leaks))
	}
}

// inBubble parses "goroutine 12 [select (durable), 3 minutes, synctest bubble 4]:". Outside of a
// bubble, bubble is empty.
func inBubble(header string) (state, bubble string) {
	_, states, _ := strings.Cut(header, "[")
	states, _, _ = strings.Cut(states, "]")
	parts := strings.Split(states, ", ")
	if number, ok := strings.CutPrefix(parts[len(parts)-1], "synctest bubble "); ok {
		bubble = number
	}
	return parts[0], bubble
}

// countGoroutines counts the goroutines of the bubble that can continue, wait for a mutex, or sleep, without
// the caller. While a goroutine starts or helps the garbage collector, it belongs to no bubble, so
// running goroutines outside of bubbles count as active.
func (r *replay) countGoroutines() (active, locked, sleeping int) {
	ours, _ := r.bubble.Load().(string)
	b := make([]byte, 1<<16)
	n := runtime.Stack(b, true)
	for n == len(b) {
		b = make([]byte, 2*len(b))
		n = runtime.Stack(b, true)
	}
	for _, part := range strings.Split(string(b[:n]), "\n\n")[1:] { // the first is the caller
		header, _, _ := strings.Cut(part, "\n")
		state, bubble := inBubble(header)
		busy := slices.Contains([]string{"running", "runnable", "preempted", "semacquire"}, state) || strings.HasPrefix(state, "GC ")
		switch {
		case bubble == "" && busy:
			active++
		case bubble != ours:
		case strings.HasPrefix(state, "sync.Mutex"), strings.HasPrefix(state, "sync.RWMutex"):
			locked++
		case strings.HasPrefix(state, "sleep"):
			sleeping++
		case !strings.HasSuffix(state, "(durable)") && !strings.HasPrefix(state, "synctest."):
			active++
		}
	}
	return active, locked, sleeping
}

// header returns the first line of the current goroutine's stack trace.
func header() string {
	var b [100]byte
	return string(b[:runtime.Stack(b[:], false)])
}

// waitUntilBlocked waits until all other goroutines of the bubble have blocked.
func (r *replay) waitUntilBlocked() {
	if !r.rp.holdsLocks.Load() {
		r.yield(synctest.Wait)
		return
	}
	active, locked, sleeping := 1, 0, 0
	r.yield(func() {
		for active > 0 {
			runtime.Gosched()
			active, locked, sleeping = r.countGoroutines()
		}
	})
	if r.locked = locked; locked > 0 && r.failure == "" && len(r.newCalls) == 0 && !r.isWaiting() {
		r.failure = "deadlock: every job waits for a mutex that another one holds"
		if sleeping > 0 || locked < r.running { // a job that waits for a channel can be waiting for a timer
			r.failure = r.rp.Refuse(sleepsWithMutex)
		}
	}
}

// errStopped is the result of calls after the end of a replay, if their callers hold mutexes. The
// callers must release these, or other goroutines never end.
var errStopped = errors.New("service: the replay is over")

// endCaller ends a caller when the replay is over.
func (r *replay) endCaller(returns bool) (*Answer, error) {
	if returns || r.rp.holdsLocks.Load() {
		r.mu.Lock()
		r.lateCalls++
		canReturn := r.lateCalls < 1000 // a caller can retry for ever
		r.mu.Unlock()
		if canReturn {
			return nil, errStopped
		}
	}
	runtime.Goexit()
	return nil, context.Canceled
}
