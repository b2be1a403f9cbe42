package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// premises returns Result.Premises. A path needs none.
func premises(r *explorer.Report, reader Reader) (lines []string) {
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, printable.Line(label+": "+text))
		}
	}
	if r.Violation != nil || r.Verdict == explorer.Untested {
		add("Note", r.NeverHappened)
		return lines
	}
	e := cmp.Or(r.Effort, &explorer.Effort{})
	unlimited := strings.Join(unlimitedFaults(r), ", ")
	switch {
	case isService(r):
		add("faults allowed", servicetest.FaultsText(r.Params))
	case r.Verdict == explorer.Holds && unlimited != "":
		add("proved for", setting(r.Setting)+anyClocks(e))
		add("with any number of", unlimited)
		lines = append(lines, "other "+faults(without(r.Setting, e.AnyNumberOf)))
	case r.Verdict == explorer.Holds:
		add("proved for", setting(r.Setting)+anyClocks(e))
		lines = append(lines, faults(r.Setting))
	default:
		if reader.Reader == knob.Test && r.Agents > 0 { // the command has a title
			add("setting", setting(r.Setting))
		}
		lines = append(lines, faults(r.Setting))
		add("proved", quoted(e.Proved, "and")+anyNumberOf(r)+anyClocks(e))
	}
	add("not checked", leftOut(r))
	if reader.IsVerbose && e.Proved != nil {
		add("proved by", method(r))
	}
	add("fairness", e.Fairness)
	for _, a := range reader.folded(assumptions(r)) {
		add("assuming", a)
	}
	if r.Verdict != explorer.Violated && !r.EndedBy().IsEarly() {
		add("untested", caveats.Untested(r))
	}
	add("Note", r.NeverHappened)
	return lines
}

// leftOut counts and names the properties that the options have not selected, or returns "".
func leftOut(r *explorer.Report) string {
	if len(r.LeftOut) == 0 {
		return ""
	}
	return ofAllProperties(r, len(r.LeftOut)) + ", " + quoted(r.LeftOut, "and")
}

// ofAllProperties returns "1 of 3 properties".
func ofAllProperties(r *explorer.Report, some int) string {
	return fmt.Sprintf("%d of %d properties", some, len(r.Properties)+len(r.LeftOut))
}

// assumptions returns what the verdict of a report without a path rests on.
func assumptions(r *explorer.Report) (clauses []string) {
	provesSome := r.Effort != nil && r.Effort.Proved != nil
	if r.Verdict == explorer.Holds || provesSome {
		clauses = caveats.Others(r, r.Assumptions)
	} else if r.TimersLast { // it hides runs from a sample, too
		clauses = []string{"timers expire only when no message can be delivered"}
	}
	if r.TimeoutLimit != nil {
		verb := "has kept"
		isBySweep := provesSome && r.Effort.IsBySweep
		if isBySweep || r.TimersLast { // the timer may have had to wait for messages anyway
			verb = "may have kept"
		}
		clauses = append(clauses, fmt.Sprintf("the limit of %s, which %s a timer from expiring", plural(*r.TimeoutLimit, "timeout"), verb))
	}
	return clauses
}

// folded returns assumptions with one clause for all that rolling upgrades share, so that those about
// this system stand out.
func (r Reader) folded(assumptions []string) []string {
	own := slices.DeleteFunc(slices.Clone(assumptions), version.IsUsual)
	usual := len(assumptions) - len(own)
	if r.IsVerbose || usual < 2 {
		return assumptions
	}
	const format = "nodes begin in the older version and fields keep their meaning (%s lists the %d usual assumptions of an upgrade)"
	return append(own, fmt.Sprintf(format, r.Name(knob.Assumptions), usual))
}

// setting describes a setting without its faults.
func setting(s trace.Setting) string {
	parts := append([]string{plural(s.Agents, "agent")}, printable.Assignments(s.Params)...)
	switch {
	case s.From != "":
		parts = append(parts, "from "+s.From+" on")
	case len(s.OtherStarts) > 0:
		parts = append(parts, plural(1+len(s.OtherStarts), "start"))
	case len(s.Starts) > 0:
		for _, id := range slices.Sorted(maps.Keys(s.Starts)) {
			parts = append(parts, fmt.Sprintf("agent %d starts with %s", id, s.Starts[id]))
		}
	}
	if n, isLimited := s.Budgets[model.Timeouts.String()]; isLimited {
		parts = append(parts, "at most "+plural(n, "timeout"))
	}
	return strings.Join(append(parts, "on the network "+s.Network+networkWords[s.Network]), ", ")
}

// networkWords says what each network does without any fault.
var networkWords = map[string]string{
	model.Bag.String():  " (it reorders messages)",
	model.Set.String():  " (it reorders and repeats messages)",
	model.Fifo.String(): " (each link keeps its order)",
	model.TCP.String():  " (each connection keeps its order)",
}

func hasFaults(s trace.Setting) bool { return s.Allowed() != (trace.Setting{}).Allowed() }

func faults(s trace.Setting) string {
	if !hasFaults(s) {
		return "faults allowed: none"
	}
	return s.Allowed()
}

// without returns a setting that allows none of the faults with some budgets.
func without(s trace.Setting, budgets []string) trace.Setting {
	rest := map[string]int{}
	maps.Copy(rest, s.Budgets)
	for _, name := range budgets {
		rest[name] = 0
	}
	s.Budgets = rest
	return s
}

// unlimitedFaults names the faults that a proof covers in any number.
func unlimitedFaults(r *explorer.Report) (names []string) {
	if r.Effort == nil {
		return nil
	}
	for _, name := range r.Effort.AnyNumberOf {
		switch name {
		case model.Drops.String():
			name = "losses"
		case model.Restarts.String(): // a proof lifts their budget, but lets no further agent restart
			name += printable.OnlyOf(r.Restart, r.Agents)
		}
		names = append(names, name)
	}
	return names
}

func anyNumberOf(r *explorer.Report) string {
	names := unlimitedFaults(r)
	if names == nil {
		return ""
	}
	return ", with any number of " + printable.Enumerate(names, "and")
}

func anyClocks(e *explorer.Effort) string {
	if !e.IsWithoutClocks {
		return ""
	}
	return ", whatever the clocks do"
}

// method says how a proof was made.
func method(r *explorer.Report) string {
	text := "a search"
	if r.Effort.IsSymbolic {
		text = "a symbolic search"
	}
	if r.Effort.IsOfSystem {
		return text + " of the system itself"
	}
	text += " of a simpler system, whose agents can do all that they can here"
	if len(r.Effort.OnSet) > 0 {
		text += ", on a set"
	}
	return text
}

func quoted(names []string, conjunction string) string {
	var texts []string
	for _, name := range names {
		texts = append(texts, strconv.Quote(name))
	}
	return printable.Enumerate(texts, conjunction)
}
