package service

import (
	"fmt"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// Shrinking keeps the property of a violation. But one mistake often violates several properties, and random executions can find
// the one first that needs more faults.

// simplerWork limits each search with fewer faults. It is that of shrinking.
const simplerWork history.Work = 1_000_000

// simplestFailure returns the failure to show for a verdict with a violation: that of a path with fewer faults, if a short search finds
// one. Its file always has the path of the verdict.
func (test *Test[S]) simplestFailure(t *testing.T, first *verdict.Verdict) (*testcall.Failure, error) {
	describe := func(v *verdict.Verdict) (*testcall.Failure, error) {
		e := v.Violation
		f, err := failureOf(t, v.Env.Faults, v.Report.Violation, e.Moves, story.Tell(e.Rules, e.Moves, test.adapters()))
		f.Notes = v.Report.Notes
		return f, err
	}
	found, err := describe(first) // now, because another search can end with an error of the host
	if err != nil {
		return found, err
	}
	for _, faults := range fewerFaults(first) {
		v := searchAgain(t, first, faults)
		if v == nil {
			continue
		}
		simpler, err := describe(v)
		simpler.File = found.File
		simpler.Notes = append(simpler.Notes, printable.Line(fmt.Sprintf("note: this path violates %q; the search first found one with more faults that violates %q: %s",
			simpler.Property, found.Property, printable.FirstLine(found.Reason))))
		return simpler, err
	}
	return found, nil
}

// fewerFaults returns the faults that can give a simpler violation: none, and then those of the path except one.
func fewerFaults(v *verdict.Verdict) (list []rules.Faults) {
	used := v.Violation.Last().Used
	if used.Total() == 0 || v.Complete.HasViolation { // the complete search tries fewer faults first
		return nil
	}
	if len(v.Complete.Stages) == 0 {
		list = append(list, rules.Faults{})
	}
	for _, one := range []rules.Faults{{Cancels: -1}, {Timeouts: -1}, {Crashes: -1}} {
		rest := used.Plus(one)
		if rest.Total() > 0 && min(rest.Crashes, rest.Timeouts, rest.Cancels) >= 0 {
			list = append(list, rest)
		}
	}
	return list
}

// searchAgain returns the verdict of a short search with other faults, or nil if that has no violation. An error counts as none, because
// the test fails anyway.
func searchAgain(t *testing.T, first *verdict.Verdict, faults rules.Faults) *verdict.Verdict {
	last, before := first.Violation.Last(), first.Env.Options
	test := *first.Env.Test
	test.Faults = faults
	test.Preemptions = last.Spent() - last.Used.Total()
	test.Effort, test.Unit = 1, min(simplerWork, test.Unit)
	test.Complete = nil
	test.SlowEffort, test.Slow, test.SlowShrinking = nil, nil, nil
	test.IsSecondSearch = true
	o := explorer.Options{Properties: before.Properties, HandlerTime: before.HandlerTime, MaxMemory: before.MaxMemory, Depth: before.Depth, NoReduction: before.NoReduction}
	if before.MaxTime > 0 {
		o.MaxTime = (before.MaxTime - time.Since(first.Env.Began)) / 2 // the rest is for the report
	}
	if o.MaxTime < 0 || test.Host.Err() != nil {
		return nil
	}
	v, err := searchWithNotes(t, test, o)
	if err != nil || v.Violation == nil {
		return nil
	}
	// Some rules depend on the faults of a test, and the printed command runs the path with all of them.
	property := v.Violation.Violated()
	e, err := script.Execute(first.Env.Test, v.Violation.Moves, property, o.HandlerTime)
	if err != nil || e.Violated() != property {
		return nil
	}
	return v
}

func searchWithNotes(t *testing.T, test setup.Test, o explorer.Options) (*verdict.Verdict, error) {
	defer test.Host.Runtime.Obey(t.Context(), o.MaxTime)()
	v, err := decide(t.Context(), test, o)
	if err := test.Explain(err); err != nil {
		return nil, err
	}
	v.Report.Notes = v.Notes()
	return v, nil
}
