package call

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/model"
)

// Watch runs caulk's code, which calls user code, and abandons a call that takes too long. The
// goroutine of this call cannot be stopped. So it holds a lock except while user code runs, and an
// abandoned goroutine never gets the lock again.
type Watch struct {
	lock      sync.Mutex
	calls     int         // number of calls started
	inside    bool        // user code is running
	where     func() Site // of the last call
	abandoned bool        // this call took too long
	exit      error       // the error if user code ended the goroutine
}

// Watched runs f in a new goroutine, and returns its error. If f makes a call with Watch.Call that
// takes longer than the limit, it returns a *TimeoutError, at the latest after one and a half times
// the limit. After that, f does not continue, even if the call returns, so the caller can use its
// data again.
//
// Use one Watched for many calls, because a goroutine and a timer take longer than most handlers.
func Watched(limit time.Duration, f func(w *Watch) error) error {
	w := &Watch{}
	done := make(chan error, 1)
	go func() {
		w.lock.Lock()
		var err error
		finished := false
		defer func() {
			if finished || w.exit != nil { // otherwise it was abandoned, or caulk has panicked
				w.lock.Unlock()
				done <- err
			}
		}()
		err = f(w)
		finished = true
	}()
	tick := time.NewTicker(max(limit/4, time.Millisecond))
	defer tick.Stop()
	seen, since := 0, time.Now()
	for {
		select {
		case err := <-done:
			if err == nil {
				err = w.exit
			}
			return err
		case <-tick.C:
		}
		w.lock.Lock()
		if w.calls != seen {
			seen, since = w.calls, time.Now()
		}
		w.abandoned = w.inside && time.Since(since) >= limit
		w.lock.Unlock()
		if w.abandoned {
			return &TimeoutError{w.where(), limit}
		}
	}
}

// Call calls user code. It returns an error if f panics. If the call was abandoned, Call does not
// return.
//
// f must not change shared data, and must use View to read system states.
func (w *Watch) Call(where func() Site, f func()) (panicked *PanicError) {
	w.calls++
	w.where, w.inside = where, true
	w.lock.Unlock()
	finished := false
	begun := choice.Now()
	defer func() {
		p := recover()
		w.reenter()
		w.inside = false
		switch {
		case choice.HasStrayed(begun) && (finished || p != nil): // f may have recovered, or panicked with something else
			panicked = panicOf(where(), choice.ErrStray)
		case finished:
		case p == nil:
			w.exit = panicOf(where(), goexitText)
		default:
			panicked = panicOf(where(), p)
		}
	}()
	f()
	finished = true
	return nil
}

// Try calls user code in the calling goroutine, without a time limit. It returns an error if f panics.
func Try(f func()) (panicked *PanicError) {
	defer func() {
		if p := recover(); p != nil {
			panicked = panicOf(Site{}, p)
		}
	}()
	f()
	return nil
}

// reenter acquires the lock after user code, or ends the goroutine if it was abandoned.
func (w *Watch) reenter() {
	w.lock.Lock()
	if w.abandoned {
		w.lock.Unlock()
		runtime.Goexit()
	}
}

// View returns a view that user code can read during a Call.
func (w *Watch) View(v model.View) model.View { return watchedView{v, w} }

type watchedView struct {
	model.View
	w *Watch
}

func (v watchedView) State(id model.ID) any { return read(v.w, func() any { return v.View.State(id) }) }
func (v watchedView) Crashed(id model.ID) bool {
	return read(v.w, func() bool { return v.View.Crashed(id) })
}
func (v watchedView) Observer() any                  { return read(v.w, v.View.Observer) }
func (v watchedView) InFlight() []model.Message[any] { return read(v.w, v.View.InFlight) }
func (v watchedView) ActiveCuts() []model.Cut {
	return read(v.w, func() []model.Cut { return model.CutsOf(v.View) })
}

func (v watchedView) InFlightOnce() []model.Message[any] {
	return read(v.w, func() []model.Message[any] { return InFlightOnce(v.View) })
}

// InFlightOnce returns the messages that model.AnyInFlight tests in a view. It is for views that wrap another.
func InFlightOnce(v model.View) (messages []model.Message[any]) {
	model.AnyInFlight(v, func(m model.Message[any]) bool {
		messages = append(messages, m)
		return false
	})
	return messages
}

