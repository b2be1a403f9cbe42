package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// The elements of a JUnit report that CI systems read.
type (
	junitSuites struct {
		XMLName xml.Name     `xml:"testsuites"`
		Suites  []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr"`
		Time     string      `xml:"time,attr"`
		Cases    []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Class   string        `xml:"classname,attr"`
		Name    string        `xml:"name,attr"`
		Failure *junitOutcome `xml:"failure"`
		Error   *junitOutcome `xml:"error"`
		Skipped *junitOutcome `xml:"skipped"`
		Output  string        `xml:"system-out,omitempty"`
	}
	junitOutcome struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",cdata"`
	}
)

// JUnit writes a JUnit report with a test case for each property and one for panics. A test
// case is skipped if the search is incomplete, or if the property was never tested. text is the
// readable report. Caveats are the output of one more test case, which fails unless objection is empty.
func JUnit(w io.Writer, r *explorer.Report, sys *model.System, text, objection string) error {
	text = "\n" + printableLines(text)
	s := junitSuite{Name: describe(sys), Time: fmt.Sprintf("%.3f", r.Seconds)}
	result := words(r)
	for i, q := range r.Properties {
		c := propertyCase(r, q, text)
		c.Output = strings.Join(append([]string{result.Properties[i].Remark}, result.Premises...), "\n")
		s.Cases = append(s.Cases, c)
	}
	if subjectIn(r).isUnlisted(r) {
		s.Cases = append(s.Cases, propertyCase(r, explorer.PropertyReport{Name: r.Violation.Property}, text))
	}
	handlers := junitCase{Name: NoPanic}
	switch v := r.Violation; {
	case v != nil && v.Property == NoPanic:
		handlers.Error = &junitOutcome{printable.Line(printable.FirstLine(v.Reason)), NoPanic, text}
	case slices.Contains(caveats.Unrepeated(r), NoPanic):
		handlers.Error = &junitOutcome{wording.FailsWithoutPath, NoPanic, text}
	case !r.Complete:
		handlers.Skipped = &junitOutcome{Message: "none panics in " + plural(r.States, "state") + ", but not all was explored"}
	case r.Verdict == explorer.Untested:
		handlers.Skipped = &junitOutcome{Message: printable.Line(caveats.Untested(r))}
	}
	s.Cases = append(s.Cases, handlers)
	if len(r.Caveats) > 0 || objection != "" {
		s.Cases = append(s.Cases, caveatsCase(result, text, objection))
	}
	s.Tests = len(s.Cases)
	for i, c := range s.Cases {
		s.Cases[i].Class = "caulk." + printable.Line(r.Algo)
		switch {
		case c.Failure != nil:
			s.Failures++
		case c.Error != nil:
			s.Errors++
		case c.Skipped != nil:
			s.Skipped++
		}
	}
	report, err := xml.MarshalIndent(junitSuites{Suites: []junitSuite{s}}, "", "  ")
	fmt.Fprintf(w, "%s%s\n", xml.Header, report)
	return err
}

func caveatsCase(result wording.Result, text, objection string) junitCase {
	c := junitCase{Name: "caveats", Output: strings.Join(result.Summary(), "\n")}
	if objection != "" {
		c.Failure = &junitOutcome{objection, "caveat", text}
	}
	return c
}

func propertyCase(r *explorer.Report, q explorer.PropertyReport, text string) junitCase {
	c := junitCase{Name: printable.Line(q.Name)}
	failure, _ := failure(r, q)
	switch {
	case failure != "":
		c.Failure = &junitOutcome{printable.Line(failure), q.Kind, text}
	case q.Verdict == explorer.Incomplete:
		c.Skipped = &junitOutcome{Message: printable.Line(cmp.Or(q.WhyOpen, "it does not fail in "+plural(r.States, "state")+", but not all was explored"))}
	case q.Verdict == explorer.Untested:
		c.Skipped = &junitOutcome{Message: "never tested"}
	}
	return c
}

// failure says why a property fails, with the path to its violation if the report has it. It
// returns "" if the property does not fail.
func failure(r *explorer.Report, q explorer.PropertyReport) (string, []trace.Step) {
	switch v := r.Violation; {
	case v != nil && v.Property == q.Name:
		return subjectIn(r).reason(r), v.Path
	case q.Verdict == explorer.Violated:
		return "violated, farther from the start than another property", nil
	case slices.Contains(caveats.Unrepeated(r), q.Name):
		return wording.FailsWithoutPath, nil
	case q.Verdict == explorer.NotReached:
		return "not reached in any of " + plural(r.States, "state") + timeoutText(r), nil
	}
	return "", nil
}

// printableLines is printable.Line for several lines.
func printableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = printable.Line(strings.ReplaceAll(line, "\t", "    "))
	}
	return strings.Join(lines, "\n")
}
