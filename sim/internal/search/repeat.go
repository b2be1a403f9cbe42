package search

import (
	"fmt"

	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/story"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// job is a plan to execute.
type job struct {
	Plan    plan.Plan
	Repeats bool // also if it has no violation

	isFollowUp bool // it comes from the nestingPlanner
}

// runner executes jobs in this process, and notices when a plan does not determine its execution.
type runner struct {
	test    Executor
	causes  string // of an execution that differs
	warmUps int
	found   func(*world.Result) // is called with a violation before it is repeated; can be nil
}

// maxWarmUps is how often an execution can differ from its two repeats. Libraries initialize things at their first use, but
// not without end.
const maxWarmUps = 10

// run returns the result of a job, or one with a refusal.
func (r *runner) run(j job) *world.Result {
	first := r.test.Execute(j.Plan, world.Options{Traces: j.Repeats})
	if first.Refusal == "" && first.Fails() && r.found != nil {
		r.found(first)
	}
	needsRepeat := j.Repeats || first.Fails()
	if first.Refusal != "" || first.WasStuck || !needsRepeat {
		return first
	}
	second := r.test.Execute(j.Plan, world.Options{Traces: true})
	isSame := second.Hash == first.Hash && (!j.Repeats || second.Outputs.Hash == first.Outputs.Hash)
	if second.Refusal != "" || isSame {
		return second
	}
	third := r.test.Execute(j.Plan, world.Options{Traces: true})
	if third.Outputs.Hash != second.Outputs.Hash {
		third.Varies = "messages, files or notes differ when an execution is repeated" + place(second.Outputs, third.Outputs) +
			": a package-level variable, which all nodes share, can hide a bug"
	}
	if second.Hash != first.Hash {
		r.warmUps++
	}
	switch {
	case third.Hash != second.Hash:
		third.Refusal = r.difference(second, third)
	case first.Property == third.Property && r.warmUps <= maxWarmUps:
	case j.Repeats:
		third.Refusal = r.difference(first, second)
	default:
		third.Refusal = r.unrepeatable(first)
	}
	return third
}

func (s *Search) newRunner() *runner {
	if s.IsIsolated {
		return &runner{test: s.Test, causes: "The usual causes are a package-level variable of a _test.go file or of Options.Shared, " +
			"a variable outside of the setup, and code that hashes or sorts addresses, such as a range over hundreds of keys that are pointers."}
	}
	return &runner{test: s.Test, causes: "Set Options.Isolate: the usual cause is a package-level variable, which all nodes and executions share without it. " +
		"Others are a variable outside of the setup, and a range over a map with more than eight keys that are pointers."}
}

// difference says where two executions of one plan part. Their traces must be recorded.
func (r *runner) difference(a, b *world.Result) string {
	where := place(a.Trace, b.Trace)
	for _, result := range []*world.Result{a, b} {
		if result.Fails() && a.Property != b.Property {
			where += fmt.Sprintf("; only one violates %q (%s)", result.Property, result.Reason)
		}
	}
	return "an execution differs when it is repeated" + where + ". " + r.causes
}

// place returns the end of a sentence that says where two traces part.
func place(a, b kernel.Trace) string {
	e := kernel.Difference(a, b)
	if e == (kernel.Entry{}) {
		return ""
	}
	text := fmt.Sprintf(", first in %s after %v", story.Name(e.Machine), e.At)
	if e.Line != "" {
		text += " (at or after " + e.Line + ")"
	}
	return text
}

func (r *runner) unrepeatable(result *world.Result) string {
	return fmt.Sprintf("an execution violates %q (%s), but differs when it is repeated. %s", result.Property, result.Reason, r.causes)
}
