package service

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/steps"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/story"
)

// Check searches the executions of a test. It fails the test if a property is violated, and shows
// the path to the violation. It also fails if a job never succeeds, if a property is never evaluated, or if a message of a
// Queue can never be handled. Without Test.Effort, it fails if the search is not complete.
//
// If the environment variable CAULK_SUMMARY names a file, Check appends its verdict to that.
//
// A failure prints a command that runs only its path. Check first tries the paths in the test's folder
// under testdata/caulk. The file docs/services/debugging.md describes both.
func Check[S any](t *testing.T, test Test[S]) {
	t.Helper()
	c := checkCall{testcall.Next(t)}
	test.complete()
	test.runCommand(c)
	run := test.checkAll
	if testcall.Flag(testcall.PathFlag) != "" {
		run = test.checkPath
	}
	if err := run(c); err != nil {
		t.Fatal(err)
	}
}

// checkCall is a call of Check.
type checkCall struct{ testcall.Call }

// command returns the command that runs only some moves.
func (c checkCall) command(moves []rules.Move) string { return c.Command(story.Word(moves)) }

// failure is a violation that has been executed directly.
type failure struct {
	violation *explorer.Violation
	moves     []rules.Move
	story     *steps.Story
	faults    rules.Faults
	notes     []string
	file      string // of a kept path
}

func (f *failure) headline() string {
	return printable.Lines(f.violation.Property + ": " + f.violation.Reason)
}

// text returns the headline, the story and the notes, as whole lines.
func (f *failure) text() string {
	return f.headline() + "\n" + f.story.Text() + strings.Join(append(f.notes, ""), "\n")
}

// checkAll tries the kept paths, and then searches.
func (test *Test[S]) checkAll(c checkCall) error {
	c.Helper()
	untyped, release, err := test.open(c.T)
	if err != nil {
		return err
	}
	defer release()
	f, err := c.tryKept(untyped, test.Options.Properties, test.adapters())
	if err != nil {
		return err
	}
	if f != nil {
		f.notes = []string{"this is the kept path " + f.file + ", so there was no search"}
		return c.fail(f)
	}
	var reached *coverage
	if testing.Verbose() {
		reached = watchCalls(untyped.Host)
	}
	result, err := test.search(c.T, untyped)
	if err != nil {
		return err
	}
	r := result.Report
	if r.Violation != nil {
		told := story.Tell(result.Path.Rules, result.Path.Moves, test.adapters())
		return c.fail(&failure{violation: r.Violation, moves: result.Path.Moves, story: told, faults: untyped.Faults, notes: r.Notes})
	}
	lines := append([]string{summary(r, test.faults())}, r.Notes...)
	err = c.AddToSummary(lines...)
	if !passes(r) {
		c.Error(strings.Join(append(lines, reached.lines(test.adapters())...), "\n"))
		return err
	}
	lines = append(lines, generalNote(&untyped))
	c.Log(strings.Join(append(lines, reached.lines(test.adapters())...), "\n"))
	return err
}

// fail fails the test with a story.
func (c checkCall) fail(f *failure) error {
	c.Helper()
	c.Errorf("%sto run only this path (add -%s to keep it, or -artifacts for a page):\n%s", f.text(), testcall.KeepFlag, c.command(f.moves))
	return errors.Join(c.AddToSummary("violated: "+f.headline()), c.writeFiles(f))
}

// writeFiles writes what the flags of the test binary ask for.
func (c checkCall) writeFiles(f *failure) error {
	c.Helper()
	if testcall.Flag(testcall.KeepFlag) == "true" && f.file == "" {
		if err := c.keep(f); err != nil {
			return err
		}
	}
	f.story.Command = c.command(f.moves)
	return c.WritePage(f.headline(), f.story, f.text())
}

// checkPath runs the path of testcall.PathFlag. That is no search, so the test is skipped unless it fails.
func (test *Test[S]) checkPath(c checkCall) error {
	c.Helper()
	moves, isOwn, err := testcall.ParsePath(c.Call, testcall.Flag(testcall.PathFlag), story.ParseWord)
	if err != nil {
		return err
	}
	c.Cleanup(func() {
		if !c.Failed() && !c.Skipped() {
			c.SkipNow()
		}
	})
	if !isOwn {
		c.Logf("not checked: the path of -%s belongs to another test, or to another call of Check", testcall.PathFlag)
		return nil
	}
	f, err := test.runWithEachClient(c.T, moves)
	advice := fmt.Sprintf("to see whether the bug is fixed, run the test without -%s", testcall.PathFlag)
	switch {
	case errors.Is(err, errLeftPath):
		c.Logf("%v; %s", err, advice)
	case err != nil:
		return err
	case f == nil:
		c.Log("nothing fails on this path; " + advice)
	default:
		c.Error(f.headline())
		return c.writeFiles(f)
	}
	return nil
}
