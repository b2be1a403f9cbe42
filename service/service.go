// Package service checks a service without changes to its code: handlers that call databases,
// queues or other services. It explores what happens if a process crashes between any two calls, a
// call times out, a job is delivered twice, or jobs run concurrently.
//
// See the example of [Check]. The service calls its dependencies through interfaces. A [Table] can
// implement such an interface directly; otherwise, write a type that embeds a fake, as shown at
// [Fake]. The file docs/services.md starts with an empty module, and explains the output of a failed
// test.
//
// The service is ordinary code, and does not import caulk. It runs thousands of times, in
// testing/synctest bubbles: time passes only when all goroutines wait, and crypto/rand returns the
// same numbers in each replay. Goroutines and mutexes work as usual. The clocks of all processes
// start at midnight UTC 2000-01-01, a few microseconds apart.
//
// The service must be deterministic. If it depends on the order of a map, on math/rand or on a
// package-level variable, the test fails and shows the difference. caulk does not detect
// package-level variables that stop changing before they make a difference, data races between
// jobs, and the effects of real IO. The code of a job between two calls of fakes is one atomic step.
//
// The command line works on such a test: caulk explore --algo ./payment.TestPay.
package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
)

// Test describes a service, its jobs, and the properties to check.
type Test[S any] struct {
	// New constructs the service, using the fakes. It is called for each replay, thousands of
	// times. Logs written to t appear only in the path to a violation. At the end of the replay,
	// t.Context is cancelled, and the functions passed to t.Cleanup run.
	New func(t testing.TB) S

	Fakes []AnyFake // everything that the service calls
	Jobs  []Job[S]  // can all run concurrently

	// OneProcess runs all jobs in one process: they share its memory, and a crash ends them all.
	// Otherwise each job has its own process.
	OneProcess bool

	Faults     *Faults          // nil: one crash and one timeout
	Properties []model.Property // for model.AtEnd, the end is when all jobs have ended
	Options    explorer.Options // the zero value searches all states, up to the first violation
}

// Job is a task of the service: a request, a message from a queue, or a cron job. It starts again if
// its process crashes, if its acknowledgement is lost, or if it fails after a timeout or an
// ErrConflict. Any other error is its result.
type Job[S any] struct {
	Name    string
	Times   int                                  // number of such jobs; 0: one
	NoRetry bool                                 // never start it again, like a request whose client gives up
	Do      func(ctx context.Context, s S) error // must return; a worker does one turn of its loop
}

// Faults limits the faults in all processes together.
//
// A call that times out returns context.DeadlineExceeded. If its context has a deadline, the clock
// first advances to it, unless a goroutine waits for a mutex.
// The call may have taken effect, and it may also take effect later.
type Faults struct {
	Crashes  int // a process can crash at any point
	Timeouts int // of calls, and of the acknowledgements of jobs
}

// Check explores all executions of a test. It fails the test if a property is violated, and shows
// the path to the violation. It also fails if a job never succeeds, if a message of a Queue can never
// be handled, or if the search is not complete.
func Check[S any](t *testing.T, test Test[S]) {
	t.Helper()
	if text, holds := summary(Explore(t, test)); holds {
		t.Log(text)
	} else {
		t.Error(text)
	}
}

// summary describes the result of a search.
func summary(r *explorer.Report, story string) (text string, holds bool) {
	states := printable.Plural(r.States, "state")
	switch {
	case r.Violation != nil:
		text = r.Violation.Property + ": " + r.Violation.Reason
	case r.Verdict == explorer.Holds:
		text, holds = fmt.Sprintf("holds in all %s, with Faults{Crashes: %d, Timeouts: %d}", states, r.Budgets[model.Restarts.String()], r.Budgets[model.Timeouts.String()]), true
	case !r.Complete:
		text = fmt.Sprintf("stopped after %.0f s: no violation in %s so far; allow fewer faults", r.Seconds, states)
		if r.Bounds[0].Name == "time" {
			text += ", or more time with -timeout"
		}
	default:
		for _, p := range r.Properties {
			if p.Verdict != explorer.Holds {
				text += fmt.Sprintf("\n%s: %s, in all %s", p.Name, p.Verdict, states)
			}
		}
	}
	return strings.Trim(text+"\n"+story, "\n"), holds
}

