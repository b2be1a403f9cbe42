package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// OfTest returns a report in the words of a test. They suggest no command for another setting,
// because the name of its algorithm need not stand for the system of the test.
func OfTest(r *explorer.Report) Result { return Twin{}.OfTest(r) }

// OfTest is the function OfTest for the report of a twin.
func (twin Twin) OfTest(r *explorer.Report) Result {
	return Of(r, Reader{Reader: knob.Test, Twin: twin})
}

// TestLog returns the lines that a test shows of a report, with the path to its violation or its stalls. It is empty without a report.
// The twin is zero for a single system. The log is short unless hasDetails is set.
func TestLog(r *explorer.Report, sys *model.System, twin Twin, hasDetails bool) string {
	if r == nil {
		return ""
	}
	result := Of(r, Reader{Reader: knob.Test, Twin: twin, IsShort: !hasDetails, IsVerbose: hasDetails})
	lines := []string{result.Headline}
	if r.Violation != nil {
		lines = append(lines, pathLines(r, sys)...)
	}
	listsProperties := r.Effort != nil && r.Violation == nil
	lines = slices.Concat(lines, result.Limits, result.Premises)
	if listsProperties && !hasDetails {
		lines = append(lines, ByResult(r)...)
	}
	lines = slices.Concat(lines, result.Open, result.Caveats, result.Next)
	if listsProperties && hasDetails {
		for _, p := range result.Properties {
			lines = append(lines, fmt.Sprintf("%s: %s; %s", p.Name, p.Verdict, p.Remark))
		}
	}
	if listsProperties {
		for _, s := range r.Effort.Stalls {
			before, after := Stall(s)
			lines = slices.Concat(lines, []string{before}, walk.Along(sys, s.Start, trace.Path{Steps: s.Path}, "").Text(0), after)
		}
	}
	return strings.Join(append(lines, result.Notes...), "\n") + "\n"
}

// pathLines returns what follows the first line of the reason of a violation, and a line for each move.
func pathLines(r *explorer.Report, sys *model.System) []string {
	if r.Effort != nil && r.Effort.System != nil {
		sys = r.Effort.System
	}
	told := reported.Story(sys, r.Violation)
	lines := append(strings.Split(strings.TrimSpace(r.Violation.Reason), "\n")[1:], told.Text(0)...)
	if told.End.Note != "" {
		lines = append(lines, told.End.Note)
	}
	return lines
}
