package bubble

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/source"
)

// Obey shortens the Runtime's limit once a search must stop: when its context has ended, or after maxTime unless that is 0.
// Call done after the search.
func (rt *Runtime) Obey(ctx context.Context, maxTime time.Duration) (done func()) {
	cancel := func() {}
	if maxTime > 0 {
		ctx, cancel = context.WithTimeout(ctx, maxTime)
	}
	rt.search.Store(&ctx)
	return func() {
		rt.search.Store(nil)
		cancel()
	}
}

// grace is how long a step can take when its search must stop. One that ends in time leaves the search its report.
const grace = time.Second

// IsOverdue reports whether something that began at a time must be given up.
func (rt *Runtime) IsOverdue(began time.Time) bool {
	return time.Since(began) > rt.limit || rt.isStopped(began)
}

// isStopped reports whether the search must stop, and has waited long enough for something that began at a time.
func (rt *Runtime) isStopped(began time.Time) bool {
	search := rt.search.Load()
	return time.Since(began) > grace && search != nil && (*search).Err() != nil
}

// Exit ends the program with an error, for a test that cannot return.
func (rt *Runtime) Exit(err error) {
	o := rt.Output
	fmt.Fprintf(o.Stderr, "caulk: %s cannot go on: %v\n", rt.t.Name(), err)
	o.dismiss()
	o.removeFiles()
	os.Exit(2)
}

// LimitCleanups makes the program end with an error if the cleanups of the test take longer than the Runtime's limit. They can
// wait for a mutex that a goroutine of a bubble has left locked. Any goroutine can call it; the first error counts.
func (rt *Runtime) LimitCleanups(err error) { rt.beforeCleanups.CompareAndSwap(nil, &err) }

// watchCleanups does what LimitCleanups promises. The goroutine of the test calls it, and later runs the cleanups. Nothing can run after the
// last one, but the goroutine ends then.
func (rt *Runtime) watchCleanups(err error) {
	header, _, _ := strings.Cut(stackDump(false), " [")
	name := rt.t.Name()
	rt.t.Cleanup(func() {
		time.AfterFunc(rt.limit, func() {
			if strings.Contains(stackDump(true), "\n"+header+" [") {
				fmt.Fprintf(os.Stderr, "caulk: a cleanup of %s does not return, after the test was refused: %v\n", name, err)
				os.Exit(2)
			}
		})
	})
}

// Waiter is a goroutine that waits for a mutex. It stays equal for as long as it waits.
type Waiter struct {
	Where string // as in "log.Logger.output (pay.go:12)"
	stack string
}

// WaiterOutside returns a goroutine outside of all bubbles that works for caulk, and waits for a mutex that is not caulk's.
func WaiterOutside() (w Waiter, found bool) {
	all, _ := parseDump(stackDump(true)) // Open has checked that dumps can be read
	for _, g := range all {
		if g.bubble != 0 || !g.isLocked() {
			continue
		}
		frames := slices.DeleteFunc(g.frames(), isInLock)
		caulk := slices.IndexFunc(frames, func(f runtime.Frame) bool { return source.IsCaulk(f.Function, f.File) })
		if caulk > 0 {
			locker := source.Frame(frames[0].Function, frames[0].File, frames[0].Line)
			return Waiter{locker.Function + userLine(slices.Values(frames[:caulk])), g.stack}, true
		}
	}
	return w, false
}

func isInLock(f runtime.Frame) bool {
	pkg, _ := splitFunction(f.Function)
	return pkg == "sync" || pkg == "internal/sync" || pkg == "runtime"
}

// LookInterval is a time between two calls of WaiterOutside with which they cost little.
func LookInterval() time.Duration { return 3 * dumpInterval() }
