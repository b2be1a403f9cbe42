package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/model"
)

// Property is the result for one property.
type Property struct {
	Name, Kind string
	Verdict    explorer.Verdict
	Remark     string // what the verdict rests on
}

// NeverTested is the Remark of a property that has applied to no state.
const NeverTested = "never tested"

func property(r *explorer.Report, p explorer.PropertyReport) Property {
	remark := tested(p)
	switch {
	case slices.Contains(caveats.Unrepeated(r), p.Name):
		remark = FailsWithoutPath
	case r.Effort != nil:
		remark = cmp.Or(byEffort(r.Effort, p), remark)
	}
	return Property{Name: printable.Line(p.Name), Kind: p.Kind, Verdict: p.Verdict, Remark: printable.Line(remark)}
}

// ByResult returns a line for each result that properties have, with the names of these properties.
// No line begins with a verdict, so that none can be taken for the verdict of the report.
func ByResult(r *explorer.Report) (lines []string) {
	var labels []string
	names := map[string][]string{}
	for _, p := range r.Properties {
		label := resultLabel(r, p)
		if label != "" && names[label] == nil {
			labels = append(labels, label)
		}
		names[label] = append(names[label], p.Name)
	}
	for _, label := range labels {
		lines = append(lines, printable.Line(label+": "+quoted(names[label], "and")))
	}
	return lines
}

// resultLabel returns the label of a property in ByResult. It returns "" if the headline or the
// grounds already name the property with its result.
func resultLabel(r *explorer.Report, p explorer.PropertyReport) string {
	e := cmp.Or(r.Effort, &explorer.Effort{})
	isProvedByEffort := slices.Contains(e.Proved, p.Name)
	walks, isCounted := e.WalksReaching[p.Name]
	switch {
	case slices.Contains(caveats.Unrepeated(r), p.Name):
		return ""
	case p.Verdict == explorer.NotReached:
		return "cannot be reached"
	case p.Verdict == explorer.Violated:
		return "fails"
	case p.Verdict == explorer.Holds && isSometimes(p) && isCounted && walks == 0:
		return "reached, but by none of the sampled runs"
	case p.Verdict == explorer.Holds && isSometimes(p) && isCounted && 10*walks < e.SampledWalks:
		return "reached, but by less than 10% of the sampled runs"
	case p.Verdict == explorer.Holds && isSometimes(p):
		return "reached"
	case p.Verdict == explorer.Untested, p.Tested == 0 && !isProvedByEffort:
		return NeverTested
	case isProvedByEffort && (r.Verdict == explorer.Incomplete || r.Verdict == explorer.Violated):
		return ""
	case p.Verdict == explorer.Holds && r.Verdict != explorer.Holds: // such a report does not say what a proof assumes
		return "no violation found"
	case p.Verdict == explorer.Holds && slices.ContainsFunc(r.Caveats, func(c explorer.Caveat) bool { return c.Property == p.Name }):
		return "proved, but with a caveat"
	case p.Verdict == explorer.Holds:
		return "proved"
	case p.WhyOpen != "" && explainsOpen(r):
		return ""
	case isSometimes(p):
		return "not reached so far"
	}
	return "not proved"
}

func tested(p explorer.PropertyReport) string {
	switch {
	case p.Tested == 0:
		return NeverTested
	case p.Witness != nil:
		return "reached after " + plural(len(p.Witness), "move")
	case p.Kind == model.KindStep.String():
		return "tested on " + plural(p.Tested, "move")
	case p.Kind == model.KindAtEnd.String():
		return "tested at " + plural(p.Tested, "end")
	case p.Kind == model.KindLeadsTo.String():
		return "tested from " + plural(p.Tested, "state")
	}
	return "tested in " + plural(p.Tested, "state")
}

func isSometimes(p explorer.PropertyReport) bool { return p.Kind == model.KindSometimes.String() }

func isLiveness(kind string) bool {
	return slices.ContainsFunc([]model.PropertyKind{model.KindEventually, model.KindLeadsTo, model.KindEventuallyAlways},
		func(k model.PropertyKind) bool { return k.String() == kind })
}

// byEffort says that an effort has proved a property, where it holds, or how many walks have reached it. It returns "" if there is nothing to say.
func byEffort(e *explorer.Effort, p explorer.PropertyReport) string {
	const mostShown = 2
	walks, isCounted := e.WalksReaching[p.Name]
	switch {
	case slices.Contains(e.Proved, p.Name):
		return "proved"
	case isCounted && p.Verdict == explorer.Holds:
		return fmt.Sprintf("reached after %s, and by %s", plural(len(p.Witness), "move"), shareOfWalks(walks, e.SampledWalks))
	case p.Verdict != explorer.Incomplete:
		return ""
	case isSometimes(p):
		return "not reached so far"
	}
	var texts []string
	for _, s := range proofs(e, p.Name, mostShown) {
		texts = append(texts, "with "+smaller.Setting(s.Lowered).String()+lacking(s))
	}
	if texts == nil {
		return ""
	}
	return "holds " + strings.Join(texts, "; and ")
}

// shareOfWalks rounds down, so that 100% means all. Below 1%, it gives the number.
func shareOfWalks(some, all int64) string {
	share := fmt.Sprintf("%d%%", 100*some/all)
	switch {
	case some == 0:
		share = "none"
	case 100*some < all:
		share = printable.Grouped(some)
	}
	return share + " of " + plural(all, "walk")
}

// proofs returns at most a number of the largest settings in which a property holds. The most useful come first.
func proofs(e *explorer.Effort, property string, most int) []explorer.SmallerSetting {
	settings := largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, property) })
	slices.SortStableFunc(settings, byUse)
	return settings[:min(len(settings), most)]
}

// lacking returns a remark in brackets about what cannot happen in a setting, or "".
func lacking(s explorer.SmallerSetting) string {
	var parts []string
	if len(s.LacksFaults) > 0 {
		parts = append(parts, "it allows no "+printable.Enumerate(s.LacksFaults, "or"))
	}
	if len(s.IdleTimers) > 0 {
		parts = append(parts, "the timer "+quoted(s.IdleTimers, "or")+" was not seen to expire")
	}
	if len(s.Unreached) > 0 {
		parts = append(parts, "no state satisfies "+quoted(s.Unreached, "or"))
	}
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// largest returns the largest of some smaller settings, those with the most states first.
func largest(e *explorer.Effort, keep func(explorer.SmallerSetting) bool) []explorer.SmallerSetting {
	kept := slices.DeleteFunc(slices.Clone(e.Smaller), func(s explorer.SmallerSetting) bool { return !keep(s) })
	kept = smaller.Largest(kept, func(s explorer.SmallerSetting) smaller.Setting { return s.Lowered })
	slices.SortStableFunc(kept, func(a, b explorer.SmallerSetting) int { return cmp.Compare(b.States, a.States) })
	return kept
}

// smallerViolation is a violation in a smaller setting that changes no verdict.
type smallerViolation struct {
	property string
	setting  smaller.Setting
	flags    []string // of the command explore, to show it
}

// smallerViolations returns each property that is violated only in smaller settings, with the largest of them.
func smallerViolations(e *explorer.Effort) (violations []smallerViolation) {
	var names []string
	for _, s := range e.Smaller {
		names = append(names, s.Violated...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		for _, s := range largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Violated, name) }) {
			v := smallerViolation{name, s.Lowered, s.Flags}
			if name != audit.NoPanic {
				v.flags = append(slices.Clone(s.Flags), "--property", name)
			}
			violations = append(violations, v)
		}
	}
	return violations
}
