package bubble

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"
)

// Runtime controls the global state of the program while services run: one processor, so that
// goroutines run in a repeatable order; the random numbers of crypto/rand and math/rand; and the
// standard streams.
type Runtime struct {
	Output *Output
	random

	t          *testing.T
	limit      time.Duration
	search     atomic.Pointer[context.Context] // see Obey
	processors int
	gcPercent  int
	resolver   *net.Resolver // the one to restore, or nil
	last       *Bubble       // has run last

	beforeCleanups atomic.Pointer[error] // see LimitCleanups
}

// gcPercent makes the garbage collector, which shares the one processor, run less often.
const gcPercent = 250

// SaveMemory lets the garbage collector run as often as it does by default, until Close.
func (rt *Runtime) SaveMemory() { debug.SetGCPercent(100) }

// Open takes control until Close. limit is the longest time for one function in a bubble. fatal is
// called in the goroutine that calls log.Fatal, with the message; the program exits if it returns.
func Open(t *testing.T, limit time.Duration, fatal func(message string)) (*Runtime, error) {
	if err := allowSeed(t); err != nil {
		return nil, err
	}
	output, err := capture(t, fatal)
	if err != nil {
		return nil, err
	}
	// A context makes its channel at the first use. If that were in a bubble, the next use would be a
	// fatal error, where now a census explains the mistake.
	t.Context().Done()

	rt := &Runtime{Output: output, t: t, limit: limit, processors: runtime.GOMAXPROCS(1)}
	rt.gcPercent = debug.SetGCPercent(gcPercent)
	err = cmp.Or(rt.controlCrypto(), rt.checkTimers())
	if err == nil { // a timer leads to its bubble
		err = rt.checkDumps()
	}
	if err != nil {
		rt.Close()
		return nil, err
	}
	rt.redirectGenerators()
	rt.ResetRandom()
	return rt, nil
}

// allowSeed makes rand.Seed work until the test ends.
func allowSeed(t *testing.T) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("a test that checks a service cannot be parallel, because it controls the random numbers of the whole process: remove t.Parallel")
		}
	}()
	t.Setenv("GODEBUG", os.Getenv("GODEBUG")+",randseednop=0")
	return nil
}

// Close gives up the control.
func (rt *Runtime) Close() {
	if err := rt.Output.release(); err != nil {
		rt.t.Log(err)
	}
	if err := rt.beforeCleanups.Load(); err != nil {
		rt.watchCleanups(*err)
	}
	if rt.resolver != nil {
		setResolver(rt.resolver)
	}
	runtime.GOMAXPROCS(rt.processors)
	debug.SetGCPercent(rt.gcPercent)
	seedMath(time.Now().UnixNano())
}
