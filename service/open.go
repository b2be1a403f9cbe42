package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/pace"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// This file turns a Test into a setup.Test.

// open prepares a test for a search. Its fakes belong to the search until release is called.
func (test *Test[S]) open(t *testing.T) (untyped setup.Test, release func(), err error) {
	untyped, release, err = test.openHost(t)
	if err != nil {
		return untyped, nil, err
	}
	untyped.Host.RecordMemory()
	if err := chooseClients(t.Context(), untyped, test.Fakes, test.options(t)); err != nil {
		release()
		return untyped, nil, err
	}
	return untyped, release, nil
}

// openHost is open without running the service.
func (test *Test[S]) openHost(t *testing.T) (untyped setup.Test, release func(), err error) {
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
		untyped.Off = setup.Probing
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

func (test *Test[S]) adapters() (all source.Adapters) {
	for _, f := range test.Fakes {
		all = all.Add(f)
	}
	return all
}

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

// UnderCheck reports whether the tests run under caulk check. A test that needs it can skip itself otherwise.
func UnderCheck() bool { return bubble.UnderCheck() }

// preemptions returns the limit of preemptions.
func (test *Test[S]) preemptions() int {
	if !UnderCheck() {
		return 0
	}
	return max(cmp.Or(test.Preemptions, 2), 0)
}

// addDefaults adds what a test without fakes implies. Its jobs can only meet in one process. Nothing outlives that, so by
// default nothing crashes or is repeated, and the one fault is a stall.
func (test *Test[S]) addDefaults() {
	if len(test.Fakes) > 0 {
		return
	}
	test.OneProcess = true
	if test.Faults == nil {
		test.Faults = &Faults{Timeouts: 1}
		test.Jobs = slices.Clone(test.Jobs)
		for i := range test.Jobs {
			test.Jobs[i].NoRetry = true
		}
	}
}

// effort returns the effort of the flag, or else that of the test.
func (test *Test[S]) effort() int { return testflag.Effort(cmp.Or(test.Effort, test.Options.Effort)) }

// showsProcessors reports whether the service sees several processors. Without an effort, its search might no longer end then.
func (test *Test[S]) showsProcessors() bool { return test.effort() > 0 && UnderCheck() }

// checkEffort returns an error if the effort or its demand makes no sense.
func (test *Test[S]) checkEffort() error {
	all, demanded := test.faults(), *cmp.Or(test.Complete, &Faults{})
	switch effort := test.effort(); {
	case effort < 0 || effort > testflag.MaxEffort:
		return fmt.Errorf("the effort is %d: Test.Effort and -%s must be between 0 and %d", effort, testflag.EffortFlag, testflag.MaxEffort)
	case min(demanded.Crashes, demanded.Timeouts, demanded.Cancels) < 0,
		demanded.Crashes > all.Crashes || demanded.Timeouts > all.Timeouts || demanded.Cancels > all.Cancels:
		return fmt.Errorf("the service.Test has the Complete %+v: each must be between 0 and that of its Faults, %+v", demanded, all)
	}
	return nil
}

// setEffort tells a search how much to try.
func (test *Test[S]) setEffort(untyped *setup.Test, name string) {
	untyped.Effort = test.effort()
	untyped.Unit = setup.EffortUnit
	untyped.Host.ShowsProcessors = test.showsProcessors()
	untyped.Complete = (*rules.Faults)(test.Complete)
	untyped.Seed = testflag.Seed()
	stderr := untyped.Host.Runtime.Output.Stderr // t.Log would show nothing before the test ends
	untyped.Large = func() { fmt.Fprintf(stderr, "%s: the complete search is large; %s\n", name, verdict.EffortAdvice) }
	untyped.SlowStart = 10 * time.Millisecond
	untyped.Slow = func(took time.Duration) {
		fmt.Fprintf(stderr, "%s: New computes for %v, and runs thousands of times: find the cause with -cpuprofile, "+
			"such as a key or a hash, and compute it outside of New\n", name, took.Round(time.Millisecond))
	}
	untyped.SlowEffort = func(effort int, estimate, usual time.Duration) {
		fmt.Fprintf(stderr, "%s: at this pace, an effort of %d takes about %s instead of %s; -cpuprofile shows what computes so much\n",
			name, effort, pace.Words(estimate), pace.Words(usual))
	}
	untyped.QuickShrinking = time.Second
	untyped.SlowShrinking = func(property, reason string) {
		fmt.Fprintf(stderr, "%s: found a violation, and will now shrink and confirm its path: %s\n", name, printable.Line(property+": "+printable.FirstLine(reason)))
	}
}
