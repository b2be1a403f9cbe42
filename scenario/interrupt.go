package scenario

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"testing"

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
	failure := check(interrupt)
	if interrupt.Err() != nil && failure != "" {
		fmt.Fprintf(os.Stderr, "%s: %s\n", t.Name(), strings.TrimRight(printable.Lines(failure), "\n"))
	}
	return failure
}

// interrupts is shared by all tests, as signals are. It asks now whether SIGINT is ignored, because package signal forgets that when
// any test has handled the signal for a while.
var interrupts = interruptWatch{isOff: signal.Ignored(os.Interrupt)}

// interruptWatch takes the first SIGINT that arrives while there are cases.
type interruptWatch struct {
	mu    sync.Mutex
	isOff bool // SIGINT was ignored from the start, or has been taken once
	cases int

	// These are nil unless the watch waits for the signal.
	signals chan os.Signal
	ctx     context.Context // it ends at the signal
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
		ctx, cancel := context.WithCancel(context.Background())
		w.signals, w.ctx = make(chan os.Signal, 1), ctx
		signal.Notify(w.signals, os.Interrupt)
		go w.await(w.signals, cancel)
	}
	return w.ctx
}

func (w *interruptWatch) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cases--
	if w.cases == 0 {
		w.stop()
	}
}

// await ends the searches if a signal arrives before its channel is closed.
func (w *interruptWatch) await(signals <-chan os.Signal, endSearches func()) {
	defer endSearches()
	if _, hasArrived := <-signals; !hasArrived {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isOff = true
	w.stop()
	fmt.Fprintln(os.Stderr, "caulk: interrupted. The scenarios that run or wait fail with what they know. A second interrupt ends the process.")
}

// stop gives SIGINT its usual effect again. The caller holds the lock.
func (w *interruptWatch) stop() {
	if w.signals == nil {
		return
	}
	signal.Stop(w.signals)
	close(w.signals)
	w.signals, w.ctx = nil, nil
}
