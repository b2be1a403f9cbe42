package service

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
)

// Engine contains the optional ways in which the engine of a fake, such as a database server, takes part in a search. Each field
// can be nil, and most fakes need none. A search calls the methods from several goroutines.
type Engine struct {
	// Guesser leaves something out of the data, on the guess that nobody will read it. That saves states. It must notice every
	// read of what it has left out: otherwise the verdict "holds" can be wrong.
	Guesser interface {
		// AllowGuesses says whether the commands that a process sends from now on may rest on guesses. At first they must not.
		AllowGuesses(isAllowed bool)

		// WrongGuesses returns a number that grows when a process or a property reads something that was left out. The search then
		// starts again, so the number may grow only a few times.
		WrongGuesses() int

		// Largest says what gives the data many values all the same, for the verdict of a search that is too large. It can be empty.
		Largest() string
	}

	// Locker promises that a command can only wait for what another Session holds, until NoticesLocks returns true. The complete
	// search then ends a session at once when it can no longer commit: see Bounds.DeadSessions.
	Locker interface {
		// NoticesLocks reports whether a command has been sent that can find a lock taken without waiting for it.
		NoticesLocks() bool
	}

	// Watcher has several kinds of client, and watches a short search before the real one to learn which the service needs.
	Watcher interface {
		// StartWatching reports whether there is anything to learn. If so, the executions until StopWatching count for nothing. The
		// engine calls learned, from any goroutine and once at most, when it has chosen another client than its first.
		StartWatching(learned func()) bool

		// StopWatching returns an error if no client fits the service. The test is then refused.
		StopWatching() error
	}

	// Accountant counts the work of the engine for Test.Effort, in place of a fixed price for each command. The count must depend
	// neither on the real time nor on earlier searches.
	Accountant interface {
		// OpenAccount starts the count for a search.
		OpenAccount()

		// TakeWork returns the work for commands and properties since the last call. The unit is about a microsecond.
		TakeWork() int64
	}
}

// Engine registers the parts of an engine, in place of any earlier ones. It returns the fake.
func (f *Fake[D]) Engine(e Engine) *Fake[D] {
	f.base.Guesser = e.Guesser
	f.base.Locker = e.Locker
	f.base.Watcher = e.Watcher
	f.base.Accountant = e.Accountant
	return f
}

// Ignore declares that values of the type of engine, or of what it points to, are not memory of the service. They can
// outlive a process, as caches do, without the test being refused. Ignore returns the fake.
func (f *Fake[D]) Ignore(engine any) *Fake[D] {
	t := reflect.TypeOf(engine)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	f.base.Engines = append(f.base.Engines, t.String())
	return f
}

// chooseClients lets each fake.Watcher see a search of at most a fifth of an effort, whose result is discarded. Everything afterwards runs with
// the clients that they have chosen. An error means that the test cannot be checked.
func chooseClients(ctx context.Context, untyped setup.Test, fakes []AnyFake, options explorer.Options) error {
	untyped.Effort = min(untyped.Effort, 1)
	untyped.Unit = setup.EffortUnit / 5
	untyped.Meter = &history.Meter{} // it leaves no trace in the work of the search
	untyped.Complete = nil
	untyped.Slow = nil
	untyped.SlowEffort = nil
	untyped.SlowShrinking = nil
	options.Progress = nil
	options.MaxTime /= 2
	options.Checkpoint = ""
	options.Resume = ""
	options.Group = nil
	for {
		ctx, cancel := context.WithCancel(ctx)
		untyped.Large = cancel
		hasLearned, err := watch(fakes, cancel, func() {
			_, _ = run(ctx, "", untyped, options) // the search that counts has the same error
		})
		cancel()
		if err != nil || !hasLearned { // otherwise it has ended early, and another fake can still learn something
			return err
		}
	}
}

// watch calls run, if a fake.Watcher has to watch the service. It reports whether one has learned something, and calls stop as soon as it has.
func watch(fakes []AnyFake, stop, run func()) (hasLearned bool, err error) {
	var learned atomic.Bool
	learn := func() {
		learned.Store(true)
		stop()
	}
	var watching []*core
	for _, f := range fakes {
		if w := f.any().Watcher; w != nil && w.StartWatching(learn) {
			watching = append(watching, f.any())
		}
	}
	if len(watching) > 0 {
		run()
	}
	for _, f := range watching {
		if refusal := f.Watcher.StopWatching(); refusal != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", f.Name, refusal))
		}
	}
	return learned.Load(), err
}

// runWithEachClient runs a path without chooseClients, which would run code that is not on it. If nothing fails, the path can come from a
// search with another client.
func (test *Test[S]) runWithEachClient(t *testing.T, p story.Path) (*testcall.Failure, error) {
	first, err := test.runOnly(t, p)
	isRefused := err != nil && !errors.Is(err, errLeftPath)
	if first != nil || isRefused {
		return first, err
	}
	var second *testcall.Failure
	var secondErr error
	hasLearned, _ := watch(test.Fakes, func() {}, func() { // only a search is refused
		fmt.Fprintln(t.Output(), "(the path runs again, to see which kind of client the service needs)")
		second, secondErr = test.runOnly(t, p)
	})
	if hasLearned {
		return second, secondErr
	}
	return nil, err
}
