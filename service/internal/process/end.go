package process

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Go cannot stop a goroutine from outside, and a panic in one that the service has started ends the
// program. Invented errors and runtime.Goexit cause such panics in correct code. So a process that is
// no longer needed runs to its end with true answers, from a copy of the data of a state that it was in.
// Then its context is cancelled. Its cleanups run when New and the jobs have returned, because a job need not expect that
// its client is closed. One that has not returned after a minute can be waiting for a cleanup, so they run then, too.

// ending is the state of a process that is being ended.
type ending struct {
	p         *Process
	callsLeft int

	mu   sync.Mutex
	data []any // of each fake; nil until it is called
}

// count ends the calling goroutine if it seems to be in an endless loop.
func (e *ending) count() {
	e.callsLeft--
	if e.callsLeft < 0 {
		runtime.Goexit()
	}
}

// end ends the current process. The caller has the watchdog's mutex.
func end(p *Process) {
	h := p.host
	e := &ending{p: p, callsLeft: 2 * maxCalls, data: make([]any, len(h.Fakes))}
	wasBuilt := p.status.Built
	clean := false
	err := h.Processes.do(p, e.run)
	if err == nil && h.Processes.makeRoomFor(p) {
		err = p.bubble.Do(e.goOn)
	}
	if err == nil {
		clean, err = p.bubble.End()
	}
	h.Processes.remove(p)
	if !clean {
		h.watchdog.checkLost()
		h.leak()
		h.hasBuiltLeaked = h.hasBuiltLeaked || wasBuilt
	}
	if err != nil && !errors.Is(err, bubble.ErrMutex) {
		h.Refuse(fmt.Errorf("while a replay ends, after its context has been cancelled and its connections reset, %w", err))
	}
}

func (e *ending) run() {
	p := e.p
	h := p.host
	h.mu.Lock()
	p.ending = e
	for range p.clock.last {
		p.clock.releaseNext()
	}
	open := slices.Concat(p.open, p.fresh)
	isBusy := len(open) > 0 || slices.ContainsFunc(p.status.Jobs, func(a Attempt) bool { return a.Running })
	h.mu.Unlock()
	p.releaseThreads()
	for _, c := range open {
		close(c.done)
		e.letRun()
	}
	if h.Processes.Alone { // another process can have left a context of this one locked
		go p.cancel()
	} else {
		p.cancel()
	}
	h.mu.Lock()
	e.callsLeft = maxCalls / 4
	hasCleanups := len(p.cleanups) > 0
	longest := h.longestSleep(isBusy)
	h.mu.Unlock()
	e.letRun()

	if hasCleanups {
		e.await(time.Minute)
		isStuck := e.isRunning()
		e.cleanUp()
		if isStuck && e.isRunning() { // if it woke up, it would find its clients closed
			return
		}
		e.await(time.Minute)
	}
	const ownGoroutines = 3
	for _, d := range []time.Duration{time.Second, time.Minute, time.Hour, 48 * time.Hour} {
		if runtime.NumGoroutine() <= p.goroutines+ownGoroutines {
			return
		}
		if d > longest {
			e.abandon()
			return
		}
		time.Sleep(d)
	}
}

// goOn continues run for the goroutines that have waited for other processes to end.
func (e *ending) goOn() {
	e.p.releaseThreads()
	e.letRun()
	e.await(time.Minute)
}

// isRunning reports whether New, a job or a cleanup has not returned.
func (e *ending) isRunning() bool {
	e.p.host.mu.Lock()
	defer e.p.host.mu.Unlock()
	return e.p.running > 0
}

// await lets time pass for as long as isRunning, up to a limit.
func (e *ending) await(limit time.Duration) {
	p := e.p
	for end := now() + limit; e.isRunning() && now() < end; e.letRun() {
		timer := time.NewTimer(end - now())
		select {
		case <-p.clock.wake:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// cleanUp starts the cleanups, the last one first.
func (e *ending) cleanUp() {
	p := e.p
	h := p.host
	h.mu.Lock()
	cleanups := p.cleanups
	e.callsLeft = maxCalls / 4
	p.running++
	h.mu.Unlock()
	go func() {
		defer func() {
			h.mu.Lock() // orders the cleanups before the next process, even if this one never ends
			defer h.mu.Unlock()
			p.running--
			p.clock.wakeUp()
		}()
		for _, f := range slices.Backward(cleanups) {
			Guard("New", f)
		}
	}()
	e.letRun()
}

// longestSleep returns how long an ending process waits for goroutines that sleep. If earlier ones have not
// ended, they probably have tickers, which make that slow.
func (h *Host) longestSleep(isBusy bool) time.Duration {
	switch {
	case h.leaks <= slowLeaks && h.TicksPerHour == 0 && h.Starts > 2*slowLeaks:
		return 48 * time.Hour
	case h.leaks <= slowLeaks:
		return time.Hour
	case isBusy:
		return time.Minute
	}
	return 0
}

// letRun waits until the goroutines of an ending process have blocked, or with mutexes, until they seem to.
func (e *ending) letRun() {
	if e.p.clock.careful {
		bubble.Yield()
	} else {
		synctest.Wait()
	}
}

// answer answers a call of a process that is being ended.
func (e *ending) answer(r *fake.Request) (any, error) {
	if r.Remote != nil { // its engine cannot be reached from here, and clients expect that connections break
		return nil, fake.ErrReset
	}
	p := e.p
	index := slices.Index(p.host.Fakes, r.Fake)
	e.mu.Lock()
	data := e.data[index]
	e.data[index] = nil // the function can call the same fake
	e.mu.Unlock()
	switch {
	case data != nil:
	case p.Around != nil:
		data = value.Clone(p.Around[index].Value)
	default:
		data = value.Clone(r.Fake.Start)
	}
	var result any
	err := fake.ErrReset // if the function panics
	Guard("", func() {
		value.MakeMaps(data)
		result, err = r.Do(data)
		result = value.Clone(result)
	})
	e.mu.Lock()
	e.data[index] = data
	e.mu.Unlock()
	if errors.Is(err, fake.ErrWait) {
		<-p.ctx.Done()
		return nil, p.ctx.Err()
	}
	return result, err
}
