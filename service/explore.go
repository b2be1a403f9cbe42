package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/source"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/story"
)

// Explore searches as Check does, but does not fail the test, so it can test that a service is
// broken. The story is the path to the violation. Without a violation, it says what was not explored,
// and lists the errors of the jobs. Explore ends the test if the service cannot be checked.
func Explore[S any](t *testing.T, test Test[S]) (r *explorer.Report, story string) {
	t.Helper()
	r, story, err := explore(t, test)
	if err != nil {
		t.Fatal(err)
	}
	return r, story
}

func explore[S any](t *testing.T, test Test[S]) (*explorer.Report, string, error) {
	test.complete()
	test.runCommand(checkCall{testcall.Call{T: t}})
	untyped, release, err := test.open(t)
	if err != nil {
		return nil, "", err
	}
	defer release()
	result, err := test.search(t, untyped)
	if err != nil {
		return nil, "", err
	}
	text := ""
	if p := result.Path; p != nil {
		text = story.Tell(p.Rules, p.Moves, test.adapters()).Text()
	}
	return result.Report, text + strings.Join(result.Report.Notes, "\n"), nil
}

// search searches an open test in go test.
func (test *Test[S]) search(t *testing.T, untyped search.Test) (*search.Result, error) {
	result, err := runAs(t.Context(), "", untyped, test.options(t))
	if err != nil {
		return nil, err
	}
	r := result.Report
	return result, testcall.AppendTo(workVariable, fmt.Sprintln(t.Name(), r.Verdict, result.Work, r.States, r.Transitions, result.Samples))
}

// workVariable names a file to which each search appends its counts. It is for bench/bugs.sh, and not for users.
const workVariable = "CAULK_WORK"

// options returns the options of a search in go test.
func (test *Test[S]) options(t *testing.T) explorer.Options {
	o := test.Options
	if deadline, ok := t.Deadline(); ok && o.MaxTime == 0 {
		o.MaxTime = max(time.Until(deadline)*9/10, time.Second)
	}
	if o.Progress == nil && testing.Verbose() {
		o.Progress = logProgress(t)
	}
	return o
}

func (test *Test[S]) adapters() (all source.Adapters) {
	for _, f := range test.Fakes {
		all = all.Add(f)
	}
	return all
}

// run searches a test, and adds the notes to its report.
func run(ctx context.Context, test search.Test, o explorer.Options) (*search.Result, error) {
	defer test.Host.Runtime.Obey(ctx, o.MaxTime)()
	sys := standIn("", test)
	copy(sys.Properties[len(sys.Properties)-len(test.Properties):], test.Properties)
	if err := sys.Check(); err != nil { // a property has no name or no function, or the name of another
		return nil, err
	}
	result, err := search.Run(ctx, test, o)
	err = explain(test, err)
	if err != nil {
		return nil, err
	}
	result.Report.Notes = append(result.Report.Notes, notes(&test, result)...)
	return result, nil
}

// explain returns why a test cannot be checked, or nil, after executions that have ended with err.
func explain(test search.Test, err error) error {
	if test.Host.Err() != nil {
		return cmp.Or(err, test.Host.Err())
	}
	// Memory that outlives its process is the cause of whatever else has happened.
	return cmp.Or(test.Host.CheckMemory(), err, test.Host.Err())
}

func logProgress(t *testing.T) func(explorer.Progress) {
	const every = 5 * time.Second
	next := every
	return func(p explorer.Progress) {
		if p.Elapsed >= next {
			next = p.Elapsed + every
			fmt.Fprintf(t.Output(), "after %.0f s: %s\n", p.Elapsed.Seconds(), printable.Plural(p.States, "state"))
		}
	}
}

// open prepares a test for a search. Its fakes belong to the search until release is called.
func (test *Test[S]) open(t *testing.T) (untyped search.Test, release func(), err error) {
	untyped, release, err = test.openHost(t)
	if err != nil {
		return untyped, nil, err
	}
	untyped.Host.RecordMemory()
	if err := scout(t.Context(), untyped, test.Fakes, test.options(t)); err != nil {
		release()
		return untyped, nil, err
	}
	return untyped, release, nil
}

// openHost is open without running the service.
func (test *Test[S]) openHost(t *testing.T) (untyped search.Test, release func(), err error) {
	if err := test.check(); err != nil {
		return untyped, nil, err
	}
	code := process.Service{New: func(t testing.TB) any { return test.New(t) }, Packages: test.Packages, Cancels: test.faults().Cancels > 0, Dials: test.Dials}
	for _, f := range test.Fakes {
		code.Fakes = append(code.Fakes, &f.any().Fake)
	}
	untyped.Jobs, code.Jobs = test.expandJobs()
	untyped.Faults = rules.Faults(test.faults())
	untyped.Preemptions = test.preemptions()
	untyped.Assume = test.assumptions()
	untyped.Bounds = test.bounds()
	untyped.Timed = len(test.Delays)+len(test.Bounds.Delays) > 0
	untyped.Meter = &history.Meter{}
	untyped.Properties = test.Properties
	if test.ReadsClock {
		untyped.Off = search.Probing
	}
	host, err := process.NewHost(t, code, cmp.Or(max(test.Options.HandlerTime, 0), call.DefaultLimit))
	if err != nil {
		return untyped, nil, err
	}
	untyped.Host = host
	test.setEffort(&untyped, t.Name())
	test.setHost(host)
	return untyped, func() {
		host.Close()
		test.setHost(nil)
	}, nil
}

func (test *Test[S]) setHost(host *process.Host) {
	for _, f := range test.Fakes {
		f.any().host.Store(host)
	}
}

func (test *Test[S]) faults() Faults { return *cmp.Or(test.Faults, &Faults{Crashes: 1, Timeouts: 1}) }

// expandJobs repeats the jobs with Times, and assigns them to processes.
func (test *Test[S]) expandJobs() (specs []rules.JobSpec, processes [][]process.Job) {
	byName := map[string][]int{}
	for _, j := range test.Jobs {
		do := func(ctx context.Context, s any) error {
			service, _ := s.(S) // a nil interface is the zero S
			return j.Do(ctx, service)
		}
		spec := rules.JobSpec{Name: j.Name, Group: len(specs), NoRetry: j.NoRetry}
		for _, name := range j.After {
			spec.After = slices.Concat(spec.After, byName[name])
		}
		for k := range max(j.Times, 1) {
			if j.Times > 1 {
				spec.Name = fmt.Sprintf("%s #%d", j.Name, k+1)
			}
			if !test.OneProcess || processes == nil {
				processes = append(processes, nil)
			}
			spec.Process = len(processes) - 1
			spec.Local = len(processes[spec.Process])
			processes[spec.Process] = append(processes[spec.Process], process.Job{Name: spec.Name, Do: do})
			byName[j.Name] = append(byName[j.Name], len(specs))
			specs = append(specs, spec)
		}
	}
	return specs, processes
}
