package scenario

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// An interrupt ends a test binary at once, and with it all that its searches have found. So while cases are running, the signal
// ends their searches instead. Each case writes what it knows. Then the signal is sent again, and has its usual effect.

// interruptible returns the failure of a case, or "". The context of its check ends at an interrupt. The failure then also goes to
// standard error, because the process ends before the test can log it.
func interruptible(t *testing.T, check func(interrupt context.Context) (failure string)) string {
	t.Helper()
	interrupt, leave := running.enter(t.Context())
	defer leave()
	failure := check(interrupt)
	if interrupt.Err() != nil && failure != "" {
		fmt.Fprintf(os.Stderr, "%s: %s\n", t.Name(), strings.TrimRight(printable.Lines(failure), "\n"))
	}
	return failure
}

// running contains the cases that are searching. Signals belong to the process, so there is one for all tests.
var running watchedCases

// watchedCases is a set of cases that an interrupt ends.
type watchedCases struct {
	mu      sync.Mutex
	current *signalWatch // nil while there is no case
}

// signalWatch lasts from the start of a case until no case is running.
type signalWatch struct {
	cases    int
	signals  chan os.Signal
	ctx      context.Context // it ends at a signal
	received os.Signal       // valid when done is closed; nil: none
	done     chan struct{}
	over     chan struct{} // closed when the last case has left
}

// enter adds a case. The context ends with its parent, or at an interrupt.
//
// The case must call leave when it has written its result. After an interrupt, leave waits for the other cases, and ends the
// process, unless the program handles the signal itself.
func (c *watchedCases) enter(parent context.Context) (_ context.Context, leave func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		c.current = watchSignals()
	}
	w := c.current
	w.cases++
	ctx, cancel := context.WithCancel(parent)
	stop := context.AfterFunc(w.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
		if c.remove(w) {
			w.end()
		} else if w.ctx.Err() != nil {
			<-w.over
		}
	}
}

// remove removes a case, and reports whether it was the last.
func (c *watchedCases) remove(w *signalWatch) (isLast bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w.cases--
	if w.cases == 0 {
		c.current = nil
	}
	return w.cases == 0
}

func watchSignals() *signalWatch {
	ctx, cancel := context.WithCancel(context.Background())
	w := &signalWatch{signals: make(chan os.Signal, 1), ctx: ctx, done: make(chan struct{}), over: make(chan struct{})}
	signal.Notify(w.signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		defer close(w.done)
		defer cancel()
		w.received = <-w.signals
		signal.Stop(w.signals) // a second interrupt ends the process at once
	}()
	return w
}

// end stops the watch, and sends the signal again if there was one.
func (w *signalWatch) end() {
	defer close(w.over)
	signal.Stop(w.signals)
	close(w.signals)
	<-w.done
	if w.received == nil {
		return
	}
	self, err := os.FindProcess(os.Getpid())
	if err != nil || self.Signal(w.received) != nil { // Windows cannot send it
		os.Exit(1)
	}
	const delivery = time.Second // no further test must begin before the signal arrives
	time.Sleep(delivery)
}
