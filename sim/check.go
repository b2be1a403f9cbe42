package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/search"
	"github.com/caulk-go/caulk/sim/internal/story"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Check tries executions of a cluster. setup is called at the start of each, and must always declare the same.
//
// It fails the test with a story if a node calls World.Fail, panics, exits or loops without end, or if a property of Eventually or
// Finally is false. It also fails if an action or a goal never happens, if a node uses something that is not simulated, or if an
// execution differs when it is repeated.
// Without caulk check, it skips the test. The test must not be parallel.
// If a node calls C and CGO_ENABLED is not set, Check skips the test, and caulk check runs it again without cgo.
//
// Check names a violation on standard error at once, and then shrinks its path. If the timeout of the test is near, it reports the
// simplest path so far.
//
// Check first tries the paths in the test's folder under testdata/caulk. If such a path no longer fails, and now runs differently,
// Check also tries small variations of that path. To use all cores, Check runs the test again in other processes, up to this call.
// If the environment variable CAULK_SUMMARY names a file, Check appends its verdict to the file.
func Check(t *testing.T, o Options, setup func(w *World)) {
	t.Helper()
	s := open(t, o, setup)
	defer s.close()
	if s.serve() {
		return
	}
	s.confirmRetry()
	s.announces = true
	if err := s.checker().Check(s.Call); err != nil {
		s.skipForRetry(err)
		t.Fatal(s.explain(err))
	}
}

// Report is the result of Explore.
type Report struct {
	Executions int    // up to the first violation; as in Options.Executions, without those that stall a nested read lock
	Property   string // that is violated, or ""
	Reason     string
	Text       string // what Check would print
}

// Explore searches as Check does, but returns a violation instead of failing the test. That is for tests of bugs that must be
// found. The error says why the test cannot be simulated, or what never happens in it. Explore neither reads nor keeps paths.
func Explore(t *testing.T, o Options, setup func(w *World)) (Report, error) {
	t.Helper()
	s := open(t, o, setup)
	defer s.close()
	if s.serve() {
		return Report{}, nil
	}
	if testflag.Flag(testflag.PathFlag) != "" {
		if err := s.checker().Check(s.Call); err != nil {
			t.Error(s.explain(err))
		}
		t.SkipNow()
	}
	r, err := s.search()
	switch {
	case err != nil:
		return Report{Executions: r.Planned()}, s.explain(err)
	case r.Failure != nil:
		return Report{r.Planned(), r.Failure.Property, r.Failure.Reason, s.Describe(failureOf(r.Failure, foundNote(r)))}, nil
	}
	lines, passes := s.verdict(r)
	switch {
	case r.IsLate:
		err = errors.New(lines[0] + "; lower the effort, or allow more time with -timeout")
	case !passes:
		err = errors.New(lines[0])
	}
	return Report{Executions: r.Planned(), Text: strings.Join(lines, "\n")}, err
}

func (s *session) checker() testcall.Checker[plan.Plan] {
	return testcall.Checker[plan.Plan]{
		Extension: ".plan", // the paths of services can be in the same folder
		ParseWord: plan.ParseWord, RunPath: s.runPath, ErrLeftPath: search.ErrMisfit,
		RunKept: s.runKept, Search: s.searchForCheck,
	}
}

func (s *session) searchForCheck() (result testcall.Result, err error) {
	r, err := s.search()
	if err != nil {
		return result, err
	}
	if r.Failure != nil {
		return testcall.Result{Failure: failureOf(r.Failure, foundNote(r))}, nil
	}
	result.Verdict, result.Passes = s.verdict(r)
	if result.Passes {
		result.Details = slices.Concat(optionGaps(r, s.options), fixedGaps(s.options), []string{nextAfterPass(s.options)})
	}
	return result, nil
}

// runPath executes a plan once, and writes its steps, messages and logs as they happen.
func (s *session) runPath(p plan.Plan) (*testcall.Failure, error) {
	f, err := search.Replay(s, p, world.Options{Live: s.Output()})
	return failureOf(f), err
}

// logsInText is the most lines of logs after a step in a text. The command of a failure and its page show all.
const logsInText = 2

// failureOf tells a failure, which can be nil.
func failureOf(f *search.Failure, notes ...string) *testcall.Failure {
	if f == nil {
		return nil
	}
	kept := f.Plan
	kept.Trace = f.Result.Trace.Hash
	told := story.Tell(f.Events, f.Shape.Nodes, logsInText)
	return &testcall.Failure{
		Property: f.Property, Reason: f.Reason, Word: f.Plan.Word(), File: kept.File(f.Property),
		Story: told, StoryText: story.Text(told), Notes: append(notes, lacksNotes(f.Lacks)...),
		Abridged: story.Text(story.TellBriefly(f.Events, f.Shape.Nodes, logsInText)) + noiseNote(f.Plan.Noise) + raceNote(f.Race),
	}
}

// explain adds the command of a refused execution to its error.
func (s *session) explain(err error) error {
	r, ok := errors.AsType[*search.Refusal](err)
	if !ok {
		return err
	}
	return fmt.Errorf("cannot check this cluster: %s\nto run only this execution:\n%s", printable.Line(r.Reason), s.Command(r.Plan.Word()))
}
