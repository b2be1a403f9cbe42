package wording

import (
	"fmt"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/timeouts"
)

// headline returns Result.Brief and Result.Headline.
func headline(r *explorer.Report) (brief, whole string) {
	v := r.Violation
	if failure := Unrepeated(r); v == nil && failure != "" {
		whole = string(r.Verdict) + ": " + failure
		return whole, whole
	}
	if v == nil {
		whole = printable.Line(string(r.Verdict) + conditions(r) + ": " + outcome(r))
		return whole, whole
	}
	const longestName, longestReason = 200, 1000
	text := "violated: " + printable.Shorten(v.Property, longestName)
	if !isService(r) { // its paths are stories, so no text counts their moves
		text += ", " + Length(v)
	}
	if r.Effort != nil && r.Effort.Lowered != nil {
		text += ", in the smaller setting " + smaller.Setting(r.Effort.Lowered).String()
	}
	reason, limit := printable.Shorten(printable.FirstLine(v.Reason), longestReason), timeouts.RestsOn(r.TimeoutLimit)
	return printable.Line(text + limit), printable.Line(text + ": " + reason + limit)
}

// Unrepeated says which properties of a report fail without a path, or returns "".
func Unrepeated(r *explorer.Report) string {
	names := caveats.Unrepeated(r)
	switch len(names) {
	case 0:
		return ""
	case 1:
		return printable.Line(quoted(names, "and") + " " + FailsWithoutPath)
	}
	return printable.Line(quoted(names, "and") + " fail, but no path to a violation was found")
}

// FailsWithoutPath is the Remark of a property with an explorer.CaveatUnrepeated.
const FailsWithoutPath = "fails, but no path to its violation was found"

func isService(r *explorer.Report) bool { return servicetest.IsSetting(r.Setting) }

// conditions counts the lines without which a verdict would say too much, for those who read only the headline.
func conditions(r *explorer.Report) string {
	var counts []string
	if n := len(assumptions(r)); n > 0 {
		counts = append(counts, plural(n, "assumption"))
	}
	if n := len(r.Caveats); n > 0 {
		counts = append(counts, plural(n, "caveat"))
	}
	if counts == nil {
		return ""
	}
	return ", with " + printable.Enumerate(counts, "and")
}

// outcome returns the reason for the verdict of a report without a path.
func outcome(r *explorer.Report) string {
	states, e := plural(r.States, "state"), r.Effort
	isProved := e != nil && e.Proved != nil
	switch r.Verdict {
	case explorer.Violated:
		if isProved || !r.Complete {
			return unreached(r) + ": it cannot be reached"
		}
		return unreached(r) + ": not reached in any of " + states
	case explorer.Untested:
		return caveats.Untested(r) + ", in " + states
	case explorer.Incomplete:
		if LacksMemory(r) {
			return "out of memory; " + whyIncomplete(r)
		}
		return whyIncomplete(r)
	}
	checked := "every property"
	if len(r.LeftOut) > 0 {
		checked = ofAllProperties(r, len(r.Properties))
	}
	switch {
	case isProved:
		return checked
	case r.Halted > 0:
		return checked + ", " + InAll(r.States) + ", but with " + Unhandled(r)
	}
	return checked + ", " + InAll(r.States)
}

// LacksMemory reports whether more memory could have given another report, which can be nil.
func LacksMemory(r *explorer.Report) bool {
	if r == nil || r.Verdict != explorer.Incomplete {
		return false
	}
	isOfMemory := func(b explorer.Bound) bool { return b.Name == explorer.BoundMemory }
	return slices.ContainsFunc(r.Bounds, isOfMemory) || (r.Effort != nil && r.Effort.LacksMemory)
}

func whyIncomplete(r *explorer.Report) string {
	states := plural(r.States, "state")
	switch {
	case hasBound(r, explorer.BoundHalt):
		return "no violation, but a liveness property is still pending where an agent halts, and the rest of that run is unknown"
	case r.Effort != nil && r.EndedBy().Name == explorer.BoundEffort && r.Shard.Of > 0:
		return fmt.Sprintf("no violation in shard %s of an effort of %d, which is no proof", r.Shard, r.Effort.Amount)
	case r.Effort != nil && r.Effort.Rounds != nil && r.EndedBy().IsEarly():
		return fmt.Sprintf("no violation in %.0f%% of an effort of %d, which is no proof", 100*r.Effort.Spent, r.Effort.Amount)
	case r.Effort != nil && r.EndedBy().Name == explorer.BoundEffort:
		return "no violation with " + effortSpent(r.Effort) + ", which is no proof"
	case r.Walks != nil:
		return fmt.Sprintf("no violation on %s through %s, which proves nothing", plural(*r.Walks, "walk"), states)
	case len(r.Bounds) == 1 && r.Bounds[0].Name == explorer.BoundBoundary:
		return "no violation in " + states + ", but nothing beyond the boundary was explored"
	case len(r.Bounds) == 1 && r.Bounds[0].Name == explorer.BoundBehind:
		return "no violation in " + states + ", but an agent can be further behind its peer than in these"
	}
	return "no violation in " + states + ", but not all was explored"
}

// effortSpent names the work that a search has done, in whole efforts.
func effortSpent(e *explorer.Effort) string {
	spent := int(math.Round(e.Spent * float64(e.Amount)))
	if spent <= e.Amount {
		return fmt.Sprintf("an effort of %d", e.Amount)
	}
	return fmt.Sprintf("an effort of %d, extended to %d", e.Amount, spent)
}

// unreached names the sometimes properties that no state satisfies.
func unreached(r *explorer.Report) string {
	var names []string
	for _, p := range r.Properties {
		if p.Verdict == explorer.NotReached {
			names = append(names, p.Name)
		}
	}
	return printable.Enumerate(names, "and")
}

// Length returns the length of a path, and separately that of its loop.
func Length(v *explorer.Violation) string {
	if v.LoopFrom == nil {
		return "after " + plural(v.Moves, "move")
	}
	loop := len(v.Path) - *v.LoopFrom
	if *v.LoopFrom == 0 {
		return "in a loop of " + plural(loop, "move")
	}
	return fmt.Sprintf("after %s and a loop of %d", plural(*v.LoopFrom, "move"), loop)
}

// InAll returns "in all 5 states".
func InAll(states int64) string {
	if states == 1 {
		return "in the only state"
	}
	return "in all " + plural(states, "state")
}

// Unhandled returns the number of unhandled messages or, if the report does not have them, of states with halted agents.
func Unhandled(r *explorer.Report) string {
	switch {
	case r.Unhandled == nil:
		return plural(r.Halted, "state") + " with a halted agent"
	case len(*r.Unhandled) == 0 && r.Halted > 0:
		return plural(r.Halted, "state") + " with an agent that halted by itself"
	}
	return plural(len(*r.Unhandled), "unhandled message")
}
