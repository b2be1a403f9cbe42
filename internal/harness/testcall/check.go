package testcall

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Checker is what Check needs of a service or a cluster. P is a path. An error of a function means that the test cannot be checked.
type Checker[P any] struct {
	Extension string // of its path files

	// ParseWord reads the word of PathFlag, and RunPath runs only that path. RunPath returns nil if nothing fails, and ErrLeftPath, which
	// can be wrapped, if the path is no longer possible.
	ParseWord   func(word string) (P, bool)
	RunPath     func(path P) (*Failure, error)
	ErrLeftPath error

	// Open prepares for RunKept and Search. It can be nil.
	Open func() (release func(), err error)

	// RunKept runs the path in a file. If nothing fails, it can return a note for the log.
	RunKept func(file string) (f *Failure, note string, err error)

	Search func() (Result, error)
}

// Result is the result of a search.
type Result struct {
	Failure *Failure // if it is not nil, the other fields are not used
	Passes  bool
	Verdict []string // lines for the log and the summary
	Details []string // further lines for the log

	// Brief takes the place of Verdict and Details, unless it is empty or DetailsFlag is set. The page then has all of them.
	Brief []string
}

// Failure is a path that violates a property.
type Failure struct {
	Property, Reason string
	Word             string // for testflag.PathFlag
	File             []byte // the content of its path file

	Story     *steps.Story // for the page
	StoryText string       // the same as whole lines
	Abridged  string       // takes the place of StoryText in the log, unless it is empty
	Notes     []string

	IsNew bool // RunKept has found it by a search near the kept path
}

func (f *Failure) headline() string { return printable.Lines(f.Property + ": " + f.Reason) }

// text returns the headline, a story and the notes, as whole lines.
func (f *Failure) text(story string) string {
	return f.headline() + "\n" + story + printable.Lines(strings.Join(append(slices.Clip(f.Notes), ""), "\n"))
}

// Describe returns the message with which a failure fails a test.
func (c Call) Describe(f *Failure) string {
	more := ""
	if f.Abridged != "" {
		more = ", with all logs and messages"
	}
	return fmt.Sprintf("%sto run only this path%s (add -%s to keep it, or -artifacts for a page):\n%s",
		f.text(cmp.Or(f.Abridged, f.StoryText)), more, testflag.KeepFlag, c.Command(f.Word))
}

// Check makes the steps of service.Check and sim.Check. It runs the path of PathFlag, if there is one. Otherwise it tries the kept
// paths, and then searches. The caller must fail the test if there is an error.
func (k Checker[P]) Check(c Call) error {
	c.Helper()
	if children.IsChild() { // it is for a scenario in the same test function
		return nil
	}
	finish := outcome.Begin(c, c.outcome(true).Test, c.Number)
	err := k.check(c)
	finish(err)
	return err
}

func (k Checker[P]) check(c Call) error {
	c.Helper()
	if testflag.Flag(testflag.PathFlag) != "" {
		return k.checkPath(c)
	}
	if k.Open != nil {
		release, err := k.Open()
		if err != nil {
			return err
		}
		defer release()
	}
	f, err := k.tryKept(c)
	if err != nil {
		return err
	}
	if f != nil {
		return k.fail(c, f)
	}
	r, err := k.Search()
	if err != nil {
		return err
	}
	if r.Failure != nil {
		return k.fail(c, r.Failure)
	}
	return c.report(r)
}

// report prints the result of a search without a failure, and fails the test unless it passes.
func (c Call) report(r Result) error {
	c.Helper()
	whole := strings.Join(slices.Concat(r.Verdict, r.Details), "\n")
	text, summary := whole, r.Verdict
	if len(r.Brief) > 0 && !testflag.WantsDetails() {
		text, summary = strings.Join(r.Brief, "\n"), r.Brief
	}
	if r.Passes {
		c.Log(printable.Lines(text))
	} else {
		c.Error(printable.Lines(text))
	}
	o, headline := c.outcome(!r.Passes, summary...), ""
	if len(r.Brief) > 0 {
		headline = r.Brief[0]
	}
	return errors.Join(o.AddToSummary(), c.writeArtifacts(o, headline, nil, whole))
}

