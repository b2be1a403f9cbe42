package replay

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"
)

// replay is one run of a process. It constructs the service, and repeats the inputs one by one,
// each after all goroutines have blocked.
//
// It runs in a testing/synctest bubble, where time passes only if all goroutines wait. Random
// numbers depend only on the input.
type replay struct {
	rp             *Replayer
	t              *testing.T    // t, wake and built belong to the bubble
	wake           chan struct{} // something has happened
	built          chan struct{} // closed when New has returned
	started        time.Time     // when New was called
	process        string
	processAttempt Attempt      // runs New
	bubble         atomic.Value // the number of the bubble, a string
	service        any
	unchanged      bool // at the end, the service's memory is as New left it

	// mu guards the following fields. The bubble's main goroutine holds it except while it waits
	// for other goroutines, so the race detector knows their order.
	mu         sync.Mutex
	newCalls   []*call          // calls since the last input
	calls      map[CallID]*call // calls without an answer
	callCounts map[Attempt]int  // number of calls of each attempt
	ended      map[Attempt]Result
	running    int             // number of attempts that have not ended, including New
	failure    string          // why the replay ended early: a panic, or a difference from the previous replay
	serving    string          // the call whose function runs
	goroutines map[int]Attempt // the goroutines of jobs
	locked     int             // number of goroutines that wait for a mutex; a bubble's clock cannot advance while there are any
	stopped    bool
	lateCalls  int // number of calls after stopped was set
}

type jobKey struct{}

// Misuse is the panic value of a job that uses a fake wrongly. The job's name is put before it.
type Misuse string

// run replays a process, and calls last in the bubble when all goroutines have blocked. An error is
// in the field failure.
func (rp *Replayer) run(h History, last func(r *replay)) *replay {
	// Only on a single processor, a younger goroutine always has a higher number. This slows replays down, so it is
	// only done for services that need it.
	if rp.equalCalls.Load() {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
		return rp.runOnce(h, last)
	}
	r := rp.runOnce(h, last)
	if rp.equalCalls.Load() {
		return rp.run(h, last)
	}
	return r
}

func (rp *Replayer) runOnce(h History, last func(r *replay)) *replay {
	r := &replay{rp: rp, process: h.ProcessName(), goroutines: map[int]Attempt{}, calls: map[CallID]*call{}, callCounts: map[Attempt]int{}, ended: map[Attempt]Result{}}
	rp.replaying.Lock()
	defer rp.replaying.Unlock()
	rp.current.Store(r)
	defer rp.current.Store(nil)
	defer func() { // wait until the bubble's main goroutine has ended or blocked
		r.mu.Lock()
		defer r.mu.Unlock()
	}()
	rp.watch(r, func() { synctest.Test(rp.t, func(t *testing.T) { r.runInBubble(t, h, last) }) })
	return r
}

