package service

import (
	"bytes"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/service/internal/verdict"
	"github.com/caulk-go/caulk/trace"
)

// Check searches the executions of a test. It fails the test if a property is violated, and shows
// the simplest path to a violation that it finds. It also fails if a job never succeeds, if a property is never evaluated, or if a message of a
// Queue can never be handled. Without Test.Effort, it fails if the search is not complete.
//
// A test that passes logs its verdict, with a line for each assumption and gap that can matter to
// it. The flag -caulk.details adds the gaps of the fakes and of every test, and the calls reached.
// If the environment variable CAULK_SUMMARY names a file, Check appends its verdict to that file.
//
// A failure prints a command that runs only its path. Check first tries the paths in the test's folder
// under testdata/caulk. The file docs/services/debugging.md describes both.
func Check[S any](t *testing.T, test Test[S]) {
	t.Helper()
	c := testcall.Next(t)
	test.addDefaults()
	if test.runCommand(c) {
		return // it can be for a subtest that follows
	}
	if err := test.checker(t).Check(c); err != nil {
		t.Fatal(err)
	}
}

func (test *Test[S]) checker(t *testing.T) testcall.Checker[story.Path] {
	var untyped setup.Test
	checkFirstRun := sync.OnceValue(untyped.CheckFirstRun)
	return testcall.Checker[story.Path]{
		Extension:   ".json",
		ParseWord:   story.ParseWord,
		RunPath:     func(p story.Path) (*testcall.Failure, error) { return test.runWithEachClient(t, p) },
		ErrLeftPath: errLeftPath,
		Open: func() (release func(), err error) {
			untyped, release, err = test.open(t)
			return release, err
		},
		RunKept: func(file string) (*testcall.Failure, string, error) {
			if err := checkFirstRun(); err != nil {
				return nil, "", untyped.Explain(err)
			}
			return test.runKeptWithEachCount(t, &untyped, file)
		},
		Search: func() (testcall.Result, error) { return test.searchForCheck(t, untyped) },
	}
}

func (test *Test[S]) searchForCheck(t *testing.T, untyped setup.Test) (result testcall.Result, err error) {
	var reached *coverage
	if testing.Verbose() {
		reached = watchCalls(untyped.Host)
	}
	v, err := test.search(t, untyped)
	if err != nil {
		return result, err
	}
	r := v.Report
	if v.Violation != nil {
		result.Failure, err = test.simplestFailure(t, v)
		return result, err
	}
	result.Verdict = append([]string{v.Headline()}, r.Notes...)
	result.Passes = verdict.Passes(r)
	if result.Passes {
		result.Brief = v.Brief(reached.uncalled())
		result.Details = v.GeneralNotes()
	}
	result.Details = append(result.Details, reached.lines(test.adapters())...)
	return result, nil
}

// runKeptWithEachCount is runKept with one processor and with several, because a path does not record how many its search has shown.
func (test *Test[S]) runKeptWithEachCount(t *testing.T, untyped *setup.Test, file string) (*testcall.Failure, string, error) {
	f, note, err := test.runKept(t, untyped, file)
	if f != nil || !bubble.UnderCheck() {
		return f, note, err
	}
	host := untyped.Host
	host.ShowsProcessors = !host.ShowsProcessors
	other, _, otherErr := test.runKept(t, untyped, file)
	host.ShowsProcessors = !host.ShowsProcessors
	haveBothFailed := err != nil && otherErr != nil
	if other != nil || haveBothFailed {
		return other, note, otherErr
	}
	if err != nil {
		note = fmt.Sprintf("the kept path %s could run only with another number of processors: %v", file, err)
	}
	return nil, note, nil
}

// runKept executes the path in a file. If that violates nothing, the note can say why.
func (test *Test[S]) runKept(t *testing.T, untyped *setup.Test, file string) (f *testcall.Failure, note string, err error) {
	p, err := readPath(t, file)
	if err != nil {
		return nil, "", testcall.Unreadable(file, err)
	}
	untyped = new(*untyped)
	untyped.Extra = script.ExtraOf(p.Steps)
	s, err := script.FollowStored(untyped, p, test.Options.Properties)
	testcall.NoteProperty(t, file, p.Property, p.Property == "" || untyped.NewJudge(0).Has(p.Property))
	needsParking := false
	if err == nil && s.Violation != nil {
		needsParking, err = script.NeedsParking(untyped, s.Moves, s.Violation.Property)
	}
	switch {
	case err != nil:
		return nil, "", untyped.Explain(err)
	case needsParking:
		note = fmt.Sprintf("the kept path %s has no violation if its loops get more turns", file)
	case s.Violation != nil:
		f, err = failureOf(t, untyped.Faults, s.Violation, s.Moves, story.Tell(s.Rules, s.Moves, test.adapters()))
		return f, "", untyped.Explain(err)
	case s.Advice != "":
		note = fmt.Sprintf("the kept path %s is no longer possible: %s", file, s.Advice)
	case s.Made < len(p.Steps):
		note = fmt.Sprintf("the kept path %s is no longer possible", file)
	}
	return nil, note, nil
}

func readPath(t *testing.T, name string) (trace.Path, error) {
	file, err := os.Open(name)
	if err != nil {
		return trace.Path{}, err
	}
	defer file.Close()
	text, err := textfile.ReadStream(file, "", textfile.Report)
	if err != nil {
		return trace.Path{}, err
	}
	testcall.Warn(t, name, recheck.IgnoredKeys(text))
	return trace.Read(bytes.NewReader(text))
}

// failureOf describes a violation that some moves have had in a direct execution. The failure is never nil.
func failureOf(t *testing.T, faults rules.Faults, v *explorer.Violation, moves []rules.Move, told *steps.Story) (*testcall.Failure, error) {
	setting := trace.Setting{Algo: testcall.Package() + "." + t.Name(), Agents: 1, Network: "bag", Params: setup.Params(faults)}
	var file bytes.Buffer
	err := trace.Write(&file, trace.Path{Setting: &setting, Steps: v.Path, Property: v.Property})
	word := story.Path{Moves: moves, Extra: script.ExtraOf(v.Path)}.Word()
	return &testcall.Failure{Property: v.Property, Reason: v.Reason, Word: word, File: file.Bytes(), Story: told, StoryText: told.Text()}, err
}