// tryKept runs the kept paths, and returns the first failure, or nil.
func (k Checker[P]) tryKept(c Call) (*Failure, error) {
	c.Helper()
	files, err := c.kept(k.Extension)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		f, note, err := k.RunKept(file)
		switch {
		case errors.Is(err, errUnreadable) && !strings.HasSuffix(file, k.Extension): // it may not be meant as a path
			c.Logf("warning: %v", err)
		case err != nil:
			return nil, err
		case f != nil && f.IsNew:
			return f, nil
		case f != nil:
			f.Notes = []string{"this is the kept path " + file + ", so there was no search"}
			f.File = nil // it is not kept twice
			return f, nil
		case note != "":
			c.Log(printable.Lines(note))
		}
	}
	return nil, nil
}

// Unreadable returns the error of RunKept for a file that it cannot read.
func Unreadable(file string, cause error) error {
	return fmt.Errorf("%w %s: %w; repair or delete it", errUnreadable, file, wholefile.Bare(cause))
}

var errUnreadable = errors.New("cannot read the kept path")

// keptFile is a kept path of a test that is running.
type keptFile struct {
	t    *testing.T
	name string
}

// hasProperty has an *atomic.Bool for each keptFile.
var hasProperty sync.Map

// NoteProperty says whether a call of Check has the property of a kept path. All calls in a test share their kept
// paths, so the test fails at its end, if no call has had it.
func NoteProperty(t *testing.T, file, property string, exists bool) {
	key := keptFile{t, file}
	stored, isKnown := hasProperty.LoadOrStore(key, new(atomic.Bool))
	isFound := stored.(*atomic.Bool)
	if exists {
		isFound.Store(true)
	}
	if isKnown {
		return
	}
	t.Cleanup(func() {
		hasProperty.Delete(key)
		if !isFound.Load() && !t.Failed() && !t.Skipped() {
			t.Errorf(`the kept path %s is out of date: the test no longer has the property %q; after a rename, change "property" `+
				"in the file, and otherwise delete it", printable.Line(file), property)
		}
	})
}

// Warn logs what RunKept has passed over in a file.
func Warn(t *testing.T, file string, warnings []string) {
	t.Helper()
	for _, text := range warnings {
		t.Logf("warning: the kept path %s: %s", file, text)
	}
}

// OwnPath returns the path of PathFlag, and whether it belongs to a call. To run a path is no
// search, so the test is skipped unless it fails.
func OwnPath[P any](c Call, parse func(word string) (P, bool)) (path P, isOwn bool, err error) {
	c.Helper()
	path, isOwn, err = ParsePath(c, testflag.Flag(testflag.PathFlag), parse)
	if err != nil {
		return path, false, err
	}
	c.Cleanup(func() {
		if !c.Failed() && !c.Skipped() {
			c.SkipNow()
		}
	})
	if !isOwn {
		c.Logf("not checked: the path of -%s belongs to another test, or to another call of Check", testflag.PathFlag)
	}
	return path, isOwn, nil
}

// checkPath runs the path of PathFlag.
func (k Checker[P]) checkPath(c Call) error {
	c.Helper()
	path, isOwn, err := OwnPath(c, k.ParseWord)
	if !isOwn {
		return err
	}
	f, err := k.RunPath(path)
	advice := fmt.Sprintf("to see whether the bug is fixed, run the test without -%s", testflag.PathFlag)
	switch {
	case errors.Is(err, k.ErrLeftPath):
		c.Logf("%v; %s", err, advice)
	case err != nil:
		return err
	case f == nil:
		c.Log("nothing fails on this path; " + advice)
	default:
		c.Error(f.headline())
		return k.writeFiles(c, f)
	}
	return nil
}

// fail fails the test with a story.
func (k Checker[P]) fail(c Call, f *Failure) error {
	c.Helper()
	c.Error(c.Describe(f))
	return errors.Join(c.outcomeOf(f).AddToSummary(), k.writeFiles(c, f))
}

func (c Call) outcomeOf(f *Failure) outcome.Outcome {
	return c.outcome(true, "violated: "+f.headline())
}

// writeFiles writes what the flags of the test binary ask for.
func (k Checker[P]) writeFiles(c Call, f *Failure) error {
	c.Helper()
	if testflag.WantsToKeep() && f.File != nil {
		if err := c.keep(f.File, k.Extension); err != nil {
			return err
		}
	}
	f.Story.Command = c.Command(f.Word)
	return c.writeArtifacts(c.outcomeOf(f), f.headline(), f.Story, f.text(f.StoryText))
}