// Explore explores all executions of a test, but does not fail it, so it can test that a service is
// broken. The story is the path to the violation. Without a violation, it lists the errors of the
// jobs, and names a field that jobs in one process share and
// change, because this makes the search large.
func Explore[S any](t *testing.T, test Test[S]) (r *explorer.Report, story string) {
	t.Helper()
	r, story, err := explore(t, test)
	if err != nil {
		t.Fatal(err)
	}
	return r, story
}

// faultsFlag requests one fault of each kind. For a service, this means its default faults.
const faultsFlag = "--faults"

func explore[S any](t *testing.T, test Test[S]) (*explorer.Report, string, error) {
	if err := cmp.Or(test.check(), notParallel(t)); err != nil {
		return nil, "", err
	}
	if slices.Contains(command(t), faultsFlag) {
		test.Faults = nil
	}
	output, err := replay.Capture()
	if err != nil {
		return nil, "", err
	}
	defer output.Release()
	w, sys := newWorld(t, untyped(test), output)
	defer func() {
		for _, f := range test.Fakes {
			f.any().world = nil
		}
	}()
	o := test.Options
	if deadline, ok := t.Deadline(); ok && o.MaxTime == 0 {
		o.MaxTime = max(time.Until(deadline)*9/10, time.Second)
	}
	w.runCommand(t, sys)
	search := func() (*explorer.Report, error) {
		if w.tryWithoutFaults(sys); w.replayer.Err() != nil {
			return nil, nil
		}
		return explorer.Explore(t.Context(), sys, o)
	}
	r, err := search()
	if w.replayer.HoldsLocks() { // known only after a search
		w.replayer.Reset()
		w.failures.Clear()
		r, err = search()
	}
	if err := w.replayer.CheckLeftovers(); err != nil {
		return nil, "", err
	}
	if impure := (*call.ImpureError)(nil); errors.As(err, &impure) && impure.Agent > 0 && len(impure.Changes) > 0 {
		c := impure.Changes[0]
		w.replayer.RefuseNondeterminism("the service", fmt.Sprintf("makes %s%s %s", sys.NameOf(impure.Agent), c.Field, c.Old), c.New)
	}
	switch err := cmp.Or(w.replayer.Err(), err); {
	case err != nil:
		return nil, "", err
	case r.Violation != nil:
		story, err := w.describeViolation(&sys, r.Violation)
		return r, story, err
	case r.Verdict == explorer.Violated:
		return r, strings.Join(w.listFailures(true), "\n") + "\nIf this error is a correct result, return nil from Do.", nil
	}
	return r, w.caveats(), nil
}

// check returns an error if the test is not complete.
func (test *Test[S]) check() error {
	switch {
	case test.New == nil:
		return errors.New("the service.Test has no New, which builds the service")
	case len(test.Jobs) == 0:
		return errors.New("the service.Test has no Jobs: there is nothing to check")
	case len(test.Fakes) == 0:
		return errors.New("the service.Test has no Fakes: faults happen only at calls of fakes, and your own fakes must embed a *service.Fake")
	}
	for i, j := range test.Jobs {
		if j.Do == nil || j.Name == "" || slices.ContainsFunc(test.Jobs[:i], func(other Job[S]) bool { return other.Name == j.Name }) {
			return fmt.Errorf("job %d of the service.Test needs a unique Name and a function Do", i+1)
		}
	}
	for i, f := range test.Fakes {
		if f == nil || slices.Contains(test.Fakes[:i], f) {
			return fmt.Errorf("fake %d of the service.Test is nil, or listed twice", i+1)
		}
	}
	return nil
}

// notParallel returns an error if the test runs in parallel with others. Replays set the random
// numbers of the whole process until the test ends.
func notParallel(t *testing.T) (err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("a test that checks a service cannot be parallel, because it controls the random numbers of the whole process: remove t.Parallel")
		}
	}()
	cryptotest.SetGlobalRandom(t, 0)
	return nil
}
