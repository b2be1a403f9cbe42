package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// scout lets each fake.Watcher see a search of at most a fifth of an effort, whose result is discarded. Everything afterwards runs with
// the clients that they have chosen. An error means that the test cannot be checked.
func scout(ctx context.Context, untyped search.Test, fakes []AnyFake, options explorer.Options) error {
	untyped.Effort = min(untyped.Effort, 1)
	untyped.Unit = search.EffortUnit / 5
	untyped.Meter = &history.Meter{} // it leaves no trace in the work of the search
	untyped.Complete = nil
	untyped.Slow = nil
	options.Progress = nil
	options.MaxTime /= 2
	for {
		ctx, cancel := context.WithCancel(ctx)
		untyped.Large = cancel
		hasLearned, err := watch(fakes, cancel, func() {
			_, _ = run(ctx, untyped, options) // the search that counts has the same error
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

// runWithEachClient runs a path without a scout, which would run code that is not on it. If nothing fails, the path can come from a
// search with another client.
func (test *Test[S]) runWithEachClient(t *testing.T, moves []rules.Move) (*failure, error) {
	first, err := test.runOnly(t, moves)
	if first != nil || err != nil && !errors.Is(err, errLeftPath) {
		return first, err
	}
	var second *failure
	var secondErr error
	hasLearned, _ := watch(test.Fakes, func() {}, func() { // only a search is refused
		fmt.Fprintln(t.Output(), "(the path runs again, to see which kind of client the service needs)")
		second, secondErr = test.runOnly(t, moves)
	})
	if hasLearned {
		return second, secondErr
	}
	return nil, err
}
