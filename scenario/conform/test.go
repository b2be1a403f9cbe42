package conform

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/model"
)

// test is a call of Check.
type test struct {
	testcall.Call
	sys     *model.System
	subject subject
	Options
}

func (t test) fullName() string { return testcall.Package() + "." + t.Name() }

func (t test) check() {
	t.Helper()
	finish := outcome.Begin(t, t.fullName(), t.Number)
	c, err := newChecker(t)
	switch {
	case err != nil:
	case testflag.Flag(testflag.PathFlag) != "":
		err = t.checkOne(c)
	default:
		err = t.checkAll(c)
	}
	if errors.Is(err, errSkips) {
		finish(nil)
		t.Skip(printable.Lines(err.Error()))
	}
	finish(err)
	if err != nil {
		t.Error(printable.Lines(err.Error()))
	}
}

func (t test) checkAll(c *checker) error {
	t.Helper()
	shownAt := time.Now()
	c.progress = func() {
		if time.Since(shownAt) > 20*time.Second {
			shownAt = time.Now()
			fmt.Fprintf(os.Stderr, "%s: %d local transitions compared so far\n", t.Name(), len(c.coverage.compared))
		}
	}
	f, err := c.search(t.Context(), testflag.Seed())
	if err != nil {
		return err
	}
	if f != nil {
		return t.report(f)
	}
	lines, err := c.verdict()
	if err != nil {
		return err
	}
	o := outcome.Outcome{Verdict: lines, Fails: t.WantDifference != ""}
	if o.Fails {
		o.Verdict = append(o.Verdict, t.wish())
	}
	return t.record(o, strings.Join(o.Verdict, "\n"), nil)
}

func (t test) wish() string {
	return fmt.Sprintf("the test wants a difference with %q", t.WantDifference)
}

// checkOne runs the sequence of the command line. It logs each event first, because that can end
// the process.
func (t test) checkOne(c *checker) error {
	t.Helper()
	w, isOwn, err := testcall.OwnPath(t.Call, parseWord)
	if !isOwn {
		return err
	}
	s, err := c.sequenceOf(w)
	if err != nil {
		return err
	}
	if _, hasDeadline := t.Deadline(); !hasDeadline { // as in a debugger
		c.bubbles.limit = call.NoLimit
	}
	c.bubbles.showsLog = true
	c.announce = func(i int, s step) { fmt.Fprintln(t.Output(), c.lineOf(i, s)) }
	followed, d := c.compare(s)
	if c.coverage.unjudged > 0 {
		t.Log(c.coverage.unjudgedLine())
	}
	if c.coverage.declined > 0 {
		t.Log(c.coverage.declinedLine())
	}
	if d == nil {
		t.Logf("no difference in %d of %d events; to see whether the bug is fixed, run the test without -%s", followed, len(s.steps), testflag.PathFlag)
		return c.err
	}
	if d.err == errSkips {
		return d.err
	}
	p, err := c.replayer.repeat(d.run)
	if err != nil {
		return err
	}
	f := c.findingOf(d, p)
	f.details += c.timeHint(d, false) // only one node runs, as a debugger needs it
	return t.report(f)
}

func (t test) report(f *finding) error {
	t.Helper()
	text := f.headline + "\n" + f.details
	o := outcome.Outcome{Verdict: []string{f.headline}, Fails: true}
	isDifference := f.command != ""
	switch {
	case t.WantDifference == "" || !isDifference:
	case f.matches(t.WantDifference):
		const expected = "as expected, "
		text = expected + text
		o = outcome.Outcome{Verdict: []string{expected + f.headline}}
	default:
		text += t.wish() + "\n"
	}
	if isDifference {
		text += "to run only this sequence (add -artifacts for a diagram of the whole run):\n" + f.command
	}
	if testflag.Flag(testflag.KeepFlag) == "true" {
		text += "\nnothing is kept: the same seed finds this again"
	}
	return t.record(o, text, f)
}

// record logs the end of a check, and writes its summary and artifacts. The finding can be nil.
func (t test) record(o outcome.Outcome, text string, f *finding) error {
	t.Helper()
	o.Test = t.fullName()
	text = printable.Lines(strings.TrimSpace(text))
	if o.Fails {
		t.Error(text)
	} else {
		t.Log(text)
	}
	if !outcome.IsWanted() {
		return o.AddToSummary()
	}
	files := map[string][]byte{outcome.ReportFile: []byte(o.Test + "\n" + text + "\n")}
	if f != nil {
		page := reported.Page{Name: o.Test, Verdict: f.headline, Report: text, Command: f.command, Story: f.story, System: t.sys}
		html, err := page.HTML()
		if err != nil {
			return err
		}
		files[outcome.PageFile], files[outcome.PictureFile] = html, []byte(page.Sequence())
	}
	_, err := o.Store(t, fmt.Sprintf("conform-%d-", t.Number), files)
	return errors.Join(err, o.AddToSummary())
}
