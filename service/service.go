// Package service checks handlers and workers that call databases, queues or other services, without changes to their code.
// It tries a crash between any two calls, calls that fail or time out, repeated requests, and concurrent requests. If a
// property is violated, the test fails, and prints the steps that lead there.
//
// # Write a test
//
// Call [Check] with a [Test], as in the example of Check. A test has four parts:
//
//   - New builds the service with its usual constructor.
//   - Fakes stand in for everything that the service calls.
//   - Jobs are the requests or messages that it handles: see [Job].
//   - Properties say what must be true: see [model.Always] and [model.AtEnd]. They read a fake with [Fake.In], and the result
//     of a job with [ResultOf]. A job can also [Reject] a wrong response.
//
// By default, an execution can have one crash and one timeout: see [Faults]. If the search takes too long, set Test.Effort to 1.
// The file docs/services/tutorial.md starts with an empty module, and docs/services/verdicts.md says what a green test means.
//
// # Choose the fakes
//
// To keep a real client, use the package pgdb (PostgreSQL), redisdb, sqldb (SQLite) or httpfake, below this one.
//
// To replace an interface, use a [Table], [Queue], [Cache], [Lock], [Objects] or [External], and [Begin] for transactions. For
// any other interface, write a few methods with [Call] or [Do], as shown at [Fake].
//
// # How the service runs
//
// The service does not import caulk. It runs thousands of times, in testing/synctest bubbles, on a simulated clock that all its
// processes share, and that starts at midnight UTC 2000-01-01. crypto/rand and math/rand return the same numbers in each run.
// The file docs/reference/service-rules.md defines what can happen.
//
// The service must be deterministic. If caulk sees that it depends on the order of a map, on math/rand/v2, on a package-level
// variable or on the network, the test fails and says so.
//
// Under go test, the code between two calls of fakes is one atomic step. The command caulk check runs the same tests, and also
// explores switches of goroutines, orders of maps, and random numbers: see docs/services/races.md. Other commands work on a
// test, too, such as caulk explore ./payment.TestPay.
//
// # For authors of protocol fakes
//
// A test needs none of the following names. They are for a fake that speaks a server's protocol to a real client, as pgdb does.
// The file docs/services/own-fakes.md has an example.
//
//   - Connections: [NewConn], [Connect], [Address], [UntilWrite].
//   - Requests: [Command], [Clock], [ErrContinue], [Fake.OnTime].
//   - What a server keeps for a client: [Session], [NewSession], [Fake.OnCrash], [Fake.Caller].
//   - Errors of a server: [Failure], [Fake.Failures].
//   - Real engines: [Engine], [Fake.Engine], [Fake.Ignore].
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
	//
	// Before these functions run, further calls of real clients fail, and New and the jobs get a simulated minute to return. If one still
	// runs then, the clock stays stopped until it returns, so that a sleeping job does not wake up to find its clients closed.
	New func(t testing.TB) S

	Fakes []AnyFake // everything that the service calls
	Jobs  []Job[S]  // can all run concurrently

	// OneProcess runs all jobs in one process: they share its memory, and a crash ends them all.
	// Otherwise each job has its own process.
	OneProcess bool

	Faults     *Faults          // nil: one crash and one timeout
	Properties []model.Property // for model.AtEnd, the end is 25 hours after all jobs have ended, unless the verdict excludes such delays

	// Options can limit the search, with MaxTime, MaxStates and MaxMemory; the test fails if such a limit ends the complete search. Its field
	// Properties selects some properties by name. Most other fields are for searches of agents, and most tests leave Options empty.
	Options explorer.Options

	// Effort limits the work of the test; start with 1. The flag -caulk.effort overrides it. If the complete
	// search does not finish within it, the rest is sampled, and the test passes unless that finds a violation. Its
	// verdict is then explorer.Incomplete. The result is the same on every machine. 0: the search must be complete.
	Effort int

	// Complete names the faults that must be searched completely even with an Effort, however much work that takes.
	Complete *Faults

	Bounds Bounds      // what the complete search leaves to random executions
	Assume Assumptions // the numbers in the rules

	// Delays are further lengths of time for which something can be slow, or a repeat can come late. The complete search
	// tries a second, a minute, an hour and 25 hours by default. If it matters what happens just after a lease of 30 s, add 31 s.
	// The longest delay is also the time from the last job until the end.
	Delays []time.Duration

	// ReadsClock makes the complete search explore time in full, which only small tests can afford. By default, the search leaves
	// out time if extra runs with delays show that it makes no difference to the service. ReadsClock also turns off the other guess
	// that docs/services/gaps.md describes under "What the search assumes".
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

	// After names earlier elements of Test.Jobs. This job starts when the named jobs have succeeded, and never starts if one of
	// them fails for good. The named jobs are not repeated afterwards.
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
