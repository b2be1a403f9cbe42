package scenario

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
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
	t.Log(printable.Lines(strings.TrimSpace(describe(r, sys))))
}

// describe returns the lines that a test shows of a report, which can be nil.
func describe(r *explorer.Report, sys *model.System) string { return wording.TestLog(r, sys) }

// searched is a system with its report. Both can be nil.
type searched struct {
	sys    *model.System
	report *explorer.Report
	twin   wording.Twin // zero for a single system
}

// text is describe, with the next step of a twin.
func (s searched) text() string { return s.twin.TestLog(s.report, s.sys) }
