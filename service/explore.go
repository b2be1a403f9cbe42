package service

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/asagent"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/verdict"
)

// Explore searches as Check does, but does not fail the test, so it can test that a service is
// broken. The story is the path that Check would show. If that has fewer faults than the violation of the report,
// it can violate another property, and its last line says so. Without a violation, the story says what was not explored,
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
	test.addDefaults()
	if test.runCommand(testcall.Call{T: t}) {
		t.SkipNow()
	}
	untyped, release, err := test.open(t)
	if err != nil {
		return nil, "", err
	}
	defer release()
	result, err := test.search(t, untyped)
	if err != nil {
		return nil, "", err
	}
	if result.Violation == nil {
		return result.Report, strings.Join(result.Report.Notes, "\n"), nil
	}
	f, err := test.simplestFailure(t, result)
	return result.Report, f.StoryText + strings.Join(f.Notes, "\n"), err
}

// search searches an open test in go test.
func (test *Test[S]) search(t *testing.T, untyped setup.Test) (*verdict.Verdict, error) {
	result, err := run(t.Context(), "", untyped, test.options(t))
	if err != nil {
		return nil, cmp.Or(outcome.AppendTo(workVariable, t.Name()+" refused\n"), err)
	}
	r := result.Report
	return result, outcome.AppendTo(workVariable, fmt.Sprintln(t.Name(), r.Verdict, result.Work, r.States, r.Transitions, result.Samples.Executions))
}

// workVariable names a file to which each search appends its counts. It is for bench/bugs.sh, and not for users.
const workVariable = "CAULK_WORK"

// options returns the options of a search in go test.
func (test *Test[S]) options(t *testing.T) explorer.Options {
	o := test.Options
	if deadline, ok := t.Deadline(); ok {
		o.MaxTime = timeBefore(time.Until(deadline), o.MaxTime)
	}
	if o.Progress == nil && testing.Verbose() {
		o.Progress = logProgress(t)
	}
	return o
}

// timeBefore returns the MaxTime of a search that must report before the time of go test is over. own is that of the test, or 0.
func timeBefore(left, own time.Duration) time.Duration {
	if own != 0 && own < left {
		return own
	}
	return max(left*9/10, time.Second)
}

// decide searches a test, and returns its verdict without notes.
func decide(ctx context.Context, test setup.Test, o explorer.Options) (*verdict.Verdict, error) {
	result, err := search.Run(ctx, test, o)
	if err != nil {
		return nil, err
	}
	return verdict.Of(result)
}

// run searches a test, which can have a name on the command line, and returns its verdict with all notes.
func run(ctx context.Context, name string, test setup.Test, o explorer.Options) (*verdict.Verdict, error) {
	notes, err := asagent.Prepare(name, &test, &o)
	if err != nil {
		return nil, withNotes(err, notes)
	}
	defer test.Host.Runtime.Obey(ctx, o.MaxTime)()
	v, err := decide(ctx, test, o)
	if err != nil && test.Host.ShowsProcessors && test.Host.Err() == nil { // its pools can be too large, and the verdict warns of that
		test.RefusedWithSeveral = err
		test.Host.ShowsProcessors = false
		v, err = decide(ctx, test, o)
	}
	if err == nil {
		err = asagent.CompleteReport(ctx, name, v)
	}
	err = test.Explain(err) // before the notes, which say what it has found in the memory of the service
	if err != nil {
		return nil, withNotes(err, notes)
	}
	v.Report.Notes = append(v.Report.Notes, v.Notes()...)
	v = withExtras(ctx, name, v)
	v.Report.Notes = append(v.Report.Notes, notes...)
	return v, nil
}

// withNotes adds to an error the notes that a verdict would have had. One of them can say where a file has been moved.
func withNotes(err error, notes []string) error {
	if len(notes) == 0 {
		return err
	}
	return fmt.Errorf("%w (%s)", err, strings.Join(notes, "; "))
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
