package scenario

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
)

// An interrupt ends a test binary at once, and with it all that its searches have found. So the first SIGINT ends the searches instead.
// The process belongs to the user's tests: this package takes no other signal, none that is ignored, and never sends one.

// inParallel calls t.Parallel, and then returns the failure of a case, or "". The context of its check ends at an interrupt, also at one
// that comes while the case waits. The failure then also goes to standard error, because a second interrupt can end the process
// before go test prints the log.
func inParallel(t *testing.T, check func(interrupt context.Context) (failure string)) string {
	t.Helper()
	interrupt := interrupts.enter()
	defer interrupts.leave()
	t.Parallel()
	interrupts.poll()
	failure := check(interrupt)
	interrupts.poll()
	if interrupt.Err() != nil && failure == "" { // otherwise an interrupted run could pass
		failure = interruptedMessage
	}
	if interrupt.Err() != nil && failure != "" {
		fmt.Fprintf(os.Stderr, "%s: %s\n", t.Name(), strings.TrimRight(printable.Lines(failure), "\n"))
	}
	return failure
}

// interrupts is shared by all tests, as signals are. It asks now whether SIGINT is ignored, because package signal forgets that when
// any test has handled the signal for a while.
var interrupts = interruptWatch{isOff: signal.Ignored(os.Interrupt)}

// pollTime is the longest time until an interrupt is noticed.
const pollTime = 20 * time.Millisecond

// interruptWatch takes the first SIGINT that arrives while there are cases. It polls with a timer,
// and has no goroutine: cases wait until their test function has returned, so a deferred check for
// leaked goroutines would find one.
type interruptWatch struct {
	mu    sync.Mutex
	isOff bool // SIGINT was ignored from the start, or has been taken once
	cases int

	// These are valid while signals is not nil, which means that the watch waits for the signal.
	signals     chan os.Signal
	timer       *time.Timer
	ctx         context.Context
	endSearches context.CancelFunc
}

// enter adds a case, which must call leave. The context ends at an interrupt.
func (w *interruptWatch) enter() context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cases++
	if w.isOff || signal.Ignored(os.Interrupt) {
		return context.Background()
	}
	if w.signals == nil {
		w.ctx, w.endSearches = context.WithCancel(context.Background())
		w.signals = make(chan os.Signal, 1)
		signal.Notify(w.signals, os.Interrupt)
		w.timer = time.AfterFunc(pollTime, w.poll)
	}
	return w.ctx
}

func (w *interruptWatch) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cases--
	if w.cases == 0 && w.signals != nil {
		w.stop()
	}
}

// poll ends the searches if the signal has arrived.
func (w *interruptWatch) poll() {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.signals == nil:
	case len(w.signals) == 0:
		w.timer.Reset(pollTime)
	default:
		w.stop()
	}
}

// stop gives SIGINT its usual effect again, and ends the searches. The caller holds the lock.
func (w *interruptWatch) stop() {
	signal.Stop(w.signals)
	w.timer.Stop()
	if len(w.signals) > 0 {
		w.isOff = true
		fmt.Fprintln(os.Stderr, "caulk: interrupted. The scenarios that run or wait fail with what they know. A second interrupt ends the process.")
	}
	w.signals = nil
	w.endSearches()
}
