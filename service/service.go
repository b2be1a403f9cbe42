// Package service checks a service without changes to its code: handlers that call databases,
// queues or other services. It explores what happens if a process crashes between any two calls, a
// call times out, a job is delivered twice, or jobs run concurrently.
//
// See the example of [Check]. The service calls its dependencies through interfaces. A [Table] can
// implement such an interface directly; otherwise, write a type that embeds a fake, as shown at
// [Fake]. The file docs/services/tutorial.md starts with an empty module, and explains the output of a failed
// test.
//
// The service is ordinary code, and does not import caulk. It runs thousands of times, in
// testing/synctest bubbles, with one clock for all processes that starts at midnight UTC 2000-01-01.
// crypto/rand and math/rand return the same numbers in each replay. The file docs/services/rules.md
// defines what can happen. Every verdict says how much of that was tried.
//
// The service must be deterministic. If caulk sees that it depends on the order of a map, on
// math/rand/v2, on a package-level variable or on the network, the test fails and says so. The code
// between two calls of fakes is one atomic step. The command caulk check runs the same tests, and also
// explores switches of goroutines, orders of maps, and random numbers: see docs/services/races.md.
//
// The command line works on such a test: caulk explore --algo ./payment.TestPay.
package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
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
	Properties []model.Property // for model.AtEnd, the end is 25 hours after all jobs have ended
	Options    explorer.Options // the zero value searches all states, up to the first violation

	// Effort limits the work of the test: 1 is about 10 s with PostgreSQL. The flag -caulk.effort overrides it. If the complete
	// search does not finish within it, the rest is sampled, and the test passes unless that finds a violation. Its
	// verdict is then explorer.Incomplete. The result is the same on every machine. 0: the search must be complete.
	Effort int

	// Complete are faults with which the search must be complete in spite of Effort, however much work that is.
	Complete *Faults

	Bounds Bounds      // what the complete search leaves to random executions
	Assume Assumptions // the numbers in the rules

	// Delays are tried for stalls and late repeats, besides a second, a minute, an hour and 25 hours.
	// Add one that is just above a lease or a time to live, if none of those falls into the window
	// that matters. The longest delay is also the time until the end.
	Delays []time.Duration

	// ReadsClock explores time in full. Otherwise, it is left out as far as probes show that it makes
	// no difference to the service, which gives far fewer states. It turns off all other probes, too.
	ReadsClock bool

	// The following fields matter only under caulk check: see docs/services/races.md.

	// Preemptions limits how often a goroutine that could go on is stopped for others. 0: twice; negative: never.
	Preemptions int

	// Packages are import paths in which, besides the main module, goroutines switch, and the choices of select, maps
	// and math/rand are explored. Each includes the packages below it.
	Packages []string

	// Dials are addresses that the service may dial on the real network: "host:port" with an IP address or a name in the hosts
	// file, or the path of a Unix socket. Datagrams, and listeners of the test's own process, need no entry. Any other dial fails
	// the test. The service may only send on a real socket: a wait for an answer fails the test, too. Each replay sends again.
	Dials []string
}

// Job is a task of the service: a request, a message from a queue, or a cron job. It starts again, at
// once or much later, if its process crashes, if its acknowledgement is lost, or if it fails after a
// fault or an ErrConflict. Any other error is its result. Its context ends when Do returns.
type Job[S any] struct {
	Name    string
	Times   int                                  // number of such jobs; 0: one
	NoRetry bool                                 // never start it again, like a request whose client gives up
	Do      func(ctx context.Context, s S) error // must return; a worker does one turn of its loop

	// After names earlier elements of Test.Jobs. The job starts when these have ended without an
	// error, and never if they do not. No repeat of them comes later.
	After []string
}

// Faults limits the faults in all processes together.
//
// A call that fails returns context.DeadlineExceeded at the deadline of its context, or another error
// at once. It may have taken effect, take effect later, or never.
type Faults struct {
	Crashes  int // a process can crash at any point
	Timeouts int // failed or slow calls, stalls, lost acknowledgements of jobs, lost sessions, and steps of fakes (see Fake.Tick)
	Cancels  int // the caller of a running job cancels its context
}

// check returns an error if the test is not complete.
func (test *Test[S]) check() error {
	faults := test.faults()
	switch {
	case test.New == nil:
		return errors.New("the service.Test has no New, which builds the service")
	case len(test.Jobs) == 0:
		return errors.New("the service.Test has no Jobs: there is nothing to check")
	case len(test.Fakes) == 0 && !UnderCheck():
		return errors.New("the service.Test has no Fakes: go test explores only calls of fakes, and your own must embed a *service.Fake; " +
			"for races inside a process, run caulk check")
	case min(faults.Crashes, faults.Timeouts, faults.Cancels) < 0:
		return fmt.Errorf("the service.Test has the Faults %+v: each must be at least 0", faults)
	}
	for i, f := range test.Fakes {
		if f == nil || slices.ContainsFunc(test.Fakes[:i], func(other AnyFake) bool { return other.any() == f.any() }) {
			return fmt.Errorf("fake %d of the service.Test is nil, or listed twice", i+1)
		}
	}
	return cmp.Or(test.checkNumbers(), test.checkEffort(), test.checkJobs())
}

// maxParts limits the jobs and the fakes of a test. Sets of them are the bits of a word.
const maxParts = 64

func (test *Test[S]) checkJobs() error {
	var names []string
	jobs := 0
	for i, j := range test.Jobs {
		if j.Do == nil || j.Name == "" || slices.Contains(names, j.Name) {
			return fmt.Errorf("job %d of the service.Test needs a unique Name and a function Do", i+1)
		}
		for _, name := range j.After {
			if !slices.Contains(names, name) {
				return fmt.Errorf("job %q starts after %q, but no job before it in Jobs has this name", j.Name, name)
			}
		}
		names = append(names, j.Name)
		jobs += min(max(j.Times, 1), maxParts+1)
	}
	if max(jobs, len(test.Fakes), len(test.Delays), len(test.Bounds.Delays)) > maxParts {
		return fmt.Errorf("the service.Test has more than %d jobs, fakes or delays: split it", maxParts)
	}
	return nil
}
