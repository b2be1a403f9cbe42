package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/efforttext"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// writeBounds writes what ended the search or kept states unexpanded.
func writeBounds(p *terminal.Page, r *explorer.Report) {
	for _, b := range r.Bounds {
		if command.IsSpentEffort(r, b) || b.Name == explorer.BoundHalt { // the verdict says so
			continue
		}
		why := ""
		if b.Name == explorer.BoundMemory && r.States == 1 {
			why = ": the program itself needs " + bytesText(r.PeakMemoryBytes)
		}
		if b.Name == servicetest.BoundFaults {
			p.Line("%s was not explored: a service has no such fault.", b.Limit)
			continue
		}
		if b.Name == explorer.BoundWalks {
			p.Line("%s walks in a row found no new state.", grouped(b.Limit.(int)))
			continue
		}
		if r.Walks != nil && b.Cut == 0 {
			p.Line("%s ended the walks.", boundText(b))
			continue
		}
		if b.Cut == 0 { // before the first state, or in the check of infinite runs
			p.Line("%s ended the search.", boundText(b))
			continue
		}
		p.Line("%s left %s unexpanded%s.", boundText(b), plural(b.Cut, "state"), why)
	}
}

// boundText names a bound by its flag.
func boundText(b explorer.Bound) string {
	switch b.Name {
	case explorer.BoundDepth:
		return fmt.Sprintf("--depth %v", b.Limit)
	case explorer.BoundStates:
		return fmt.Sprintf("--max-states %v", b.Limit)
	case explorer.BoundTime:
		return fmt.Sprintf("--max-time %vs", b.Limit)
	case explorer.BoundMemory:
		if b.OfMachine {
			return "The memory that this machine can spare, " + bytesText(b.Limit.(int64)) + ","
		}
		return "--max-memory " + bytesText(b.Limit.(int64))
	case explorer.BoundBoundary:
		return "The boundary"
	case explorer.BoundEffort:
		return fmt.Sprintf("The test's Effort of %v", b.Limit)
	case explorer.BoundInterrupted:
		return "The interrupt"
	}
	return "The bound on " + b.Name
}

// unhandledText returns the number of unhandled messages or, if the report does not have
// them, of states with halted agents.
func unhandledText(r *explorer.Report) string {
	switch {
	case r.Unhandled == nil:
		return plural(r.Halted, "state") + " with a halted agent"
	case len(*r.Unhandled) == 0 && r.Halted > 0:
		return plural(r.Halted, "state") + " with an agent that halted by itself"
	}
	return plural(len(*r.Unhandled), "unhandled message")
}

// writeVerdict writes the verdict and its reason in one line, and then a line for each caveat.
func writeVerdict(p *terminal.Page, r *explorer.Report) {
	p.Line("%s%s", p.Paint(verdictColour(r.Verdict), string(r.Verdict)), strings.TrimPrefix(Verdict(r), string(r.Verdict)))
	writeCaveats(p, r)
}

func writeCaveats(p *terminal.Page, r *explorer.Report) {
	for _, line := range caveats.Lines(r.Caveats) {
		p.Line("%s", p.Paint(terminal.Yellow, line))
	}
}

// Verdict returns the verdict, its reason, and what it rests on.
func Verdict(r *explorer.Report) string {
	assuming := ""
	if r.Verdict == explorer.Holds {
		assuming = caveats.Assuming(r)
	}
	return string(r.Verdict) + caveats.Count(r.Caveats) + assuming + ": " + verdictText(r)
}

// timeoutText returns the clause to append to a result that rests on the budget of timeouts, or "".
func timeoutText(r *explorer.Report) string {
	return timeouts.Clause(r.TimeoutLimit, r.Violation != nil, timeouts.ByFlag)
}

// verdictText returns the reason for the verdict. If the exit status is 0, it also lists the
// properties that were never tested, and the allowed faults.
func verdictText(r *explorer.Report) string {
	text := reasonText(r) + timeoutText(r)
	if command.StatusOf(r) != command.StatusOK || r.Verdict == explorer.Untested {
		return text
	}
	if why := caveats.Untested(r); why != "" {
		text += "; " + printable.Line(why)
	}
	return text + "; " + subjectIn(r).allowed(r)
}

func reasonText(r *explorer.Report) string {
	switch {
	case r.Violation != nil:
		return subjectIn(r).violated(r) + ": " + printable.Line(printable.FirstLine(r.Violation.Reason))
	case r.Verdict == explorer.Violated && r.Effort != nil && (r.Effort.Proved != nil || !r.Complete):
		return unreached(r) + ": not reached in a simpler system, whose agents can do all that they can here"
	case r.Verdict == explorer.Violated:
		return unreached(r) + ": not reached in any of " + plural(r.States, "state")
	case slices.ContainsFunc(r.Bounds, func(b explorer.Bound) bool { return b.Name == explorer.BoundHalt }):
		return "no violation, but a liveness property is still pending where an agent halts, and the rest of that run is unknown"
	case r.Verdict == explorer.Incomplete && r.Effort != nil && !command.EndedEarly(r) && r.Effort.Spent >= 1:
		return fmt.Sprintf("no violation with an effort of %d, which is no proof", r.Effort.Amount) + printable.Line(efforttext.Runs(r.Effort, r.Properties))
	case r.Verdict == explorer.Incomplete && r.Walks != nil:
		return fmt.Sprintf("no violation on %s through %s, which proves nothing", plural(*r.Walks, "walk"), plural(r.States, "state"))
	case r.Verdict == explorer.Incomplete && len(r.Bounds) == 1 && r.Bounds[0].Name == explorer.BoundBoundary:
		return "no violation in " + plural(r.States, "state") + ", but nothing beyond the boundary was explored"
	case r.Verdict == explorer.Incomplete:
		return "no violation in " + plural(r.States, "state") + ", but not all was explored"
	case r.Verdict == explorer.Untested:
		return printable.Line(caveats.Untested(r)) + ", in " + plural(r.States, "state")
	}
	text := "every property" + efforttext.AnyFaults(r.Effort) + ", " + inAll(r.States)
	switch e := r.Effort; {
	case e == nil || e.Proved == nil:
	case len(e.OnSet) > 0 && r.Network != model.Set.String():
		text += " of these agents on a set, which can do all that they can here"
	default:
		text += " of a simpler system, whose agents can do all that they can here"
	}
	if r.Halted > 0 {
		text += ", but with " + unhandledText(r)
	}
	return text
}

func inAll(states int64) string {
	if states == 1 {
		return "in the only state"
	}
	return "in all " + plural(states, "state")
}

// unreached names the "sometimes" properties that no state satisfies.
func unreached(r *explorer.Report) string {
	var names []string
	for _, q := range r.Properties {
		if q.Verdict == explorer.NotReached {
			names = append(names, printable.Line(q.Name))
		}
	}
	return printable.Enumerate(names, "and")
}

func grouped[N int | int64](n N) string             { return printable.Grouped(int64(n)) }
func plural[N int | int64](n N, noun string) string { return printable.Plural(int64(n), noun) }