// read runs caulk's code during a Call.
func read[T any](w *Watch, f func() T) T {
	w.reenter()
	defer w.lock.Unlock()
	return f()
}

// Watched runs f like the function Watched. f can call all methods of the Caller, which then use
// the same Watch.
func (c *Caller) Watched(f func() error) error {
	outer := c.watch
	defer func() { c.watch = outer }()
	return Watched(c.limit, func(w *Watch) error {
		c.watch = w
		return f()
	})
}

// Paused runs f, which can block for long, and calls no user code. It must be called between two calls of user code. Meanwhile the
// current Watch is not locked, because a goroutine that waits for a lock stops the clock of testing/synctest.
func (c *Caller) Paused(f func()) {
	if w := c.watch; w != nil {
		w.lock.Unlock()
		defer w.lock.Lock()
	}
	f()
}

// Within runs f with the current Watch of the Caller, or with a new one.
func Within[T any](c *Caller, f func(w *Watch) (T, error)) (T, error) {
	c.pulse()
	if c.watch != nil {
		return f(c.watch)
	}
	return runWatched(c.limit, f)
}

func runWatched[T any](limit time.Duration, f func(w *Watch) (T, error)) (result T, err error) {
	err = Watched(limit, func(w *Watch) (err error) {
		result, err = f(w)
		return err
	})
	return result, err
}

// goexitText is the reported panic value if user code ends its goroutine.
const goexitText = "runtime.Goexit was called"

// Guard returns the results of f, which calls user code, or a *PanicError or *TimeoutError. After a
// timeout, f can still be running, so it must not change shared data. For many calls, use Watched.
func Guard[T any](site Site, limit time.Duration, f func() (T, error)) (T, error) {
	return runWatched(limit, guarded(site, f))
}

// GuardWithin is Guard with the current Watch of a Caller, if it has one.
func GuardWithin[T any](c *Caller, site Site, limit time.Duration, f func() (T, error)) (T, error) {
	if c.watch == nil {
		return Guard(site, limit, f)
	}
	return guarded(site, f)(c.watch)
}

func guarded[T any](site Site, f func() (T, error)) func(*Watch) (T, error) {
	return func(w *Watch) (result T, err error) {
		if panicked := w.Call(site.itself, func() { result, err = f() }); panicked != nil {
			err = panicked.err()
		}
		return result, err
	}
}

// panicOf returns the error for a panic value of user code. Packages of caulk that run inside
// handlers panic with their own *ImpureError or *ValueError, or with a misuse.
func panicOf(site Site, p any) *PanicError {
	e := &PanicError{Site: site, Value: fmt.Sprint(p)}
	switch own := p.(type) {
	case *ImpureError: // copied, because the next call can panic with the same error
		e.cause = &ImpureError{site, own.Why, own.Changes, own.Advice}
	case *ValueError:
		e.cause = &ValueError{site, own.Err}
	case version.Conflict:
		e.IsConflict = true
	case misuse:
		e.cause = &MisuseError{site, own.Misuse()}
	default:
		e.Stack = userStack()
	}
	return e
}

const module = "github.com/caulk-go/caulk/"

// userStack formats the stack frames between the panic and caulk's code.
func userStack() string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	var b strings.Builder
	for panicked := false; ; {
		f, more := frames.Next()
		own := isCaulk(f.Function)
		switch {
		case own && b.Len() > 0:
			return b.String()
		case strings.HasPrefix(f.Function, "runtime."):
			panicked = true
		case strings.HasPrefix(f.Function, "reflect."): // model calls optional methods through it
		case panicked && !own: // skips functions that the user code called
			folder, file := filepath.Split(f.File) // with one folder, the path is the same on every machine
			fmt.Fprintf(&b, "    %s (%s:%d)\n", f.Function, filepath.Join(filepath.Base(folder), file), f.Line)
		}
		if !more {
			return b.String()
		}
	}
}

func isCaulk(function string) bool {
	rest, ok := strings.CutPrefix(function, module)
	return ok && slices.ContainsFunc([]string{"model.", "internal/call.", "internal/agent/choice.", "internal/agent/refine.", "internal/agent/rolling.", "live.", "explorer.", "stepper.", "validate.", "scenario/conform."}, func(p string) bool { return strings.HasPrefix(rest, p) })
}