// runInBubble is the part of run that is in the bubble.
func (r *replay) runInBubble(t *testing.T, h History, last func(r *replay)) {
	r.t, r.wake, r.built = t, make(chan struct{}, 1), make(chan struct{})
	t.Cleanup(func() { // runs last, and orders the other cleanups before the next replay, even if the bubble never ends
		r.mu.Lock()
		defer r.mu.Unlock()
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.stop()
	_, number := inBubble(header())
	r.bubble.Store(number)
	r.rp.output.lines() // discard the output after the end of the previous replay
	r.yield(func() {
		time.Sleep(time.Duration(h.Process)*time.Microsecond + time.Duration(h.Crashes)*time.Millisecond)
	})
	r.started = time.Now()
	r.processAttempt = Attempt{0, h.Crashes}
	r.seed(h, CallID{r.processAttempt, 0})
	r.startAttempt(r.processAttempt, func(context.Context) error {
		r.service = r.rp.service.New(&recorder{t, r})
		close(r.built)
		return nil
	})
	r.waitForCalls()
	r.rp.memory.recordFirst(r, h)
	fresh, known := r.rp.memory.digest(r)
	clock := r.started
	for i, in := range h.Inputs {
		if r.failure != "" {
			return
		}
		if i > 0 {
			r.newCalls = nil // the effect of the first input includes the calls of New
		}
		r.seed(h, in.CallID)
		clock = r.clock(in.Attempt)
		r.handle(in)
		r.waitForCalls()
		if lines := r.rp.output.lines(); len(lines) > 0 {
			r.rp.output.logs[step{h.Process, in}] = lines
		}
	}
	r.unchanged = known && (r.running == 0 || !r.rp.holdsLocks.Load()) && time.Now().Equal(clock) && r.rp.memory.isUnchanged(r, fresh)
	if r.failure == "" && last != nil {
		last(r)
	}
}

// yield releases mu while f runs.
func (r *replay) yield(f func()) {
	r.mu.Unlock()
	defer r.mu.Lock()
	f()
}

// seed makes random numbers depend on the process and the input. So two attempts never get the same
// numbers, and the order of different jobs does not matter.
func (r *replay) seed(h History, in CallID) {
	cryptotest.SetGlobalRandom(r.t, uint64(h.Process)<<48|uint64(in.Job)<<32|uint64(in.Try)<<16|uint64(in.N))
}

// startAttempt starts an attempt in a new goroutine.
func (r *replay) startAttempt(a Attempt, do func(ctx context.Context) error) {
	r.running++
	ctx := context.WithValue(r.t.Context(), jobKey{}, a)
	go func() {
		r.update(func() { r.goroutines[goroutine()] = a })
		var ended Result // remains empty if the goroutine is stopped
		defer func() {
			p := recover()
			if m, ok := p.(Misuse); ok {
				r.fail(r.rp.Refuse("%s %s%s", r.rp.service.Title(a), m, line(true)))
			} else if p != nil {
				r.fail(fmt.Sprintf("%s panics: %v%s", r.rp.service.Title(a), p, line(true)))
			} else if ended.Text != "" {
				r.update(func() { r.ended[a] = ended; r.running-- })
			}
		}()
		if err := do(ctx); err != nil {
			ended = Result{"error: " + err.Error(), err}
		} else {
			ended.Text = Succeeded
		}
	}()
}

func (r *replay) fail(reason string) { r.update(func() { r.failure = cmp.Or(r.failure, reason) }) }

// update calls f and wakes the replay, unless the replay is over.
func (r *replay) update(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return
	}
	f()
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// clock returns the start time of an attempt. It differs between attempts, because services derive
// keys from it. Jobs that share a process can start in any order, so they all start at the same
// time.
func (r *replay) clock(a Attempt) time.Time {
	if r.rp.memory.shared {
		return r.started
	}
	return r.started.Add(time.Duration(a.Try) * time.Millisecond)
}

// handle passes an input to the process.
func (r *replay) handle(in Input) {
	if in.N == 0 {
		r.yield(func() { time.Sleep(time.Until(r.clock(in.Attempt))) })
		r.startAttempt(in.Attempt, func(ctx context.Context) error {
			<-r.built
			return r.rp.service.Do(ctx, in.Job, r.service)
		})
		return
	}
	c := r.open(in.CallID, in.Call)
	if c == nil {
		return
	}
	delete(r.calls, c.id)
	if deadline, ok := c.ctx.Deadline(); ok && in.Answer.TimedOut && r.locked > 0 {
		r.rp.skipsDeadlines.Store(true)
	} else if ok && in.Answer.TimedOut {
		r.yield(func() { time.Sleep(time.Until(deadline)) })
		r.waitUntilBlocked() // so that the caller notices its deadline first
	}
	if !c.abandoned {
		c.reply <- &in.Answer
	}
}

// open returns an open call. If the process has made a different call, it returns nil, and the
// replay ends.
func (r *replay) open(id CallID, name string) *call {
	c, instead := r.calls[id], "does not"
	if c != nil && c.String() == name {
		return c
	} else if c != nil {
		instead = "calls " + c.String() + c.line
	}
	r.failure = r.rp.RefuseNondeterminism(r.rp.service.Title(id.Attempt), "calls "+name, instead)
	return nil
}

// maxIdleTime is the longest time for which all jobs can sleep.
const maxIdleTime = time.Hour

// waitForCalls waits until all jobs have ended or wait for answers. If jobs sleep while no call is
// open, it lets time pass.
func (r *replay) waitForCalls() {
	for {
		r.waitUntilBlocked()
		if r.failure != "" || r.running == 0 || len(r.newCalls) > 0 || r.isWaiting() {
			break
		}
		r.yield(func() {
			select {
			case <-r.wake:
			case <-time.After(maxIdleTime):
				r.fail("a job is blocked: no call is open, and nothing happened for an hour")
			}
		})
	}
	r.number()
}

// isWaiting reports whether a caller waits for an answer.
func (r *replay) isWaiting() bool {
	for _, c := range r.calls {
		if !c.abandoned {
			return true
		}
	}
	return false
}

// stop ends the goroutines that wait for answers. If their deferred functions call fakes, these
// calls end too, because recover does not stop Goexit.
func (r *replay) stop() {
	r.stopped = true
	for _, c := range r.calls { //tidy:unordered what they do then makes no difference
		if !c.abandoned {
			c.reply <- nil
		}
	}
}
