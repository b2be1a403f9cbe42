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
