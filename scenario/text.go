package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// logResult logs what a report without a failure has shown. Only -v shows a path, which is expensive to tell.
func logResult(t *testing.T, r *explorer.Report, sys *model.System) {
	t.Helper()
	if r.Violation != nil && !testing.Verbose() {
		t.Log(wording.OfTest(r).Headline)
		return
	}
	t.Log(printable.Lines(strings.TrimSpace(describe(r, sys) + detailsHint(r))))
}

// detailsHint returns the line that says how to see what the log of a passing case leaves out, or "".
func detailsHint(r *explorer.Report) string {
	if r.Effort == nil || r.Violation != nil || testflag.WantsDetails() {
		return ""
	}
	return "more with -" + testflag.DetailsFlag
}

// describe returns the lines that a test shows of a report, which can be nil.
func describe(r *explorer.Report, sys *model.System) string {
	return searched{sys: sys, report: r}.text()
}

// searched is a system with its report. Both can be nil.
type searched struct {
	sys    *model.System
	report *explorer.Report
	twin   wording.Twin // zero for a single system
}

// text is describe, with the next step of a twin.
func (s searched) text() string {
	return wording.TestLog(s.report, s.sys, s.twin, testflag.WantsDetails())
}

// wholeText is text with all details.
func (s searched) wholeText() string { return wording.TestLog(s.report, s.sys, s.twin, true) }
