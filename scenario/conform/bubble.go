package conform

import (
	"context"
	"errors"
	"os"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
)

// The boundary explains none of these failures. See also bubbles.stopAfter.
var (
	errHangs     = errors.New("it does not become idle: a goroutine loops, or waits for a mutex or for something outside of the bubble, such as a socket")
	errTimeout   = errors.New("it has not become idle before the test's timeout: if it is only slow, allow more time with -timeout")
	errEndsTest  = errors.New("the adapter has failed the test")
	errSkips     = errors.New("the adapter has skipped the test")
	errNoCleanup = errors.New("the node leaves goroutines behind: stop them in a Cleanup of the t with which it was created, " +
		"and sleep at its end if they need time, because the clock stops after it")
)

var errDeadlock = errors.New("the adapter and all goroutines of the node are blocked")

func isFinal(err error) bool {
	return slices.Contains([]error{errHangs, errTimeout, errEndsTest, errSkips, errNoCleanup}, err)
}

// panicError is a panic in a method of the adapter.
type panicError struct{ value, stack string }

func (e panicError) Error() string { return "it panics: " + e.value + "\n" + e.stack }

// bubbles runs functions in bubbles of testing/synctest, one at a time.
type bubbles struct {
	t        *testing.T
	limit    time.Duration // of an event, in real time
	deadline time.Time     // of all events; it can be zero
	showsLog bool          // each bubble logs to the test
	event    atomic.Int64  // the index of the present one, which the function sets

	// Of the last bubble.
	number    atomic.Int64
	log       func() string
	hasFailed bool // its t, as with Errorf; only a report passes that on to the test

	hasDeadlocked bool // a bubble has ended without its Cleanup
	isSpent       bool // no other node can run
	firstPanic    sync.Once
}

// run returns an error if a function panics, blocks or hangs. Nothing can recover the panic of
// another goroutine. But that inherits a label with a command, which Go prints with its stack.
func (b *bubbles) run(command string, f func(*testing.T)) error {
	b.event.Store(0)
	parent := b.t
	if b.log == nil {
		bubble.EmptyPools() // a timer or a channel in a pool works only where it was made
	}
	b.log = func() string { return "" }
	if !b.showsLog {
		parent, b.log = bubble.Muted(b.t)
	}
	done := make(chan error, 1)
	go pprof.Do(context.Background(), pprof.Labels("to run only this sequence", command), func(context.Context) {
		b.enter(parent, f, done)
	})
	err := b.await(done)
	bubble.EmptyPools()
	b.hasFailed = parent != b.t && parent.Failed()
	b.hasDeadlocked = b.hasDeadlocked || err == errDeadlock
	return err
}

// stopAfter lets no other node run if a failure, which can be nil, rules that out.
func (b *bubbles) stopAfter(err error) {
	isOnlyOfBubble := err == errEndsTest && !b.t.Failed()
	lacksCleanup := b.hasDeadlocked && err != nil && err != errDeadlock // as when a node still holds a name or a lock
	b.isSpent = b.isSpent || isFinal(err) && !isOnlyOfBubble || lacksCleanup
}

func (b *bubbles) await(done <-chan error) error {
	var timeout <-chan time.Time
	if !b.deadline.IsZero() {
		timeout = time.After(time.Until(b.deadline))
	}
	for last := int64(-1); b.event.Load() != last; {
		last = b.event.Load()
		select {
		case err := <-done:
			return err
		case <-timeout:
			return errTimeout
		case <-time.After(b.limit):
		}
	}
	return errHangs
}

func (b *bubbles) enter(parent *testing.T, f func(*testing.T), done chan<- error) {
	var failure error
	var own *testing.T
	var hasReturned bool // from f, which Fatal and Skip prevent
	var hasLeft bool     // the bubble, which a failure of its test prevents, unless that is forgiven
	defer func() {
		isDeadlock := recover() != nil
		hasFailed := parent != b.t && parent.Failed()
		switch {
		case failure != nil:
		case own != nil && own.Skipped() && !own.Failed() && !hasFailed:
			failure = errSkips
		case isDeadlock && hasReturned:
			failure = errNoCleanup
		case isDeadlock:
			failure = errDeadlock
		case !hasReturned || !hasLeft || hasFailed:
			failure = errEndsTest
		}
		done <- failure
	}()
	synctest.Test(parent, func(t *testing.T) {
		own = t
		if parent != b.t {
			t.Cleanup(func() { bubble.Forgive(t) })
		}
		b.number.Store(int64(bubble.Number()))
		if p := call.Try(func() { f(t) }); p != nil {
			failure = panicError{p.Value, p.Stack}
			if !b.hasDeadlocked {
				b.firstPanic.Do(func() { b.t.Log("a node has failed:", printable.Lines(failure.Error())) }) // its Cleanup can end the process
			}
		}
		hasReturned = true
	})
	hasLeft = true
}

// evidence returns whole lines about the last bubble, whose error can be nil: where its goroutines
// are stuck, and its log.
func (b *bubbles) evidence(err error) (text string) {
	if slices.Contains([]error{errHangs, errTimeout, errNoCleanup, errDeadlock}, err) {
		const caulk = "github.com/caulk-go/caulk/"
		text = bubble.Stacks(int(b.number.Load()), caulk+"scenario/conform.", caulk+"internal/call.")
	}
	if log := b.log(); log != "" {
		text += "the node's log:\n" + log
	}
	return text
}

// showLabels makes Go print the labels of a goroutine that panics.
func showLabels() error {
	const setting = "tracebacklabels=1"
	before := os.Getenv("GODEBUG")
	if strings.Contains(before, setting) {
		return nil
	}
	return os.Setenv("GODEBUG", strings.TrimPrefix(before+","+setting, ","))
}
