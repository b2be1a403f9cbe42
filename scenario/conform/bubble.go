package conform

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/call"
)

// After these failures, no other node can run.
var (
	errHangs     = errors.New("it does not become idle: a goroutine loops, or waits for a mutex or for something outside of the bubble")
	errEndsTest  = errors.New("the adapter has failed or skipped the test")
	errNoCleanup = errors.New("the node leaves goroutines behind: stop them in a Cleanup of the t with which it was created")
)

// bubbles runs functions in bubbles of testing/synctest, one at a time.
type bubbles struct {
	t     *testing.T
	limit time.Duration // of an event, in real time
	event atomic.Int64  // the index of the present one, which the function sets

	firstPanic sync.Once
}

// run returns an error if a function panics, blocks or hangs. Nothing can recover the panic of
// another goroutine. But that inherits a label with a command, which Go prints with its stack.
func (b *bubbles) run(command string, f func(*testing.T)) error {
	b.event.Store(0)
	done := make(chan error, 1)
	go pprof.Do(context.Background(), pprof.Labels("to run only this sequence", command), func(context.Context) {
		b.enter(f, done)
	})
	for last := int64(-1); b.event.Load() != last; {
		last = b.event.Load()
		select {
		case err := <-done:
			return err
		case <-time.After(b.limit):
		}
	}
	return errHangs
}

func (b *bubbles) enter(f func(*testing.T), done chan<- error) {
	var failure error
	var hasReturned bool // from f, which Fatal and Skip prevent
	var hasLeft bool     // the bubble, which any failure of its test prevents
	defer func() {
		isDeadlock := recover() != nil
		switch {
		case failure != nil:
		case isDeadlock && hasReturned:
			failure = errNoCleanup
		case isDeadlock:
			failure = errors.New("the adapter and all goroutines of the node are blocked")
		case !hasReturned || !hasLeft:
			failure = errEndsTest
		}
		done <- failure
	}()
	synctest.Test(b.t, func(t *testing.T) {
		if p := call.Try(func() { f(t) }); p != nil {
			failure = fmt.Errorf("it panics: %s\n%s", p.Value, p.Stack)
			b.firstPanic.Do(func() { t.Log("a node has failed: ", failure) }) // its Cleanup can end the process
		}
		hasReturned = true
	})
	hasLeft = true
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
