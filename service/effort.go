package service

import (
	"cmp"
	"fmt"
	"time"

	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
)

// effort returns the effort of the flag, or else that of the test.
func (test *Test[S]) effort() int { return testcall.Effort(cmp.Or(test.Effort, test.Options.Effort)) }

// checkEffort returns an error if the effort or its demand makes no sense.
func (test *Test[S]) checkEffort() error {
	all, demanded := test.faults(), *cmp.Or(test.Complete, &Faults{})
	switch effort := test.effort(); {
	case effort < 0 || effort > testcall.MaxEffort:
		return fmt.Errorf("the effort is %d: Test.Effort and -%s must be between 0 and %d", effort, testcall.EffortFlag, testcall.MaxEffort)
	case min(demanded.Crashes, demanded.Timeouts, demanded.Cancels) < 0,
		demanded.Crashes > all.Crashes || demanded.Timeouts > all.Timeouts || demanded.Cancels > all.Cancels:
		return fmt.Errorf("the service.Test has the Complete %+v: each must be between 0 and that of its Faults, %+v", demanded, all)
	}
	return nil
}

// setEffort tells a search how much to try.
func (test *Test[S]) setEffort(untyped *search.Test, name string) {
	untyped.Effort = test.effort()
	untyped.Complete = (*rules.Faults)(test.Complete)
	untyped.Seed = testcall.Seed()
	stderr := untyped.Host.Runtime.Output.Stderr // t.Log would show nothing before the test ends
	untyped.Large = func() { fmt.Fprintf(stderr, "%s: the complete search is large; %s\n", name, effortAdvice) }
	untyped.SlowStart = 10 * time.Millisecond
	untyped.Slow = func(took time.Duration) {
		fmt.Fprintf(stderr, "%s: New computes for %v, and runs thousands of times: find the cause with -cpuprofile, "+
			"such as a key or a hash, and compute it outside of New\n", name, took.Round(time.Millisecond))
	}
}

const effortAdvice = "for an answer in about 10 s, add the line \"Effort: 1,\" to the service.Test"
