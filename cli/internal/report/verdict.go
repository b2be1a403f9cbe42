package report

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
)

// Commands contains the command lines that a report can refer to. Each is empty if no flags make its system.
type Commands struct {
	List    string                       // lists the unhandled messages
	Next    string                       // searches with an effort, or with more; empty if that makes no sense
	Explore func(flags ...string) string // searches another setting; needed only after an effort
	Twin    wording.Twin                 // zero for a single system

	Objection string // why a caveat fails the command, with the flags that would let it pass; or ""
}

// words returns a report in words, for an output that refers to no other command.
func words(r *explorer.Report) wording.Result { return wording.Of(r, wording.Reader{}) }

// Verdict returns the verdict and its premises in one line.
func Verdict(r *explorer.Report) string {
	result := words(r)
	return strings.Join(append([]string{result.Headline}, result.Premises...), "; ")
}

// writeGrounds writes the lines that stand before a verdict.
func writeGrounds(p *terminal.Page, result wording.Result) {
	writeLines(p, "", result.Limits, result.Premises, result.Open)
	writeLines(p, terminal.Yellow, result.Caveats)
	writeLines(p, "", result.Next)
}

// writeLines writes printable lines. The colour can be empty.
func writeLines(p *terminal.Page, colour string, lists ...[]string) {
	for _, line := range slices.Concat(lists...) {
		if colour != "" {
			line = p.Paint(colour, line)
		}
		p.Line("%s", line)
	}
}

// writeHeadline writes a line that begins with a verdict.
func writeHeadline(p *terminal.Page, v explorer.Verdict, line string) {
	p.Line("%s%s", p.Paint(verdictColour(v), string(v)), strings.TrimPrefix(line, string(v)))
}

// timeoutText returns the clause to append to a result that rests on the budget of timeouts, or "".
func timeoutText(r *explorer.Report) string {
	return timeouts.Clause(r.TimeoutLimit, r.Violation != nil, knob.Command)
}

func grouped[N int | int64](n N) string             { return printable.Grouped(int64(n)) }
func plural[N int | int64](n N, noun string) string { return printable.Plural(int64(n), noun) }
